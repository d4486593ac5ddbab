#!/usr/bin/env bash
# Usage: wheel.sh FOLDER
# Builds the Python package's wheel into FOLDER. It needs the network once, unless test-tools.sh has fetched the build backend.
source "$(dirname "${BASH_SOURCE[0]}")/dev/common.sh"

[ $# -eq 1 ] || refuse "usage: deploy/wheel.sh FOLDER"
command -v python3 >/dev/null || refuse "no python3, which builds the wheel: install the package python3"
folder=$(realpath "$1")
pin_source_date

backend=$PWD/.build/python/wheels/flit_core-$flit_version-py3-none-any.whl
if [ ! -e "$backend" ]; then
  python3 -c 'import ensurepip' 2>/dev/null ||
    refuse "Python has no pip to fetch the wheel's build backend: install the package python3-venv (Debian, Ubuntu) or python3-pip"
  run_pip download --no-deps --only-binary :all: --dest "${backend%/*}" "flit_core==$flit_version" ||
    refuse "pip could not download flit_core $flit_version, which builds the wheel"
fi

# Python imports the backend from its wheel.
name=$(cd Sources/SDK/Python &&
  PYTHONPATH=$backend python3 -B -c 'import sys; from flit_core import buildapi; print(buildapi.build_wheel(sys.argv[1]))' "$folder")
chmod 0644 "$folder/$name"
say "$1/$name: $(du -h "$folder/$name" | cut -f1)"
