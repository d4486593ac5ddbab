#!/usr/bin/env bash
# Prints the path of a released executable. Builds it from the repository's history, once, and keeps it in .build/releases.
#
#   deploy/dev/release.sh [VERSION]    the default is the latest release
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

version=${1:-${releases[-1]}}
choose_release "$version"
if [ ! -x "$release_cache/novation" ]; then
  require_release
  say "building release $version; this takes up to 35 minutes on two cores, once" >&2
  mkdir -p "$release_cache/source"
  git archive "$release" | tar -x -C "$release_cache/source"
  "$release_cache/source/deploy/build.sh" >&2
  mv "$release_cache/source/.build/novation" "$release_cache/novation"
  rm -rf "$release_cache/source"
fi
echo "$release_cache/novation"
