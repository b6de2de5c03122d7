# Values for the chart nats/nats: three servers with JetStream. See docs/operations/kubernetes.md.
config:
  cluster:
    enabled: true
    replicas: 3
  jetstream:
    enabled: true
    fileStore:
      pvc:
        size: 10Gi
      # The chart's default is the size of the volume, with which the disk fills first.
      maxSize: 9Gi
    merge:
      balance: leaders
      # The servers create these if they are missing, so you need no set-up job. Remove the "# " to use them.
      # streams:
      #   - name: ORDERS
      #     subjects: ["orders.>"]
      #     num_replicas: 3
      #     max_age: 168h
      #     max_bytes: << 1GB >>
      #     consumers: [{name: billing, ack_wait: 30s}]
      # kv_buckets: [{bucket: settings, history: 5, num_replicas: 3}]

container:
  image:
    # Replace this with the image in your registry.
    fullImageName: localhost/natrium
  env:
    # Any of audit, auth-oidc, http, opentelemetry, quotas, schemas and store-s3, separated by commas.
    NATRIUM_PLUGINS: ""
  # The heap and the buffers follow from the memory limit.
  resources:
    requests: {cpu: "2", memory: 2Gi}
    limits: {memory: 2Gi}

podTemplate:
  topologySpreadConstraints:
    kubernetes.io/hostname: {maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}
  merge:
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch

# A list in your own values replaces this one, so copy the NetworkPolicy into it.
extraResources:
  # Routes have no login, and a server that joins gets every message. Only these pods reach their port.
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      name:
        $tplYaml: '{{ include "nats.fullname" $ }}-routes'
      namespace:
        $tplYaml: '{{ include "nats.namespace" $ | quote }}'
      labels:
        $tplYaml: '{{ include "nats.labels" $ }}'
    spec:
      podSelector:
        matchLabels:
          $tplYaml: '{{ include "nats.selectorLabels" $ }}'
      policyTypes: [Ingress]
      ingress:
        - from:
            - podSelector:
                matchLabels:
                  $tplYaml: '{{ include "nats.selectorLabels" $ }}'
          ports:
            - port:
                $tplYaml: '{{ .Values.config.cluster.port }}'
        # A policy can only allow, so this leaves all other ports open. The names serve network plugins that lack ranges.
        - ports:
            - port: 1
              endPort:
                $tplYaml: '{{ sub .Values.config.cluster.port 1 }}'
            - port:
                $tplYaml: '{{ add .Values.config.cluster.port 1 }}'
              endPort: 65535
            - port: nats
            - port: monitor
            - port: websocket
            - port: mqtt
            - port: leafnodes
            - port: gateway
            - port: http-api
            - port: prom-metrics
  # The chart's own PodMonitor scrapes the exporter, which lacks the metrics of monitoring/alerts.yml.
  # This one is installed if the cluster has the Prometheus Operator. The alerts look for "natrium" in the job's name.
  - $tplYamlSpread: |
      {{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1" }}
      - apiVersion: monitoring.coreos.com/v1
        kind: PodMonitor
        metadata:
          name: {{ include "nats.fullname" $ }}-natrium
          namespace: {{ include "nats.namespace" $ | quote }}
          labels:
            {{- include "nats.labels" $ | nindent 6 }}
        spec:
          selector:
            matchLabels:
              {{- include "nats.selectorLabels" $ | nindent 8 }}
          podMetricsEndpoints:
            - port: monitor
              path: /metrics
              interval: 15s
              relabelings:
                # A pod keeps its name through a restart, but not its address.
                - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      {{- end }}
