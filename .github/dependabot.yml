# One pull request a month for each ecosystem.
#
# Two versions are in shell scripts, where Dependabot does not look: commons-daemon in make-packages.sh,
# and the jnats of the conformance suite, whose recorded results belong to that version.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    # The trials test fixed versions of frameworks.
    exclude-paths:
      - distribution/server/packages/trials/**
    groups:
      maven:
        patterns: ["*"]
    ignore:
      # The modules of this build.
      - dependency-name: "io.natrium*:*"
      # The starter depends on the oldest Spring Boot that it supports, and is tested with the newest.
      # A rule cannot tell the two apart, so spring-boot.version is raised by hand.
      - dependency-name: "org.springframework.boot:*"
      # The formatter's next major version formats the sources differently.
      - dependency-name: com.google.googlejavaformat:google-java-format
        update-types: ["version-update:semver-major"]
      # These have CVE-2026-22028.
      - dependency-name: org.webjars.npm:preact
        versions: ["[10.26.5,10.26.10)", "[10.27.0,10.27.3)", "[10.28.0,10.28.2)"]
      # The tests of natrium-embedded run beside Netty 4.1. The shipped one follows netty-bom.
      - dependency-name: io.netty:netty-codec-http
      # Netty's BOM chooses tcnative, and Chronicle Queue its core.
      - dependency-name: "io.netty:netty-tcnative-*"
      - dependency-name: net.openhft:chronicle-core

  - package-ecosystem: gomod
    directory: /distribution
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]

  - package-ecosystem: npm
    directories:
      - /distribution/tests/integration/javascript
      - /plugins/monitoring/src/test/browser
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ["*"]

  - package-ecosystem: pip
    directory: /distribution/build/site
    schedule:
      interval: monthly
    groups:
      site:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  # The base image has a rolling tag, so there is nothing to update unless it is pinned.
  - package-ecosystem: docker
    directory: /distribution/server/packages
    schedule:
      interval: monthly
    groups:
      image:
        patterns: ["*"]
