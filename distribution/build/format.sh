#!/bin/sh
# Formats the sources of every module the way `mvn verify -Pfull` wants them. The examples and the list of versions stand for
# themselves, without the parent that knows how.
cd "$(dirname "$0")/../.." || exit 2
modules='!distribution/libraries/bom,!distribution/authoring/examples'
for pom in distribution/authoring/examples/*/pom.xml; do modules="$modules,!${pom%/pom.xml}"; done
exec mvn -q -Pfull spotless:apply -pl "$modules"
