# Values that make the official chart nats/nats run Natrium.
container:
  image:
    fullImageName: natrium # with the registry that you pushed it to

# The image "nats" runs as root. Natrium runs as user 1000, who must be able to write to the volumes.
podTemplate:
  merge:
    spec:
      securityContext:
        fsGroup: 1000
