#!/usr/bin/env bash
# Runs every suite once, those that use `TestVolume` or `cover` at their full volume, and then the mutants.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

prepare_tests
setsid deploy/dev/mutants.sh --build &
building=$!
trap 'kill -- "-$building" 2>/dev/null || true' EXIT

NOVATION_TAKER=$(deploy/dev/example-package.sh)
export NOVATION_TAKER

say "testing at full volume"
mapfile -t files < <(grep -rlE 'TestVolume\.|\bcover\(' Tests --include '*Tests.swift')
suites=$(for file in "${files[@]}"; do
  # The target is the first folder whose name ends in Tests.
  target=$(grep -oE '\w+Tests/' <<<"$file" | sed -n '1s|/||p')
  sed -nE "s|.*struct (\w+Tests)\b.*|^$target\\\\.(\\\\w+/)?\1/|p" "$file"
done | paste -sd '|')
run_tests .build "${script_tests[@]}" --full "$suites"
deploy/dev/mutants.sh
