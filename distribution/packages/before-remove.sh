#!/bin/sh
# Runs before a removal or an upgrade. For a removal dpkg passes "remove" and rpm passes 0.
set -e
case $1 in
  remove | 0)
    if [ -d /run/systemd/system ]; then
      systemctl disable --now natrium
    fi
    rm -rf /usr/lib/natrium/cache
    ;;
esac
