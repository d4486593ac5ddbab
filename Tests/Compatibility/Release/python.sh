#!/usr/bin/env bash
# Usage: python.sh VERSION [ARGUMENT...]
# Runs a release's tests of the Python package on this checkout's package and executable.
# NOVATION_EXECUTABLE names another executable. Further arguments go to unittest.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

version=${1:-}
choose_release "$version"
(require_release) || exit 77
export NOVATION_EXECUTABLE=${NOVATION_EXECUTABLE:-$PWD/.build/bin/novation}
[ -x "$NOVATION_EXECUTABLE" ] || refuse "no $NOVATION_EXECUTABLE: run make build first"
[ -f .build/python/wheels/pins ] || deploy/dev/test-tools.sh

# The tests find the package, the manual and the wheels relative to themselves.
root=$(mktemp -d "${TMPDIR:-/tmp}/novation-python.XXXXXX")
trap 'rm -rf "$root"' EXIT
git archive "$release" Tests/EndToEnd | tar -x -m -C "$root"
ln -s "$PWD"/{Sources,docs,deploy,.build} "$root"
# The list of the API must match the package exactly, so the release's own would refuse every addition.
ln -s "$PWD/Tests/Architecture" "$root/Tests"
# Release 0.5.0 refused every likely typing error. Today only a strict trader does, so its tests of these guards get strict ones.
if [ "$version" = 0.5.0 ]; then
  cat >>"$root/Tests/EndToEnd/Python/test_guard_table.py" <<'END'
def setUpModule():
    always = property(lambda trader: True, lambda trader, value: None)
    for kind in (n.Trader, n.AsyncTrader):
        unittest.enterModuleContext(patch.object(kind, "strict", always, create=True))
END
  # Its ccxt class refused client IDs that are text, and a test lists two of them among its bad arguments.
  # It also gave no candle later than `limit` intervals after `since`, which one of ccxt's checks demands. That check
  # is now skipped, in place of the one that demands any candle at all.
  sed -i -e 's/("abc", "007", -1, /(-1, /' -e 's/"compareAmountToZero"/"compareTimestampToLimit"/' \
    "$root/Tests/EndToEnd/Python/test_ccxt.py"
  # A test compares each method's arguments with those of ccxt's base class. Only ccxt's venues have these two.
  cat >>"$root/Tests/EndToEnd/Python/test_ccxt.py" <<'END'
def setUpModule():
    for module in (ccxt, importlib.import_module("ccxt.async_support")):
        for name in ("fetch_settlement_history", "fetch_my_settlement_history"):
            unittest.enterModuleContext(patch.object(module.Exchange, name, getattr(module.bybit, name), create=True))
END
fi
# A release has no sample of an action that came later. This checkout's own test checks that it has a class.
echo 'ACTIONS_LEFT_OUT["amendToTotal"] = "it is newer than the release"' >>"$root/Tests/EndToEnd/Python/test_coverage.py"
PYTHONPATH=$PWD/Sources/SDK/Python python3 -B -m unittest discover --start-directory "$root/Tests/EndToEnd/Python" "${@:2}"
