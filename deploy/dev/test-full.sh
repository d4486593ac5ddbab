#!/usr/bin/env bash
# What the quick suite leaves out: the suites that use `TestVolume` or `cover`, at their full volume, and the mutants.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

deploy/build.sh --with-tests
# The mutants need a build of their own. Much of it uses one processor, so it overlaps the tests.
export NOVATION_TEST_FULL=1
NOVATION_MUTANTS=1 nice swift build --scratch-path .build/mutants "${swift_flags[@]}" --build-tests \
  >.build/mutants.log 2>&1 &
building=$!
trap 'kill "$building" 2>/dev/null || true' EXIT

NOVATION_TAKER=$(deploy/dev/example-package.sh)
export NOVATION_TAKER

say "testing at full volume"
mapfile -t files < <(grep -rlE 'TestVolume\.|= cover\(' Tests/*Tests --include '*Tests.swift')
suites=$(for file in "${files[@]}"; do
  target=${file#Tests/}
  sed -nE "s|.*struct (\w+Tests)\b.*|^${target%%/*}\\\\.(\\\\w+/)?\1/|p" "$file"
done | paste -sd '|')
run_tests .build --filter "$suites"

say "building the mutants"
wait "$building" || {
  cat .build/mutants.log
  refuse "the mutants do not build"
}
say "testing that every mutant dies"
run_tests .build/mutants
