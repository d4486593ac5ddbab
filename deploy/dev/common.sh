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

# The releases whose nodes can talk to this checkout's, oldest first, and the commits of all releases.
releases=(0.2.0 0.3.0)
declare -A release_commits=([0.1.0]=4c00b31 [0.2.0]=4827e534 [0.3.0]=cccfc48a)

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

# Tests and executable share one configuration, so that each file is compiled once for both.
swift_flags=(-c release)

# side_package NAME prints a package folder for a build with fewer dependencies, which must not rewrite our Package.resolved.
side_package() {
  local package=.build/$1/novation name
  mkdir -p "$package"
  for name in Package.swift Sources Tests; do [ -L "$package/$name" ] || ln -s "../../../$name" "$package/$name"; done
  echo "$package"
}

# The tests that are not written in Swift, as options of run_tests.
script_tests=(--script Tests/EndToEnd/System/test-package.sh --network-script Tests/EndToEnd/Python/run.sh)
for tested in EndToEnd/Soak Scripts/Runner Scripts/Bench; do
  script_tests+=(--script "python3 -B -m unittest discover --start-directory Tests/$tested")
done

# Builds the executable and the tests, and meanwhile gets the tests' tools. Only one apt-get can run at a time.
prepare_tests() {
  deploy/dev/dependencies.sh
  deploy/dev/test-tools.sh &
  local tools=$! status=0
  deploy/build.sh --with-tests || status=$?
  wait "$tools" && return "$status"
}

# run_tests BUILD_FOLDER [OPTION...]. With NOVATION_STRICT_SKIPS set, an unexpected skip is a failure.
run_tests() {
  NOVATION_EXECUTABLE="$PWD/.build/novation" deploy/dev/run-tests.py "$1/release/novationPackageTests.xctest" \
    --expected-skips Tests/expected-skips.txt ${NOVATION_STRICT_SKIPS:+--strict} "${@:2}"
}
