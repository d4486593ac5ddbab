#!/usr/bin/env bash
# Runs the latest release's tests of the Python package, unchanged, on this checkout's package and executable.
# NOVATION_EXECUTABLE names another executable. Arguments go to unittest.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

choose_release "${releases[-1]}"
(require_release) || exit 77
export NOVATION_EXECUTABLE=${NOVATION_EXECUTABLE:-$PWD/.build/bin/novation}
[ -x "$NOVATION_EXECUTABLE" ] || refuse "no $NOVATION_EXECUTABLE: run make build first"
[ -f .build/python/wheels/pins ] || deploy/dev/test-tools.sh

# The tests find the package, the manual and the wheels relative to themselves.
root=$(mktemp -d "${TMPDIR:-/tmp}/novation-python.XXXXXX")
trap 'rm -rf "$root"' EXIT
git archive "$release" Tests/EndToEnd/Python Tests/EndToEnd/outcomes.json | tar -x -m -C "$root"
ln -s "$PWD"/{Sources,docs,deploy,.build} "$root"
# The list of the API must match the package exactly, so the release's own would refuse every addition.
ln -s "$PWD/Tests/Architecture" "$root/Tests"
PYTHONPATH=$PWD/Sources/SDK/Python python3 -B -m unittest discover --start-directory "$root/Tests/EndToEnd/Python" "$@"
