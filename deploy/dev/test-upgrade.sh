#!/usr/bin/env bash
# Upgrades a running network from the released executable to this one, during a market replay (docs/spec/fixtures.md).
#
#   deploy/dev/test-upgrade.sh [--old EXECUTABLE] [--new EXECUTABLE] [--data FOLDER] [--seconds N]
#
# Without --old it builds the release from the repository's history, once, and keeps it in .build/releases. Without --new it
# builds this checkout. Paths are relative to the repository.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

old='' new='' data=../shared/data/deribit-chain seconds=120
while [ $# -gt 0 ]; do
  [ $# -ge 2 ] || refuse "$1 needs a value; the options are --old, --new, --data and --seconds"
  case $1 in
    --old) old=$2 ;;
    --new) new=$2 ;;
    --data)
      [ -d "$2" ] || refuse "--data $2 is not a folder"
      data=$2
      ;;
    --seconds) seconds=$2 ;;
    *) refuse "unknown option $1; the options are --old, --new, --data and --seconds" ;;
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
require_release

mkdir -p "$release_cache"
git show "$release:docs/examples/verify.py" >"$release_cache/verify.py"
[ -n "$old" ] || old=$(deploy/dev/release.sh)
if [ -z "$new" ]; then
  deploy/build.sh
  new=.build/novation
fi

say "upgrading from $old to $new"
exec "$python" Tests/Compatibility/Release/upgrade.py --old "$old" --new "$new" --verifier "$release_cache/verify.py" \
  --data "$data" --seconds "$seconds"
