#!/usr/bin/env bash
# Runs every suite once, those that use `TestVolume` or `cover` at their full volume, and then the mutants.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

deploy/build.sh --with-tests
# The mutants need a build of their own. Much of it uses one processor, so it overlaps the tests, at the lowest priority.
NOVATION_MUTANTS=1 setsid nice -n 19 swift build --scratch-path .build/mutants "${swift_flags[@]}" --build-tests \
  >.build/mutants.log 2>&1 &
building=$!
trap 'kill "$building" 2>/dev/null || true' EXIT

NOVATION_TAKER=$(deploy/dev/example-package.sh)
export NOVATION_TAKER
# Where the kernel shares the processors between sessions, `nice` counts only within one.
{ echo 19 >"/proc/$building/autogroup"; } 2>/dev/null || true

say "testing at full volume"
mapfile -t files < <(grep -rlE 'TestVolume\.|= cover\(' Tests/*Tests --include '*Tests.swift')
suites=$(for file in "${files[@]}"; do
  target=${file#Tests/}
  sed -nE "s|.*struct (\w+Tests)\b.*|^${target%%/*}\\\\.(\\\\w+/)?\1/|p" "$file"
done | paste -sd '|')
run_tests .build "${script_tests[@]}" --full "$suites"

say "building the mutants"
wait "$building" || {
  cat .build/mutants.log
  refuse "the mutants do not build"
}
say "testing that every mutant dies"
NOVATION_TEST_FULL=1 run_tests .build/mutants
