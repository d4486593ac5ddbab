#!/usr/bin/env bash
# Usage: compile.sh release|quick|checked|debug|fuzz [OPTION...]
# Runs `swift build` for one of the builds in docs/contributing.md: the release in .build, and the others in .build/builds.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# The compiler need not check and hash its own output.
brief=()
for option in -disable-llvm-verify -disable-incremental-llvm-codegen; do brief+=(-Xswiftc -Xfrontend -Xswiftc "$option"); done
# Otherwise shared functions are generated once for each file.
brief+=(-Xswiftc -Xfrontend -Xswiftc -enable-single-module-llvm-emission)
# Otherwise a second process reads each unoptimised module again.
brief+=(-Xswiftc -no-emit-module-separately-wmo)
# Much of the time without optimisation goes into two passes that only remove loads and stack slots. The release keeps them.
briefer=("${brief[@]}" -Xswiftc -Xllvm -Xswiftc '-sil-disable-pass=mandatory-redundant-load-elimination,predictable-deadalloc-elim')

export NOVATION_BUILD=${1:-}
folder=$PWD/.build/builds/$NOVATION_BUILD
case $NOVATION_BUILD in
release) options=(-c release "${brief[@]}") folder=.build ;;
# The release configuration compiles a module in one process, which takes less time than file by file.
# Package.swift says which modules each of these builds optimises all the same.
quick | checked) options=(-c release -Xswiftc -Onone -Xcxx -O0 "${briefer[@]}") ;;
fuzz) options=(-c debug) ;;
debug)
  # One area has fewer dependencies, so it must not rewrite our Package.resolved.
  options=(-c debug --package-path "$folder/novation")
  mkdir -p "$folder/novation"
  for name in Package.swift Sources Tests; do [ -L "$folder/novation/$name" ] || ln -sr "$name" "$folder/novation"; done
  ;;
*) refuse "usage: deploy/dev/compile.sh release|quick|checked|debug|fuzz [OPTION...]" ;;
esac

deploy/dev/dependencies.sh
toolchain=$(swift_toolchain)
export NOVATION_CLANG=$toolchain/bin/clang NOVATION_HEADERS=$PWD/.build/headers CC=${CC:-$PWD/deploy/dev/clang}
mkdir -p "$NOVATION_HEADERS"
# The compilers allocate gigabytes, and spend less time on it with huge pages and larger thread caches.
export GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=2000}
# SwiftPM compiles every fetched manifest again when a variable changes.
unset AREA ARGS CHECKED FILTER FULL MAKEFLAGS MAKELEVEL MAKEOVERRIDES MAKE_TERMERR MAKE_TERMOUT MFLAGS OLDPWD
# The scripts rely on the output paths of this build system.
exec env -u SHLVL swift build --build-system native --scratch-path "$folder" -debug-info-format none \
  "${options[@]}" "${@:2}" | deploy/dev/build-output.sh
