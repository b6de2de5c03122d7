#!/bin/sh
# Makes the files of a release and their checksums in distribution/server/packages/target, from what
# "mvn package -Prelease" built. The same commit and the same tools give the same bytes.
#
#   make-packages.sh [PART...]    all parts by default
#
#   linux     an archive, a deb and an rpm with a Java runtime inside
#   edge      the archive of the edge build with a Java runtime inside
#   files     the full and the edge build as one executable file each
#   windows   a zip with the service wrapper
#
# NATRIUM_JDK and NATRIUM_JMODS choose the runtime and its processor; see bin/make-runtime.
# Needs GNU tar, jq, unzip, dpkg-deb and rpmbuild; for Windows also Maven and zip.
set -eu
umask 022
here=$(cd "$(dirname "$0")" && pwd)
built=${here%/*/*}
installation=$(cd "$built"/full/target/natrium-*/ && pwd)
name=${installation##*/}
# A tilde sorts a snapshot before its release.
version=$(echo "${name#natrium-}" | tr - '~')
procrun=1.5.1
out=$here/target
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$here" log -1 --format=%ct)}
export SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C

fail() {
  echo "${0##*/}: $1" >&2
  exit 1
}

set_times() {
  find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
}

# unpack BUILD FOLDER. Takes Maven's archive, since a server may have written to its folder.
unpack() {
  [ -f "$built/$1/target/bom.json" ] || fail "distribution/$1 has no SBOM: build it with -Prelease"
  tar -C "$work" -xzf "$built/$1/target/$2.tar.gz"
}

# write_sbom BUILD FOLDER PACKAGE_URL LICENCE. Adds the one component that Maven does not know.
write_sbom() {
  jq --arg url "$3" --arg licence "$4" '
    del(.serialNumber)
    | .components += [($url | capture("/(?<name>[^/]+)@(?<version>.+)"))
        + {type: "application", purl: $url, "bom-ref": $url, licenses: [{expression: $licence}]}]
    | .dependencies[0].dependsOn += [$url]' "$built/$1/target/bom.json" >"$work/$2/sbom.cdx.json"
}

# Gives the runtime the JDK's own class archive; see docs/internals/decisions.md.
archive_jdk_classes() {
  if "$runtime/bin/java" -version 2>/dev/null; then
    # The headers are those of the start script. A fixed collector and heap give the same bytes.
    "$runtime/bin/java" -Xshare:dump -XX:+UseCompactObjectHeaders -XX:+UseG1GC -Xms128m -Xmx128m
  else
    echo "${0##*/}: this machine cannot run the runtime for $architecture, so its first start stays slower" >&2
  fi
}

# make_file BUILD FOLDER
make_file() {
  tar -C "$work" -xzf "$built/$1/target/$2.tar.gz"
  jdk=${NATRIUM_JDK:-}
  [ -z "${NATRIUM_JMODS:-}" ] || jdk=$NATRIUM_JMODS/..
  "$work/$2/bin/natrium" bundle --format file ${jdk:+--jdk "$jdk"} --output "$work/file"
  case $(sed -n '/^processor=/{p;q}' "$work/file") in
    *x86_64*) mv "$work/file" "$out/$2-linux-amd64" ;;
    *aarch_64*) mv "$work/file" "$out/$2-linux-arm64" ;;
    *) fail 'the runtime is neither for x86-64 nor for arm64' ;;
  esac
}

# make_archive BUILD FOLDER [MODULE,...]. Sets architecture and processor.
make_archive() {
  unpack "$1" "$2"
  "$work/$2/bin/make-runtime" ${3:+"$3"}
  runtime=$work/$2/runtime
  # e_machine of the ELF header
  case $(od -An -j18 -N1 -tu1 "$runtime/bin/java" | tr -d ' ') in
    62) architecture=amd64 processor=x86_64 ;;
    183) architecture=arm64 processor=aarch64 ;;
    *) fail 'the runtime is neither for x86-64 nor for arm64' ;;
  esac
  archive_jdk_classes
  # For the image: Netty would unpack them into /tmp, which may be read-only or noexec.
  if [ "$1" = full ]; then
    unzip -qj "$work/$2"/plugins/natrium-plugin-tcp-*.jar \
      "META-INF/native/*_$(echo "$processor" | sed s/aarch64/aarch_64/).so" -d "$work/$2/native"
  fi
  java=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$runtime/release")
  write_sbom "$1" "$2" "pkg:generic/openjdk@$java" 'GPL-2.0-only WITH Classpath-exception-2.0'
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
    --use-compress-program='gzip -n' -cf "$out/$2-linux-$architecture.tar.gz" "$2"
}

lay_out_files() {
  home=$tree/usr/lib/natrium
  install -D -m 644 -t "$tree/usr/lib/systemd/system" "$here/natrium.service" "$here/natrium-follow.service"
  install -D -m 640 "$here/natrium.conf" "$tree/etc/natrium/natrium.conf"
  mv "$work/$name" "$home"
  mv "$home/conf/jvm.options" "$tree/etc/natrium"
  ln -sr "$tree/etc/natrium/jvm.options" "$home/conf"
  mkdir "$tree/usr/bin"
  ln -sr "$home/bin/natrium" "$tree/usr/bin"
}

make_deb() {
  install -D "$here/before-install.sh" "$tree/DEBIAN/preinst"
  install "$here/after-install.sh" "$tree/DEBIAN/postinst"
  install "$here/before-remove.sh" "$tree/DEBIAN/prerm"
  printf '/etc/natrium/%s\n' natrium.conf jvm.options >"$tree/DEBIAN/conffiles"
  cat >"$tree/DEBIAN/control" <<CONTROL
Package: natrium
Version: $version
Architecture: $architecture
Maintainer: The Natrium authors
Depends: libc6, libstdc++6, passwd, zlib1g
Section: net
Priority: optional
Description: NATS server for the JVM
 Natrium serves NATS and MQTT clients. This package holds its own Java runtime.
CONTROL
  set_times "$tree"
  dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$out"
}

make_rpm() {
  rpmbuild --quiet -bb "$here/natrium.spec" --target "$processor-linux" \
    -D "natrium_version $version" -D "tree $tree" -D "here $here" \
    -D "_topdir $work/rpm" -D '_buildhost natrium' -D '_binary_payload w6.gzdio' \
    -D 'use_source_date_epoch_as_buildtime 1' -D 'clamp_mtime_to_source_date_epoch 1'
  mv "$work"/rpm/RPMS/*/*.rpm "$out"
}

make_zip() {
  unpack full "$name"
  (cd "$work" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy \
    "-Dartifact=commons-daemon:commons-daemon:$procrun:zip:bin-windows" "-DoutputDirectory=$work")
  unzip -p "$work"/commons-daemon-*.zip amd64/prunsrv.exe >"$work/$name/bin/natrium-service.exe"
  {
    printf 'bin/natrium-service.exe is prunsrv.exe of commons-daemon:commons-daemon %s.\n' "$procrun"
    printf 'Licence: Apache-2.0, whose text is in the file LICENSE.\n\n'
    unzip -p "$work"/commons-daemon-*.zip NOTICE.txt
  } >"$work/$name/NOTICE-natrium-service.txt"
  # Windows neither deletes nor shortens a mapped file, so JetStream keeps plain files there.
  mv "$work/$name"/plugins/*store-chronicle* "$work/$name/optional-plugins/"
  cp "$here/service.bat" "$work/$name/bin"
  cp "$here/windows.conf" "$work/$name/conf/service.conf"
  write_sbom full "$name" "pkg:maven/commons-daemon/commons-daemon@$procrun" Apache-2.0
  set_times "$work/$name"
  (cd "$work" && find "$name" | sort | zip -qX@ windows.zip)
  mv "$work/windows.zip" "$out/$name-windows-amd64.zip"
}

[ $# -gt 0 ] || set -- linux edge files windows
mkdir -p "$out"
for part; do
  case $part in
    linux)
      make_archive full "$name" java.net.http,java.sql,java.xml,jdk.jfr
      lay_out_files
      make_deb
      make_rpm
      ;;
    edge) make_archive edge "natrium-edge-${name#natrium-}" ;;
    files)
      make_file full "$name"
      make_file edge "natrium-edge-${name#natrium-}"
      ;;
    windows) make_zip ;;
    *) fail "$part is none of linux, edge, files and windows" ;;
  esac
  rm -rf "${work:?}"/*
done
cp "$built/full/target/$name.tar.gz" "$out"
cd "$out"
sha256sum natrium* | tee SHA256SUMS
