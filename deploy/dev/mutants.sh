#!/usr/bin/env bash
# Builds the cores with the bugs of Mutant.swift compiled in, and tests that each of them is caught.
#
# With --build it only builds, at the lowest priority, on processor time that other work leaves. Start that with `setsid`.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

package=$(side_package mutants)
build=(env NOVATION_MUTANTS=1 deploy/dev/compile.sh --package-path "$package" "${swift_flags[@]}" --build-tests)
if [ "${1:-}" = --build ]; then
  # Where the kernel shares the processors between sessions, `nice` counts only within one.
  { echo 19 >/proc/self/autogroup; } 2>/dev/null || true
  exec nice -n 19 "${build[@]}" >/dev/null 2>&1
fi

# SwiftPM waits for a build that is under way in the same folder. If that one failed, this one shows why.
say "building the mutants"
"${build[@]}"
say "testing that every mutant dies"
NOVATION_TEST_FULL=1 run_tests "$package/.build"
