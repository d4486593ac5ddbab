#!/usr/bin/env bash
# Prints the path of an etcd: the one in PATH, or else Debian's. That package is only unpacked into .build/etcd, because
# installing it would start a service.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

if command -v etcd; then exit; fi
folder=.build/etcd
if [ ! -x "$folder/usr/bin/etcd" ]; then
  say "fetching Debian's etcd-server package" >&2
  rm -rf "$folder"
  mkdir -p "$folder"
  (cd "$folder" && apt-get download -qq etcd-server && dpkg-deb -x etcd-server_*.deb .) >&2 ||
    refuse "cannot fetch etcd-server: run apt-get update, or put etcd in PATH"
fi
echo "$folder/usr/bin/etcd"
