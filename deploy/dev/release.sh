#!/usr/bin/env bash
# Prints the path of the released executable. Builds it from the repository's history, once, and keeps it in .build/releases.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

if [ ! -x "$release_cache/novation" ]; then
  require_release
  say "building release $release; this takes about nine minutes, once" >&2
  mkdir -p "$release_cache/source"
  git archive "$release" | tar -x -C "$release_cache/source"
  "$release_cache/source/deploy/build.sh" >&2
  mv "$release_cache/source/.build/novation" "$release_cache/novation"
  rm -rf "$release_cache/source"
fi
echo "$release_cache/novation"
