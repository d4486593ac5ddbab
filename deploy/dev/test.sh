#!/usr/bin/env bash
# Builds the executable and the tests, and runs the quick suite. Arguments go to run-tests.py:
#   deploy/dev/test.sh --filter ConsensusTests
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

deploy/build.sh --with-tests
scripts=()
if [ $# -eq 0 ]; then
  scripts=(--script Tests/System/test-package.sh)
  for folder in Soak Runner Bench; do scripts+=(--script "python3 -B -m unittest discover --start-directory Tests/$folder"); done
fi
say "testing"
run_tests .build "${scripts[@]}" "$@"
