#!/usr/bin/env bash
# Usage: freqtrade-tools.sh
# Provides .build/freqtrade-python, the Python in which the release tier runs freqtrade against a devnet.
# It is apart from .build/python because freqtrade is large, and needs other versions of some packages.
# If it is up to date, this does nothing and needs no network.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

[ $# -eq 0 ] || refuse "usage: deploy/dev/freqtrade-tools.sh"

environment=.build/freqtrade-python
# Their own dependencies are not pinned, because the test shows what a user gets from PyPI.
packages=(freqtrade==2026.9 ccxt==4.6.0 PyNaCl==1.6.2 httptools==0.9.0)

[ "$(cat $environment/pins 2>/dev/null)" != "${packages[*]}" ] || exit 0

say "installing ${packages[*]} into $environment"
python3 -m venv --clear $environment ||
  refuse "cannot create $environment: it needs Python 3.11 or later with venv (Debian package python3-venv)"
if ! $environment/bin/pip --quiet --disable-pip-version-check --retries 1 install "${packages[@]}"; then
  rm -rf $environment
  refuse "cannot install freqtrade: that needs the network, and wheels for $(python3 --version) on this processor"
fi
echo "${packages[*]}" >$environment/pins
