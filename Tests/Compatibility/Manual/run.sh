#!/usr/bin/env bash
# Usage: run.sh [--swift] [FILE...]
# Runs the examples of the previous release's manual, by default those of all its files: run.sh docs/trading.md
# It takes the executable and the Swift tests that `make test-release` has built.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

choose_release "${releases[-1]}"
(require_release) || exit 77
export NOVATION_EXECUTABLE=${NOVATION_EXECUTABLE:-$PWD/.build/novation}
program=${NOVATION_TEST_PROGRAM:-.build/builds/quick/release/novationPackageTests.xctest}
[ -x "$program" ] || refuse "no $program: run make test-release first"
exec python3 -B Tests/Compatibility/Manual/previous_manual.py "$release" "$program" "$@"
