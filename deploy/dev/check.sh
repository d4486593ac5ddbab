#!/usr/bin/env bash
# Usage: check.sh AREA [OPTION...]
# Compiles one area's unit tests and what they use, incrementally and without optimisation, and runs the quick ones. The
# options go to run-tests.py.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

areas=(Tests/Unit/*)
areas=("${areas[@]##*/}")
wanted=${1:-} area=''
for name in "${areas[@]}"; do [ "${name,,}" != "${wanted,,}" ] || area=$name; done
[ -n "$area" ] || refuse "usage: make check AREA=NAME, where NAME is one of ${areas[*]}"

deploy/dev/dependencies.sh
package=$(side_package check)
say "building $area"
NOVATION_AREA=$area deploy/dev/compile.sh --package-path "$package" --build-tests
say "testing $area"
deploy/dev/run-tests.py "$package/.build/debug/novationPackageTests.xctest" --exclude Tests/optimised-only.txt "${@:2}"
