#!/usr/bin/env bash
# Unpacks Debian's NSS modules into a directory for NameResolutionTests. Installing them would change /etc/nsswitch.conf.
# Usage: fetch-nss-modules.sh DIRECTORY
set -euo pipefail
target=${1:?usage: fetch-nss-modules.sh DIRECTORY}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
# apt downloads as an unprivileged user.
[ "$(id -u)" -ne 0 ] || chown _apt "$scratch"
(cd "$scratch" && apt-get download -qq libnss-myhostname libnss-resolve libnss-systemd libnss-mdns libnss-sss)
for package in "$scratch"/*.deb; do dpkg-deb --extract "$package" "$scratch/files"; done
mkdir -p "$target"
find "$scratch/files" -name 'libnss_*.so.2' -exec cp -t "$target" {} +
