#!/usr/bin/env bash
# Usage: test-tools.sh [--lint|--release]
# Provides the programs that some tests need. --lint adds the linters, and --release what only the release tier needs.
# If all are present it uses neither root nor network. It never asks for a password, and installs only where apt-get exists.
# It lists what it could not get, and then fails only if NOVATION_STRICT_SKIPS is set.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

[[ $# -eq 0 || "$*" == --lint || "$*" == --release ]] || refuse "usage: deploy/dev/test-tools.sh [--lint|--release]"

is_root() { [ "$(id -u)" -eq 0 ]; }
has() {
  case $1 in
  # A module, which only the distribution's own Python sees.
  fusepy) /usr/bin/python3 -c 'import fusepy' 2>/dev/null ;;
  *) PATH=$PATH:/usr/sbin command -v "$1" >/dev/null ;;
  esac
}

# Each row has a program, its Debian package, and what happens without it.
installed=(
  'chromium chromium the browser tests skip'
  'curl curl the test of the API manual skips'
  'hledger hledger the test of the daily journals skips'
  'javac default-jdk-headless the test of ordinary HTTP clients skips'
  'lintian lintian the package test skips'
  'litecoind litecoind the swap test skips'
  'openssl openssl the tests that use TLS fail'
  'ssh-agent openssh-client the tests of keys in an agent skip'
  'sudo sudo the test of the signing commands imitates it'
  'systemd-analyze systemd the tests of the systemd units skip'
  'xz xz-utils the package test cannot run'
)
# These are only unpacked, because installing them would start a server.
unpacked=(
  'nginx nginx the remote trading tests skip'
  'promtool promtool/prometheus the alert tests skip'
)
# Pinned, so that a linter's new rule fails no old commit.
python_packages=(PyNaCl==1.6.2 httptools==0.9.0 httpx==0.29.0 socksio==1.0.0 embit==0.8.0 ccxt==4.6.0 numpy==2.4.6 scipy==1.17.1)
# All that it takes to build and install the Python package, so that its tests need no network.
wheels=("flit_core==$flit_version" PyNaCl==1.6.2 cffi==2.1.1 pycparser==3.0 aiohappyeyeballs==2.7.1 httptools==0.9.0
  httpx==0.29.0 httpcore==1.0.9 h11==0.16.0 anyio==4.16.0 idna==3.18 certifi==2026.10.19.post1 typing_extensions==4.16.0)
# The same for its extra `ccxt`.
wheels+=(ccxt==4.6.0 aiohttp==3.14.5 aiohttp-fast-zlib==0.3.0 aiosignal==1.4.0 attrs==26.1.0
  charset_normalizer==3.4.7 'coincurve==21.0.0;python_version<"3.14"' cryptography==51.0.1 frozenlist==1.8.0
  multidict==6.9.1 propcache==0.5.2 requests==2.34.2 urllib3==2.8.0 uvloop==0.23.0 yarl==1.25.1 zlib-ng==1.1.0)
# The lowest versions that pyproject.toml allows, where those above are newer.
lowest_wheels=(PyNaCl==1.5.0 aiohappyeyeballs==2.6.1 httptools==0.6.4 httpx==0.28.0)
if [ "$*" = --lint ]; then
  installed+=('make make no Makefile target runs' 'shellcheck shellcheck the scripts are not linted')
  python_packages+=(mypy==2.5.0 ruff==0.17.8)
fi
# Only root can run the name resolution tests.
if is_root; then installed+=('ip iproute2 the name resolution tests skip'); fi
# Only root can mount the faulty disks.
if [ "$*" = --release ] && is_root; then
  installed+=('fusermount3 fuse3 the tests of faulty disks skip' 'fusepy python3-fusepy the tests of faulty disks skip')
fi

apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Acquire::Retries=1 -o Acquire::http::Timeout=15)
as_root=()
is_root || as_root=(sudo -n)
can_install() { has apt-get && "${as_root[@]}" true 2>/dev/null; }

# Once. A user who cannot write the system's package lists gets private ones.
has_lists=''
fetch_lists() {
  [ -z "$has_lists" ] || return 0
  has_lists=yes
  if can_install; then
    "${as_root[@]}" "${apt[@]}" update || true
  else
    mkdir -p .build/apt/lists/partial
    apt+=(-o "Dir::State::Lists=$PWD/.build/apt/lists" -o "Dir::Cache=$PWD/.build/apt")
    "${apt[@]}" update || true
  fi
}

is_offered() {
  has apt-get || return 1
  fetch_lists
  "${apt[@]}" download --print-uris "$1" >/dev/null 2>&1
}

install_packages() { "${as_root[@]}" "${apt[@]}" install -y --no-install-recommends "$@" >/dev/null; }

# unpack FOLDER PACKAGE... The folder appears only when it is complete.
unpack() {
  has apt-get || return 0
  say "unpacking ${*:2} into $1"
  fetch_lists
  rm -rf "$1" "$1.new"
  mkdir -p "$1.new"
  if (cd "$1.new" && "${apt[@]}" -o APT::Sandbox::User=root download "${@:2}" &&
    for file in *.deb; do dpkg-deb --extract "$file" files || exit; done); then
    mv "$1.new/files" "$1"
  fi
  rm -rf "$1.new"
}

has_python_packages() {
  python3 - "${python_packages[@]}" 2>/dev/null <<'END'
import sys
from importlib.metadata import version
sys.exit(any(version(name) != wanted for name, wanted in (pin.split("==") for pin in sys.argv[1:])))
END
}

pins="${wheels[*]} ${lowest_wheels[*]}"
has_wheels() { [ -x .build/python/bin/pip ] && [ "$(cat .build/python/wheels/pins 2>/dev/null)" = "$pins" ]; }

packages=()
for row in "${installed[@]}"; do
  read -r program package _ <<<"$row"
  has "$program" || packages+=("$package")
done
[ -x .build/python/bin/pip ] || python3 -c 'import ensurepip' 2>/dev/null || packages+=(python3-venv)
if [ ${#packages[@]} -gt 0 ] && can_install; then
  say "installing ${packages[*]}"
  fetch_lists
  if ! install_packages "${packages[@]}"; then
    # One package that this distribution does not offer must not keep the others away.
    offered=()
    for package in "${packages[@]}"; do
      if is_offered "$package"; then offered+=("$package"); fi
    done
    [ ${#offered[@]} -eq 0 ] || install_packages "${offered[@]}" || true
  fi
fi

has nginx || unpack .build/nginx nginx
if ! has promtool; then
  # Before Debian 13, promtool is part of the server's package.
  if is_offered promtool; then unpack .build/prometheus promtool; else unpack .build/prometheus prometheus; fi
fi
# Installing the NSS modules would change /etc/nsswitch.conf.
if is_root && [ ! -d .build/nss ]; then
  unpack .build/nss libnss-myhostname libnss-resolve libnss-systemd libnss-mdns libnss-sss
  [ ! -d .build/nss ] || find .build/nss -mindepth 2 -name 'libnss_*.so.2' -exec cp -t .build/nss {} +
fi

if ! has_wheels; then
  say "downloading the Python package's dependencies into .build/python/wheels"
  rm -rf .build/python/wheels
  run_pip download --no-deps --only-binary :all: --dest .build/python/wheels "${wheels[@]}" &&
    run_pip download --no-deps --only-binary :all: --dest .build/python/wheels/lowest "${lowest_wheels[@]}" &&
    echo "$pins" >.build/python/wheels/pins || true
  hash -r
fi
if ! has_python_packages; then
  say "installing ${python_packages[*]} into .build/python"
  run_pip install --constraint <(printf '%s\n' "${wheels[@]}") "${python_packages[@]}" || true
  hash -r
fi
has_vault_tools=yes
deploy/dev/vault-tools.sh || has_vault_tools=''
lacks_freqtrade=''
[ "$*" != --release ] || deploy/dev/freqtrade-tools.sh || lacks_freqtrade=yes

missing=()
for row in "${installed[@]}" "${unpacked[@]}"; do
  read -r program package effect <<<"$row"
  has "$program" || missing+=("$program (Debian package $package): $effect")
done
! is_root || [ -d .build/nss ] || missing+=("Debian's NSS modules: the name resolution tests check less")
has_python_packages || missing+=("${python_packages[*]} (pip, python3-venv): the proof, quoting, swap and margin tests may skip")
has_wheels || missing+=("the Python package's dependencies (pip, python3-venv): its tests skip")
[ -n "$has_vault_tools" ] || missing+=("the packages of deploy/dev/vault-tools.sh (pip, python3-venv): the vault's tests skip")
[ -z "$lacks_freqtrade" ] || missing+=("the packages of deploy/dev/freqtrade-tools.sh (pip, python3-venv): the freqtrade tests skip")
[ ${#missing[@]} -gt 0 ] || exit 0

if has apt-get; then
  say "these test tools are missing. Getting them needs the network, a distribution that offers them, and mostly root:"
else
  say "these test tools are missing. This host has no apt-get, so install them with its own package manager:"
fi
printf '    %s\n' "${missing[@]}"
[ -z "${NOVATION_STRICT_SKIPS:-}" ] || refuse "NOVATION_STRICT_SKIPS is set, so every test tool is required"
