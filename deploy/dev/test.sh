#!/usr/bin/env bash
# Usage: test.sh quick|checked|both|release|full [OPTION...]
#        test.sh area AREA [OPTION...]
# Builds and runs one tier of docs/spec/development/testing.md. The options go to run-tests.py:
#   deploy/dev/test.sh quick --filter ConsensusTests
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

python_package=(--network-script Tests/EndToEnd/Python/run.sh)
previous_manual=(--network-script Tests/Compatibility/Manual/run.sh)
previous_swift_example=(--script "Tests/Compatibility/Manual/run.sh --swift")
debian_package=(--script Tests/EndToEnd/System/test-package.sh)
margin_search=(--script "python3 -B Tests/Checked/Margin/test_search_margin.py")
scripts=()
for tested in EndToEnd/Soak Scripts/Ansible Scripts/Answers Scripts/Runner Scripts/Bench Scripts/Builds Scripts/Margin Scripts/Reference; do
  scripts+=(--script "python3 -B -m unittest discover --start-directory Tests/$tested")
done

# A file's name decides the tier of the vault's tests. Those of the contract and the adapter start no nodes, and are one job.
# Every other file is a job of its own, so that they run side by side.
vault=Tests/EndToEnd/Vault
vault_networks=()
vault_faults=()
for tested in "$vault"/test_*.py; do
  case ${tested##*/} in
  test_adapter* | test_contract*) ;;
  test_faults* | test_random*) vault_faults+=(--network-script "$vault/run.sh ${tested##*/}") ;;
  *) vault_networks+=(--network-script "$vault/run.sh ${tested##*/}") ;;
  esac
done
# Between them, these send every kind of transaction that the programs have. So they also run under the next gas prices.
for tested in test_faults_{successions,theft}.py test_frozen.py test_network_manual.py test_package_traders.py; do
  vault_faults+=(--network-script "env VAULT_GAS=scheduled $vault/run.sh $tested")
done
quick_vault=(--script "$vault/run.sh contract" "${vault_networks[@]}")
whole_vault=(--script "env NOVATION_TEST_FULL=1 $vault/run.sh contract" "${vault_networks[@]}" "${vault_faults[@]}")

# compile BUILD TARGETS
compile() {
  say "building the tests ($1 build)"
  NOVATION_TESTS=$2 deploy/dev/compile.sh "$1" --product novationPackageTests
  # LongStorageTests and the margin search start these programs.
  for product in CrashProbe MarginProbe; do
    [[ $1 != checked ]] || NOVATION_TESTS=$2 deploy/dev/compile.sh checked --product "$product"
  done
  program=.build/builds/$1/release/novationPackageTests.xctest
  [[ $1 != debug ]] || program=.build/builds/debug/debug/novationPackageTests.xctest
}

# With NOVATION_STRICT_SKIPS set, an unexpected skip is a failure.
run() {
  say "testing"
  NOVATION_TEST_PROGRAM=$program deploy/dev/run-tests.py "$program" --expected-skips Tests/expected-skips.txt \
    ${NOVATION_STRICT_SKIPS:+--strict} "$@"
}

area() {
  local areas=(Tests/Unit/*) wanted=${1:-} chosen='' name
  areas=("${areas[@]##*/}")
  for name in "${areas[@]}"; do [ "${name,,}" != "${wanted,,}" ] || chosen=$name; done
  [ -n "$chosen" ] || refuse "usage: make check AREA=NAME, where NAME is one of ${areas[*]}"
  compile debug "$(test_targets "Tests/Unit/$chosen")"
  run "${@:2}"
}

# An unoptimised network needs half a processor even when it is idle, so fewer suites run at once.
quick() {
  deploy/dev/test-tools.sh
  deploy/build.sh quick --lab
  compile quick "$(quick_targets)"
  NOVATION_EXECUTABLE=$PWD/.build/quick/novation run --suites "$(nproc)" \
    "${python_package[@]}" "${quick_vault[@]}" "${scripts[@]}" "$@"
}

checked() {
  compile checked "$(checked_targets)"
  run --full '^MutantTests\.' "${margin_search[@]}" "$@"
}

# The quick and the checked tier on the checked build. That compiles the cores once, and the quick tier gains from their speed.
both() {
  local targets product
  targets="$(quick_targets) $(checked_targets)"
  compile checked "$targets"
  # The tests know an executable that is no release by the name of its folder.
  mkdir -p .build/builds/checked/quick
  for product in novation novation-lab; do
    NOVATION_TESTS=$targets deploy/dev/compile.sh checked --product "$product"
    strip -o ".build/builds/checked/quick/$product" ".build/builds/checked/release/$product"
  done
  deploy/dev/test-tools.sh
  NOVATION_EXECUTABLE=$PWD/.build/builds/checked/quick/novation run --suites "$(nproc)" --full '^MutantTests\.' \
    "${python_package[@]}" "${quick_vault[@]}" "${scripts[@]}" "${margin_search[@]}" "$@"
}

# The tests themselves need no optimisation, so they are compiled in the quick build.
release() {
  deploy/dev/test-tools.sh --release
  deploy/build.sh release --lab
  compile quick "NetworkTests $(release_targets)"
  NOVATION_EXECUTABLE=$PWD/.build/novation run "${python_package[@]}" "${previous_manual[@]}" \
    "${whole_vault[@]}" "${debian_package[@]}" "$@"
}

full() {
  deploy/dev/test-tools.sh --release
  deploy/build.sh release --lab
  compile checked "$(test_targets Tests)"
  if [ $# -eq 0 ]; then
    NOVATION_TAKER=$(deploy/dev/example-package.sh)
    export NOVATION_TAKER
  fi
  NOVATION_EXECUTABLE=$PWD/.build/novation run --full . "${python_package[@]}" "${previous_manual[@]}" \
    "${previous_swift_example[@]}" "${whole_vault[@]}" "${debian_package[@]}" "${scripts[@]}" "${margin_search[@]}" "$@"
}

case ${1:-} in
area | quick | checked | both | release | full) "$@" ;;
*) refuse "usage: deploy/dev/test.sh quick|checked|both|release|full|area AREA [OPTION...]" ;;
esac
