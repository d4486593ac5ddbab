#!/usr/bin/env bash
# The tests of the Python package. Arguments go to unittest: Tests/EndToEnd/Python/run.sh -v -k sealed
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

if [ ! -f .build/python/wheels/pins ] || ! python3 -c 'import httptools, httpx, nacl, socksio, importlib.metadata as m; m.version("ccxt")' 2>/dev/null; then
  echo "skipped: run deploy/dev/test-tools.sh first"
  exit 77
fi
export NOVATION_EXECUTABLE=${NOVATION_EXECUTABLE:-$PWD/.build/bin/novation}
export PYTHONPATH=$PWD/Sources/SDK/Python:$PWD/Tests/EndToEnd/Browser
exec python3 -B -m unittest discover --start-directory Tests/EndToEnd/Python "$@"
