#!/usr/bin/env bash
# Usage: vault-tools.sh
# Provides .build/vault-python, the Python that compiles the vault's contract and runs its tests and its demo.
# It is apart from .build/python because the two need different versions of some packages.
# If it is up to date, this does nothing and needs no network.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

[ $# -eq 0 ] || refuse "usage: deploy/dev/vault-tools.sh"

environment=.build/vault-python
packages=(vyper==0.4.3 'eth-tester[py-evm]==0.14.0b1' web3==8.0.0 PyNaCl==1.6.2 httpx==0.29.0
  httptools==0.9.0 pyrevm==0.3.7 ethereum-execution==2.20.0)
# All that those need. Nothing else is installed, so no new release can change a test's result.
dependencies=(
  aiohappyeyeballs==2.7.1 aiohttp==3.14.5 aiosignal==1.4.0 annotated-types==0.9.0 anyio==4.17.0 asn1crypto==1.5.1
  asttokens==3.0.2 attrs==26.2.0 bitarray==3.13.1 cached-property==2.0.1 cbor2==5.9.0 certifi==2026.10.19.post1
  cffi==2.1.1 charset-normalizer==3.5.3 ckzg==2.1.8 coincurve==20.0.0 cryptography==45.0.7 cytoolz==1.2.0
  eth-account==0.14.0 eth-bloom==4.0.0 eth-hash==0.8.0 eth-keyfile==0.10.0 eth-keys==0.8.0 eth-rlp==3.0.0
  eth-typing==6.0.0 eth-utils==6.0.0 eth_abi==6.0.0 ethereum-rlp==0.1.7 ethereum-types==0.2.5 frozenlist==1.8.0
  h11==0.16.0 hexbytes==2.0.0 httpcore==1.0.9 idna==3.22 immutables==0.21 lark==1.3.1 libcst==1.10.0 lru-dict==1.4.1
  multidict==7.3.0 packaging==26.4 parsimonious==0.10.0 platformdirs==4.16.0 propcache==0.5.4 py-ecc==8.0.0
  py-evm==0.12.1b1 pycparser==3.13 pycryptodome==3.24.1 pydantic==2.14.4 pydantic_core==2.50.5 pyunormalize==18.0.0
  PyYAML==6.0.5 regex==2027.1.3 requests==2.34.2 rlp==5.0.0 safe-pysha3==1.0.7 semantic-version==2.10.0
  sortedcontainers==2.4.0 toolz==1.2.0 trie==4.0.0 typing-inspection==0.4.5 typing_extensions==4.16.0 urllib3==2.8.1
  websockets==17.4 yarl==1.25.1
)
pins="${packages[*]} ${dependencies[*]}"

is_up_to_date() { [ -x $environment/bin/python ] && [ "$(cat $environment/pins 2>/dev/null)" = "$pins" ]; }
is_up_to_date && exit 0

command -v python3 >/dev/null || refuse "the vault's tools need Python 3.11 or later"

# A second run waits for the first, and then finds nothing left to do.
mkdir -p .build
exec 9>$environment.lock
flock 9
is_up_to_date && exit 0

say "installing ${packages[*]} into $environment"
python3 -m venv --clear $environment ||
  refuse "cannot create $environment: it needs Python 3.11 or later with venv (Debian package python3-venv)"
$environment/bin/pip --quiet --disable-pip-version-check --retries 1 install --no-deps \
  "${packages[@]}" "${dependencies[@]}" ||
  refuse "cannot install the vault's tools: that needs the network, and wheels for $(python3 --version) on this processor"
echo "$pins" >$environment/pins
