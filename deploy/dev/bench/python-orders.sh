#!/usr/bin/env bash
# Runs python_orders.py with the Python package, unless PYTHONPATH has another copy of it. --help lists the options.
caller=$PWD
source "$(dirname "${BASH_SOURCE[0]}")/../common.sh"

python3 -c 'import httptools, httpx, nacl' 2>/dev/null || deploy/dev/test-tools.sh >&2
export PYTHONPATH=${PYTHONPATH:+$PYTHONPATH:}$PWD/Sources/SDK/Python
exec env --chdir="$caller" python3 -B "$PWD/deploy/dev/bench/python_orders.py" "$@"
