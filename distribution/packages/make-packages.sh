#!/bin/sh
# Makes what runs on Linux without a JDK, for the processor of this machine: an archive, a deb, an rpm
# and their checksums, in distribution/packages/target.
#
#   make-packages.sh [INSTALLATION]    the unpacked full distribution; by default the one that Maven built
#
# NATRIUM_JDK names the JDK whose runtime goes in. Needs GNU tar, dpkg-deb and rpmbuild.
set -eu
umask 022
here=$(cd "$(dirname "$0")" && pwd)
installation=$(cd "${1:-$(echo "$here"/../full/target/natrium-*/)}" && pwd)
name=${installation##*/}
# A tilde sorts a snapshot before its release.
version=$(echo "${name#natrium-}" | tr - '~')
out=$here/target
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$here" log -1 --format=%ct)}
export SOURCE_DATE_EPOCH

make_archive() {
  cp -R "$installation" "$work"
  "$work/$name/bin/make-runtime"
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
    --use-compress-program='gzip -n' -cf "$out/$name-linux-$(uname -m).tar.gz" "$name"
}

lay_out_files() {
  home=$tree/usr/lib/natrium
  install -D -m 644 "$here/natrium.service" "$tree/usr/lib/systemd/system/natrium.service"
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
Architecture: $(dpkg --print-architecture)
Maintainer: The Natrium authors
Depends: libc6, passwd, zlib1g
Section: net
Priority: optional
Description: NATS server for the JVM
 Natrium serves NATS and MQTT clients. This package holds its own Java runtime.
CONTROL
  dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$out"
}

make_rpm() {
  rpmbuild --quiet -bb "$here/natrium.spec" -D "natrium_version $version" -D "tree $tree" -D "here $here" \
    -D "_topdir $work/rpm" -D '_buildhost natrium' -D '_binary_payload w6.gzdio' \
    -D 'use_source_date_epoch_as_buildtime 1' -D 'clamp_mtime_to_source_date_epoch 1'
  mv "$work"/rpm/RPMS/*/*.rpm "$out"
}

rm -rf "$out"
mkdir "$out"
make_archive
lay_out_files
make_deb
make_rpm
cd "$out"
sha256sum natrium* | tee SHA256SUMS
