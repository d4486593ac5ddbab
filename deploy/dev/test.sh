#!/usr/bin/env bash
# Builds the executable and the tests, gets their tools, and runs the quick suite. Arguments go to run-tests.py:
#   deploy/dev/test.sh --filter ConsensusTests
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

prepare_tests
[ $# -eq 0 ] || script_tests=()
say "testing"
run_tests .build "${script_tests[@]}" "$@"
