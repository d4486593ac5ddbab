#!/usr/bin/env bash
# Usage: run.sh [contract] [FILE.py...] [OPTION...]
# The tests of the vault, by default all. `contract` stands for the files that start no nodes: those of the contract, and of
# the local Ethereum. The options go to unittest: Tests/EndToEnd/Vault/run.sh test_contract_payments.py -v -k freeze
# VAULT_GAS=scheduled gives the local Ethereum the next fork's gas prices. A run of all tests uses both lists.
# With NOVATION_TEST_FULL=1, the hashes and the signatures are each checked on 10,000 inputs.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

if [ ! -f .build/vault-python/pins ]; then
  echo "skipped: run deploy/dev/vault-tools.sh first"
  exit 77
fi

folder=Tests/EndToEnd/Vault
modules=()
options=()
for argument in "$@"; do
  if [ "$argument" = contract ] && [ ${#options[@]} -eq 0 ]; then
    for file in "$folder"/test_{adapter,contract}*.py; do modules+=("$(basename "$file" .py)"); done
  elif [[ $argument != *.py ]]; then
    options+=("$argument")
  else
    [ -f "$folder/${argument##*/}" ] || refuse "$folder has no file ${argument##*/}"
    modules+=("$(basename "$argument" .py)")
  fi
done

export NOVATION_EXECUTABLE=${NOVATION_EXECUTABLE:-$PWD/.build/bin/novation}
export PYTHONPATH=$PWD/$folder:$PWD/Sources/SDK/Python:$PWD/Tests/Compatibility/Release
unittest=(.build/vault-python/bin/python -B -m unittest)
[ ${#modules[@]} -eq 0 ] || exec "${unittest[@]}" "${modules[@]}" "${options[@]}"

VAULT_GAS=today "${unittest[@]}" discover --start-directory "$folder" "${options[@]}"
# These send all kinds of transactions that the programs have. test_contract_gas.py has run both lists itself.
for file in "$folder"/test_{package_*,faults_theft,frozen,network_manual}.py; do modules+=("$(basename "$file" .py)"); done
VAULT_GAS=scheduled exec "${unittest[@]}" "${modules[@]}" "${options[@]}"
