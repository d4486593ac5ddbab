#!/usr/bin/env bash
# The whole test suite. Arguments go to `swift test`: deploy/dev/test.sh --filter ConsensusTests
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
run() { swift test "${swift_flags[@]}" --disable-testable-imports "$@"; }

# Program and tests in one build: the compiler has one long module after the other, and the tests keep the other cores busy.
deploy/dev/dependencies.sh
say "building everything, and holding the sources against the rules of the architecture"
run --filter ArchitectureTests
deploy/build.sh

# Tests that start the program start this one.
export NOVATION_EXECUTABLE="$PWD/.build/novation"
if [ $# -gt 0 ]; then
  say "testing: $*"
  run "$@"
  exit
fi
say "testing the package"
Tests/System/test-package.sh || [ $? -eq 77 ]
say "testing the judges of the soak"
python3 -B -m unittest discover --quiet --start-directory Tests/Soak
# What starts processes or waits for sockets goes by itself, one test after the other: beside the suites that use every
# core it would wait for a processor and not for the program.
say "testing the modules"
run --skip-build --skip '^(ArchitectureTests|NodeTests|NetworkTests)\.'

# Bugs on purpose need a build of their own, of the cores alone. Networks mostly wait, so it takes the time that they leave.
mutants=(--scratch-path .build/mutants "${swift_flags[@]}")
NOVATION_MUTANTS=1 chrt --idle 0 swift build "${mutants[@]}" --build-tests >.build/mutants.log 2>&1 &
building=$!
trap 'kill "$building" 2>/dev/null || true' EXIT
say "testing the node and real networks"
run --skip-build --no-parallel --filter '^(NodeTests|NetworkTests)\.'
say "testing the tests: every mutant dies"
wait "$building" || {
  cat .build/mutants.log
  refuse "the mutants do not build"
}
NOVATION_MUTANTS=1 swift test "${mutants[@]}" --skip-build
