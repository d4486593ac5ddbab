#!/usr/bin/env bash
# The tests of the vault. Arguments that end in .py name files of this folder, by default all, and the others go to unittest:
#   Tests/EndToEnd/Vault/run.sh test_contract_payments.py -v -k freeze
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

if [ ! -f .build/vault-python/pins ]; then
  echo "skipped: run deploy/dev/vault-tools.sh first"
  exit 77
fi

folder=Tests/EndToEnd/Vault
modules=()
options=()
for argument in "$@"; do
  if [[ $argument != *.py ]]; then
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
