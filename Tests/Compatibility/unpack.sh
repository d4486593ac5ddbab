#!/usr/bin/env bash
# Usage: unpack.sh VERSION FOLDER [NETWORK...]
# Unpacks a release's recorded networks. Each test needs its own copy, so the decompressed archive is kept in .build.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
recorded=$here/Recorded/release-$1/networks.tar.xz
archive=$here/../../.build/recorded/$(cksum <"$recorded" | tr ' ' -).tar

if [ ! -e "$archive" ]; then
  mkdir -p "${archive%/*}"
  xz --decompress --stdout "$recorded" >"$archive.$$"
  mv "$archive.$$" "$archive"
fi
tar -xf "$archive" -C "$2" "${@:3}"
