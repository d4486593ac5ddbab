#!/usr/bin/env bash
# Builds the executable, stripped and fully static, and points .build/bin/novation at the best one that is up to date.
#
#   build.sh          optimised, at .build/novation
#   build.sh quick    mostly unoptimised, at .build/quick/novation, in a third of the time
#   build.sh any      quick, unless the optimised executable is up to date
#   build.sh install  optimised, unless it is up to date; under sudo, as the user who has the toolchain and owns .build
#
# With --lab after release, quick or any, it also builds novation-lab in the same way, and puts it beside the executable.
source "$(dirname "${BASH_SOURCE[0]}")/dev/common.sh"

sources=$(find Package.swift Sources deploy/dev/{compile.sh,clang} -path Sources/SDK/Python -prune -o -type f -print0 |
  LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
# The sources are read before a build, and the fetched packages' revisions after it, because it may choose them.
inputs() { echo "$sources" && { grep -s '"revision"' Package.resolved || true; }; }
is_up_to_date() { [ -x .build/novation ] && [ "$(cat .build/novation.inputs 2>/dev/null)" = "$(inputs)" ]; }

products=(novation)
[ "${2:-}" != --lab ] || products+=(novation-lab)

# build BUILD BUILT DESTINATION
build() {
  say "building ${2##*/} ($1 build)"
  deploy/dev/compile.sh "$1" --product "${2##*/}"
  if LC_ALL=C readelf -d "$2" | grep 'Dynamic section' >/dev/null; then
    refuse "$2 has a dynamic section, so it is not static: check -static-executable in Package.swift"
  fi
  mkdir -p "${3%/*}"
  strip --remove-section=.comment -o "$3.stripped" "$2"
  mv "$3.stripped" "$3"
  say "$3: $(du -h "$3" | cut -f1), static"
}
release() {
  for product in "${products[@]}"; do build release ".build/release/$product" ".build/$product"; done
  inputs >.build/novation.inputs
}
# With the test targets of `make test`, so that SwiftPM plans both builds once.
quick() {
  for product in "${products[@]}"; do
    NOVATION_TESTS=$(quick_targets) build quick ".build/builds/quick/release/$product" ".build/quick/$product"
  done
}

case ${1:-release} in
release) release ;;
quick) quick ;;
any) if ! is_up_to_date; then quick; elif [ "${2:-}" = --lab ]; then release; fi ;;
install)
  if is_up_to_date; then exit 0; fi
  if [ "$(id -u)" -eq 0 ] && [ "${SUDO_USER:-root}" != root ]; then exec sudo -u "$SUDO_USER" -i "$PWD/deploy/build.sh"; fi
  release
  ;;
*) refuse "usage: deploy/build.sh [release|quick|any|install] [--lab]" ;;
esac

mkdir -p .build/bin
if is_up_to_date; then ln -sf ../novation .build/bin/novation; else ln -sf ../quick/novation .build/bin/novation; fi
