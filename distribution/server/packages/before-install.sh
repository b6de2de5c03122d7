#!/bin/sh
# Stops the server for an upgrade. A running server would load the new plugins into its old kernel.
set -e
if [ -d /run/systemd/system ] && systemctl is-active --quiet natrium; then
  touch /run/natrium.was-active
  systemctl stop natrium
fi
