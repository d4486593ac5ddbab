#!/usr/bin/env bash
# Usage: run.sh [contract] [FILE.py...] [OPTION...]
# The tests of the vault, by default all. `contract` stands for the files that start no nodes: those of the contract, and of
# the local Ethereum. The options go to unittest: Tests/EndToEnd/Vault/run.sh test_contract_payments.py -v -k freeze
# VAULT_GAS=scheduled gives the local Ethereum the next fork's gas prices.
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
[ ${#modules[@]} -gt 0 ] || modules=(discover --start-directory "$folder")

export NOVATION_EXECUTABLE=${NOVATION_EXECUTABLE:-$PWD/.build/bin/novation}
export PYTHONPATH=$PWD/$folder:$PWD/Sources/SDK/Python:$PWD/Tests/Compatibility/Release
exec .build/vault-python/bin/python -B -m unittest "${modules[@]}" "${options[@]}"
