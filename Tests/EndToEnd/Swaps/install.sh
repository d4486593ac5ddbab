#!/usr/bin/env bash
# Installs what the swap test needs, unless it is there: Debian's litecoind, which takes root, and embit in .build/embit.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

if ! command -v litecoind >/dev/null; then
  [ "$(id -u)" -eq 0 ] || refuse "litecoind is missing: run sudo apt-get install litecoind"
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends litecoind
fi
if ! PYTHONPATH=.build/embit python3 -c 'import embit' 2>/dev/null; then
  python3 -m venv .build/embit-installer
  .build/embit-installer/bin/pip install --quiet --disable-pip-version-check --target .build/embit embit==0.8.0
fi
