#!/usr/bin/env bash
# Long hunts that the test suite has no time for. Each part can be run by itself, again and again:
#   deploy/dev/campaign.sh simulate [HOURS] [ARG...]   simulated networks until HOURS cluster-hours are done (default 2000), then
#                                                  all Twins scenarios of three views; both go on where they stopped
#   deploy/dev/campaign.sh succession [SEEDS]          committees that change hundreds of times an hour (default 2000 seeds)
#   deploy/dev/campaign.sh combined [SEEDS] [FIRST]    all systems together, held to their promises (default 5000 seeds)
#   deploy/dev/campaign.sh interchain [SEEDS] [FIRST]  swaps, linked networks and shards under faults (default 10000 seeds)
#   deploy/dev/campaign.sh books [SEEDS] [FIRST]       private books against their model (default 2000 seeds)
#   deploy/dev/campaign.sh mutants [SEEDS] [FIRST]     kills every mutant with fresh seeds, at most SEEDS each (default 300)
#   deploy/dev/campaign.sh crash [FACTOR]              disk images of crashes: FACTOR x 1,600 images, and rot (default 13)
#   deploy/dev/campaign.sh fuzz [SECONDS] [TARGET...]  libFuzzer with AddressSanitizer, SECONDS of processor time each (default 600)
#   deploy/dev/campaign.sh texts [SECONDS] [TARGET...] the same for only JSON, TOML, CSV, requests and replies
#   deploy/dev/campaign.sh budget [SECONDS] [TARGET...]  the same until SECONDS are spent in all (default 10800), most of them
#                                                  where coverage still grows; goes on where it stopped
# What the fuzzer learns is kept in .build/fuzz/corpus, so that the next run goes on from there; what breaks a target
# lies in .build/fuzz as crash-TARGET-..., and progress.json there has the totals of each target.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

require_lab() { [ -x .build/novation-lab ] || refuse "no .build/novation-lab: run make lab first"; }

simulate() {
  local hours="${1:-2000}" share family part
  [ $# -eq 0 ] || shift
  require_lab
  # Percent of the hours; those of the last nine cost four times as much.
  for share in swarm:46 strained:45 storm:1 tuned:1 crisis:1 resharing:1 rekey:1 upgrade:1 state-sync:1 sealed:1 elections:1; do
    family="${share%:*}"
    part="$(awk -v hours="$hours" -v percent="${share#*:}" 'BEGIN { print hours * percent / 100 }')"
    say "simulated networks, $family, up to $part cluster-hours"
    nice -n 10 .build/novation-lab simulate "--$family" --campaign ".build/$family.jsonl" --hours "$part" "$@"
  done
  say "Twins, three views"
  nice -n 10 .build/novation-lab simulate --campaign .build/twins.jsonl --twins 3
}

succession() {
  require_lab
  say "committees that change, ${1:-2000} seeds"
  nice -n 10 .build/novation-lab simulate --succession --campaign .build/succession.jsonl --seeds "${1:-2000}"
}

combined() {
  require_lab
  say "all systems together, ${1:-5000} seeds from ${2:-1} on"
  nice -n 10 .build/novation-lab simulate --combined --seeds "${1:-5000}" --seed "${2:-1}"
}

interchain() {
  require_lab
  say "swaps, links and shards, ${1:-10000} seeds from ${2:-1} on"
  nice -n 10 .build/novation-lab simulate --interchain --seeds "${1:-10000}" --seed "${2:-1}"
}

books() {
  require_lab
  say "private books, ${1:-2000} seeds from ${2:-1} on"
  nice -n 10 .build/novation-lab simulate --private --seeds "${1:-2000}" --seed "${2:-1}"
}

mutants() {
  say "mutants, up to ${1:-300} seeds each from ${2:-1} on"
  NOVATION_TESTS=$(checked_targets) deploy/dev/compile.sh checked --product novationPackageTests
  NOVATION_CAMPAIGN="${1:-300}" NOVATION_SEED="${2:-1}" .build/builds/checked/release/novationPackageTests.xctest \
    --testing-library swift-testing --filter '^MutantTests\.'
}

crash() {
  say "crash images, ${1:-13} times the suite's"
  NOVATION_CAMPAIGN="${1:-13}" deploy/dev/test.sh checked --filter CrashImageTests
}

fuzzer=.build/builds/fuzz/debug/Fuzz

build_fuzzer() {
  say "building the fuzz targets"
  deploy/dev/compile.sh fuzz --product Fuzz
}

run_fuzzer() { nice -n 10 deploy/dev/fuzz.py "$1" "$2" "$fuzzer" .build/fuzz "${@:3}"; }

fuzz() {
  build_fuzzer
  run_fuzzer --each "${1:-600}" "${@:2}"
}

texts() {
  local targets=("${@:2}")
  build_fuzzer
  [ $# -gt 1 ] || mapfile -t targets < <(ASAN_OPTIONS=detect_leaks=0 "$fuzzer" list texts)
  run_fuzzer --each "${1:-600}" "${targets[@]}"
}

budget() {
  build_fuzzer
  run_fuzzer --budget "${1:-10800}" "${@:2}"
}

case "${1:-}" in
simulate | succession | combined | interchain | books | mutants | crash | fuzz | texts | budget) "$@" ;;
"")
  simulate
  succession
  combined
  interchain
  books
  mutants
  crash
  fuzz
  ;;
*) refuse "usage: deploy/dev/campaign.sh [simulate [HOURS] | succession [SEEDS] | combined [SEEDS] [FIRST] | interchain [SEEDS] [FIRST] | books [SEEDS] [FIRST] | mutants [SEEDS] [FIRST] | crash [FACTOR] | fuzz [SECONDS] [TARGET...] | texts [SECONDS] [TARGET...] | budget [SECONDS] [TARGET...]]" ;;
esac
