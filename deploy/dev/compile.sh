#!/usr/bin/env bash
# Runs `swift build` with the options of `make build` and `make test`, so that builds share their object files:
#   deploy/dev/compile.sh -c release --product novation
# Plain `swift build` works too, but takes longer and optimises every dependency.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# The driver looks for macros and libraries beside the compiler, so the two wrappers stand in a copy of the toolchain's layout.
export NOVATION_TOOLCHAIN=$PWD/.build/toolchain
mkdir -p "$NOVATION_TOOLCHAIN/bin"
real=$(swiftc -print-target-info | sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1|p')
[ -x "$real/bin/swift-frontend" ] || refuse "cannot find the Swift toolchain: swiftc -print-target-info names no usable folder"
link() { [ "$(readlink "$2")" = "$1" ] || ln -sfn "$1" "$2"; }
link "$real" "$NOVATION_TOOLCHAIN/real"
link real/lib "$NOVATION_TOOLCHAIN/lib"
link ../../../deploy/dev/compilers/swift-frontend "$NOVATION_TOOLCHAIN/bin/swift-frontend"

export CC=${CC:-$PWD/deploy/dev/compilers/clang}
# The compilers allocate gigabytes, and spend less time on it with huge pages and larger thread caches.
export GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=2000}
# Our own modules keep their line tables; see Package.swift.
exec swift build -debug-info-format none \
  -Xswiftc -driver-use-frontend-path -Xswiftc "$NOVATION_TOOLCHAIN/bin/swift-frontend" "$@"
