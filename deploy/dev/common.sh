# Shared by the scripts of the project: sourced, not run. Leaves the caller at the package root with `swift` in PATH.
# shellcheck shell=bash

set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

if ! command -v swift >/dev/null && [ -x /opt/swift/usr/bin/swift ]; then
  export PATH="/opt/swift/usr/bin:$PATH"
fi

# What test-tools.sh provides.
if [[ :$PATH: != *:$PWD/.build/python/bin:* ]]; then
  export PATH="$PWD/.build/python/bin:$PATH:$PWD/.build/prometheus/usr/bin:$PWD/.build/nginx/usr/sbin"
fi

# Colour only for a person at a terminal.
if [ -t 1 ]; then bold=$'\e[1m' red=$'\e[31m' plain=$'\e[0m'; else bold='' red='' plain=''; fi

say() { printf '%s==>%s %s\n' "$bold" "$plain" "$*"; }
refuse() {
  printf '%snovation:%s %s\n' "$red" "$plain" "$*" >&2
  exit 1
}

# Prints the folder that holds the bin and lib of the Swift toolchain in PATH.
swift_toolchain() {
  local description toolchain
  description=$(swiftc -print-target-info) ||
    refuse "swiftc does not run: install the packages that https://www.swift.org/install/linux lists for this distribution"
  toolchain=$(sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1|p' <<<"$description")
  [ -x "$toolchain/bin/clang" ] || refuse "cannot find the Swift toolchain: swiftc -print-target-info names no usable folder"
  echo "$toolchain"
}

# Whether dpkg manages this host. Other distributions offer its programs too, but its database is empty there.
has_dpkg() { command -v dpkg-deb >/dev/null && dpkg-query --show libc6 >/dev/null 2>&1; }

# Archives carry the time of the last commit, so that one source gives one file.
pin_source_date() {
  SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
  export SOURCE_DATE_EPOCH
}

# The Python package's build backend. A wheel records this version.
flit_version=4.2.0

# Runs the pip of .build/python. The system's packages stay visible there, so a failure takes nothing away.
run_pip() {
  command -v python3 >/dev/null || return 1
  { [ -x .build/python/bin/pip ] || python3 -m venv --system-site-packages .build/python; } &&
    .build/python/bin/pip --quiet --disable-pip-version-check --retries 1 "$@"
}

# The releases whose nodes can talk to this checkout's, oldest first, and the commits of all releases.
releases=(0.6.0)
declare -A release_commits=([0.1.0]=4c00b31 [0.2.0]=4827e534 [0.3.0]=cccfc48a [0.4.0]=92da2e68 [0.5.0]=6aecf24b [0.6.0]=4c54f02d)

# choose_release VERSION sets `release` to its commit, and `release_cache` to where release.sh keeps its executable.
choose_release() {
  release=${release_commits[${1:-none}]:-}
  [ -n "$release" ] || refuse "unknown release '$1'; the releases are ${!release_commits[*]}"
  release_cache=.build/releases/$release
}
require_release() {
  git cat-file -e "$release^{commit}" 2>/dev/null ||
    refuse "commit $release is not in this clone's history: run git fetch --unshallow"
}

# test_targets FOLDER... prints the names of the test targets there.
test_targets() { find "$@" -mindepth 1 -type d -name '*Tests' -prune -printf '%f\n' | LC_ALL=C sort | xargs; }
# A target's folder decides its tier. The quick tier takes all other folders, so no target can fall between the tiers.
checked_targets() { test_targets Tests/Checked; }
release_targets() { test_targets Tests/Release; }
quick_targets() {
  local folder folders=()
  for folder in Tests/*/; do [[ $folder == Tests/Checked/ || $folder == Tests/Release/ ]] || folders+=("$folder"); done
  test_targets "${folders[@]}"
}
