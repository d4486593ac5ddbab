#!/usr/bin/env bash
# Upgrades three running networks of a release to this checkout: one with waiting exits and a lease, one with leveraged accounts, full
# gap allowances and an open liquidation, and one during a replay (docs/spec/development/testing.md).
#
#   deploy/dev/test-upgrade.sh [--from VERSION] [--old EXECUTABLE] [--new EXECUTABLE] [--data FOLDER] [--seconds N]
#
# It upgrades from each of `releases` in common.sh, or only from the one that --from names. --old is that release's executable, by
# default the latest release's; without it, the release is built from the repository's history, once, and kept in .build/releases.
# Without --new it builds this checkout. Paths are relative to the repository.
# The nodes of a release that cannot talk to this checkout's first get each later release, up to one that can.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

from='' old='' new='' data=../shared/data/deribit-chain seconds=''
while [ $# -gt 0 ]; do
  [ $# -ge 2 ] || refuse "$1 needs a value; the options are --from, --old, --new, --data and --seconds"
  case $1 in
    --from)
      choose_release "$2"
      from=$2
      ;;
    --old) old=$2 ;;
    --new) new=$2 ;;
    --data)
      [ -d "$2" ] || refuse "--data $2 is not a folder"
      data=$2
      ;;
    --seconds) seconds=$2 ;;
    *) refuse "unknown option $1; the options are --from, --old, --new, --data and --seconds" ;;
  esac
  shift 2
done
for given in "$old" "$new"; do
  [ -z "$given" ] || [ -x "$given" ] || refuse "$given is not an executable"
done

python=
for candidate in python3 /usr/bin/python3; do
  if [ -z "$python" ] && "$candidate" -c 'import sys, nacl; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
    python=$candidate
  fi
done
[ -n "$python" ] || refuse "needs Python 3.11 or newer with PyNaCl: apt-get install python3-nacl"

through=()
# The leveraged accounts need 0.2.0 or later.
only_replay=()
[ "$from" != 0.1.0 ] || only_replay=(--only replay)
if [ -n "$from" ] && [[ " ${releases[*]} " != *" $from "* ]]; then
  for step in $(printf '%s\n' "${!release_commits[@]}" | sort -V | sed "0,/^$from\$/d"); do
    through+=(--through "$(deploy/dev/release.sh "$step")")
    [ "$step" != "${releases[0]}" ] || break
  done
  seconds=${seconds:-$((120 + 25 * ${#through[@]}))}
fi
if [ -n "$from$old" ]; then releases=("${from:-${releases[-1]}}"); fi
if [ -z "$new" ]; then
  deploy/build.sh
  new=.build/novation
fi

for version in "${releases[@]}"; do
  choose_release "$version"
  require_release
  mkdir -p "$release_cache"
  git show "$release:docs/examples/verify.py" >"$release_cache/verify.py"
  executable=${old:-$(deploy/dev/release.sh "$version")}
  say "upgrading from $version ($executable) to $new"
  "$python" -B Tests/Compatibility/Release/upgrade.py --old "$executable" "${through[@]}" --new "$new" \
    --verifier "$release_cache/verify.py" --data "$data" --seconds "${seconds:-120}" "${only_replay[@]}"
done
