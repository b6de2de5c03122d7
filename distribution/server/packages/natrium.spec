# make-packages.sh defines natrium_version, tree and here.
%global __os_install_post %{nil}
%global _build_id_links none

Name: natrium
Version: %{natrium_version}
Release: 1
Summary: A NATS server for the JVM
License: Apache-2.0
AutoReqProv: no
Requires: coreutils, glibc, grep, /usr/sbin/useradd

%description
Natrium serves NATS and MQTT clients. This package holds its own Java runtime.

%install
cp -a %{tree}/etc %{tree}/usr %{buildroot}

%pre -f %{here}/before-install.sh

%posttrans -f %{here}/after-install.sh

%preun -f %{here}/before-remove.sh

%files
%dir /etc/natrium
%config(noreplace) /etc/natrium/*
/usr/bin/natrium
/usr/lib/natrium
/usr/lib/systemd/system/natrium.service
/usr/lib/systemd/system/natrium-follow.service
