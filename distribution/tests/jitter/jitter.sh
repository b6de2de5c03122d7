#!/bin/sh
# Runs a build while the threads of its tests are delayed at random, which shows their races.
#   jitter.sh mvn verify -Pfull -Dmaven.test.failure.ignore
# It needs Linux, glibc 2.36 or newer and a C compiler.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cc -O2 -Wall -shared -fPIC -o "$work/jitter.so" "$(dirname "$0")/jitter.c"
LD_PRELOAD=$work/jitter.so "$@"
