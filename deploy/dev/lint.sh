#!/usr/bin/env bash
# Holds the sources against .swift-format and the C compiler's warnings and, where the tools are installed, the scripts
# against shellcheck and the Python against ruff and mypy.
# With --fix it rewrites the Swift sources instead.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

swift_paths=(Package.swift Sources Tests docs/examples/taker/Package.swift docs/examples/taker/Sources)
if [ "${1:-}" = --fix ]; then
  exec swift format format --in-place --parallel --recursive "${swift_paths[@]}"
fi

deploy/dev/reference.py --check
deploy/dev/answers/generate.py --check
swift format lint --strict --parallel --recursive "${swift_paths[@]}"
for source in Sources/*/C*/*.c; do
  clang -fsyntax-only -Wall -Wextra -Werror -I "${source%/*}/include" "$source"
done
scripts=(deploy/*.sh deploy/*/*.sh deploy/dev/clang deploy/debian/{postinst,prerm,postrm} Tests/*/*/*.sh .ci/run)
for script in "${scripts[@]}"; do bash -n "$script"; done
# It does not see what common.sh sets: names that come from there or are for there, calls by "$@",
# and that a failing `cd` ends a script.
if command -v shellcheck >/dev/null; then
  shellcheck --exclude=SC1091,SC2034,SC2120,SC2154,SC2164 --severity=warning "${scripts[@]}"
fi
# The excluded files are older than these checks.
mapfile -t python_files < <(git ls-files --cached --others --exclude-standard '*.py' \
  ':!deploy/dev/black76-cases.py' ':!deploy/dev/picture.py' ':!deploy/dev/pricing-tables.py' ':!docs/examples/verify.py')
if [ ${#python_files[@]} -gt 0 ] && command -v ruff >/dev/null; then
  ruff check --quiet "${python_files[@]}"
  ruff format --quiet --diff "${python_files[@]}"
fi
if [ ${#python_files[@]} -gt 0 ] && command -v mypy >/dev/null; then
  # The Ansible role imports from Ansible, which has no types and need not be installed. test-ansible.sh runs ansible-lint.
  mapfile -t role_files < <(printf '%s\n' "${python_files[@]}" | grep ^deploy/ansible/)
  mapfile -t other_files < <(printf '%s\n' "${python_files[@]}" | grep -v ^deploy/ansible/)
  # The vault's code imports packages that only its own Python has.
  deploy/dev/vault-tools.sh
  vault_packages=$(.build/vault-python/bin/python -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
  PYTHONPATH=$vault_packages mypy --strict --no-error-summary --cache-dir .build/mypy "${other_files[@]}"
  mypy --strict --no-error-summary --cache-dir .build/mypy --explicit-package-bases --ignore-missing-imports "${role_files[@]}"
fi
say "format and lint: clean"
