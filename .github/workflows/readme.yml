# Runs the commands of README.md on each platform that users have.
name: README

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: pwsh # the one shell that all of them have, and in which the README must work
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: actions/setup-go@v5
        with:
          go-version-file: distribution/go.mod
          cache: false
      - run: go install github.com/nats-io/natscli/nats@v0.5.1
      - name: Build, start, and store and read a message
        run: ./.ci/readme.ps1
      - run: mvn -B -ntp verify
