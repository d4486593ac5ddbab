#!/usr/bin/env bash
# Networks under load, with one fault after another (docs/spec/development/testing.md). `--help` lists the options.
#
#   deploy/dev/soak.sh                 four validators with retention
#   deploy/dev/soak.sh services        an anchor, a shard, a link, a private book and feeders
#   deploy/dev/soak.sh replacements    validators that are replaced and lose their quorum, in the spread thread layout
#   deploy/dev/soak.sh successions     new group keys beside a link, a shard, a vault and a pinned client
#   deploy/dev/soak.sh damage          instead, one flipped bit in each of 200 copies of a network
#
# Without --executable it builds this checkout. `services` and `damage` need novation-lab beside the executable.
# Paths are relative to the repository.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

python=
for candidate in python3 /usr/bin/python3 .build/python/bin/python3; do
  if [ -z "$python" ] && "$candidate" -c 'import sys, nacl; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
    python=$candidate
  fi
done
[ -n "$python" ] || refuse "needs Python 3.11 or newer with PyNaCl: apt-get install python3-nacl"
command -v setpriv >/dev/null || refuse "needs setpriv: apt-get install util-linux"

script=soak.py
if [[ ${1:-} =~ ^(services|replacements|successions|damage)$ ]]; then
  script=$1.py
  shift
fi
case " $* " in
  *" --executable"[\ =]* | *" --help "* | *" -h "*) ;;
  *) deploy/build.sh release --lab ;;
esac
modules=Tests/Compatibility/Release
if [ "$script" = successions.py ]; then
  deploy/dev/vault-tools.sh
  python=$PWD/.build/vault-python/bin/python
  modules+=:Tests/EndToEnd/Vault:Sources/SDK/Python
fi
PYTHONPATH=$modules exec "$python" -B "Tests/EndToEnd/Soak/$script" "$@"
