#!/usr/bin/env bash
# Prints the path of an h2load, which generates etcd's load: the one in PATH, or else Debian's. That package and the
# libraries that this host lacks are only unpacked into .build/h2load, which needs no root.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

if command -v h2load; then exit; fi
folder=.build/h2load
if [ ! -x "$folder/h2load" ]; then
  say "fetching Debian's nghttp2-client package" >&2
  rm -rf "$folder"
  mkdir -p "$folder"
  (cd "$folder" &&
    apt-get --simulate install --no-install-recommends nghttp2-client | awk '$1 == "Inst" { print $2 }' |
    xargs apt-get download -qq &&
    for file in *.deb; do dpkg-deb -x "$file" . || exit; done) >&2 ||
    refuse "cannot fetch nghttp2-client: run apt-get update, or put h2load in PATH"
  cat >"$folder/h2load" <<'END'
#!/bin/sh
folder=$(dirname "$0")
LD_LIBRARY_PATH=$(printf %s "$folder"/usr/lib/*-linux-gnu) exec "$folder/usr/bin/h2load" "$@"
END
  chmod +x "$folder/h2load"
fi
echo "$folder/h2load"
