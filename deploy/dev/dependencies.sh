#!/usr/bin/env bash
# Finds out what the build needs and this host lacks, by asking the toolchain's compiler. Where apt-get exists, it installs that.
# Elsewhere it names the missing packages and fails. Where nothing is lacking it asks for neither root nor network.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

command -v swift >/dev/null ||
  refuse "no Swift toolchain: install Swift 6.2 or newer from https://www.swift.org/install/linux and put it in PATH"
clang=$(swift_toolchain)/bin/clang

# Each row has something that the build needs, its package on Debian and Ubuntu, and its package on Fedora and RHEL.
# A dash stands for no package. VERSION is that of the GCC whose libraries the compiler uses.
needs=(
  'stdio.h      libc6-dev              glibc-devel'
  'libc.a       libc6-dev              glibc-static'
  'libgcc.a     libgcc-VERSION-dev     gcc'
  'cstddef      libstdc++-VERSION-dev  libstdc++-devel'
  'libstdc++.a  libstdc++-VERSION-dev  libstdc++-static'
  'sodium.h     libsodium-dev          libsodium-devel'
  'libsodium.a  libsodium-dev          libsodium-static'
  'lmdb.h       liblmdb-dev            lmdb-devel'
  'liblmdb.a    liblmdb-dev            -'
  'zlib.h       zlib1g-dev             zlib-devel'
  'libz.a       zlib1g-dev             zlib-static'
  'zstd.h       libzstd-dev            libzstd-devel'
  'libzstd.a    libzstd-dev            libzstd-static'
  'linker       binutils-gold          binutils-gold'
  'readelf      binutils               binutils'
  'strip        binutils               binutils'
  'flock        util-linux             util-linux'
  'git          git                    git'
)

# MARK: asking the compiler

# Prints those of the given headers that the compiler does not find.
absent_headers() {
  local header
  for header; do printf '#if !__has_include(<%s>)\n%s\n#endif\n' "$header" "$header"; done | "$clang" -E -P -x c++ -
}

# can_link [OPTION...] links an empty object with only the libraries that the options name.
can_link() { "$clang" -static -nostdlib -r -x c /dev/null -o /dev/null "$@" 2>/dev/null; }

# Prints those of the given archives that the linker does not find, and the word "linker" if there is none.
absent_archives() {
  local archive options=()
  if can_link "${@/#/-l:}"; then return; fi
  if ! can_link; then
    echo linker
    # The toolchain's own linker can still say which archives there are.
    options=(-fuse-ld=lld)
  fi
  for archive; do can_link "${options[@]}" "-l:$archive" || echo "$archive"; done
}

# Prints the first word of each row of `needs` that this host lacks.
absent() {
  local row need headers=() archives=()
  for row in "${needs[@]}"; do
    need=${row%% *}
    case $need in
    *.h | cstddef) headers+=("$need") ;;
    *.a) archives+=("$need") ;;
    linker) ;;
    *) command -v "$need" >/dev/null || echo "$need" ;;
    esac
  done
  absent_headers "${headers[@]}"
  absent_archives "${archives[@]}"
}

# MARK: naming packages

# packages debian|fedora prints the packages that provide what is in `missing`.
packages() {
  local row need debian fedora gcc_folder
  gcc_folder=$(dirname "$("$clang" -print-file-name=crtbegin.o)")
  for row in "${needs[@]}"; do
    read -r need debian fedora <<<"$row"
    [[ " $missing " == *" $need "* ]] || continue
    # Without any GCC there is no version to match, and g++ brings the distribution's own.
    if [[ $debian == *VERSION* && $gcc_folder == . ]]; then debian=g++; fi
    debian=${debian/VERSION/${gcc_folder##*/}}
    # Debian's git only recommends the certificates that it needs to fetch the Swift packages.
    if [ "$need" = git ]; then debian+=$'\nca-certificates'; fi
    [ "${!1}" = - ] || echo "${!1}"
  done | LC_ALL=C sort -u | xargs
}

advise_fedora() {
  local names
  names=$(packages fedora)
  if [ -n "$names" ]; then
    echo "  sudo dnf install $names"
    echo "RHEL and its rebuilds have some of these only in the CRB and EPEL repositories."
  fi
  if [[ $names == *zlib-* ]]; then echo "Since Fedora 40, zlib's packages are zlib-ng-compat-devel and zlib-ng-compat-static."; fi
  if [[ " $missing " == *" liblmdb.a "* ]]; then echo "lmdb-devel has only the shared library, and no package has liblmdb.a."; fi
}

# Says what to install, and fails.
give_up() {
  {
    echo "The build needs these, and does not find them: $missing"
    if command -v apt-get >/dev/null; then
      echo "  sudo apt-get install $(packages debian)"
    elif command -v dnf >/dev/null || command -v yum >/dev/null; then
      advise_fedora
    else
      echo "Install this distribution's packages that hold them. On Debian and Ubuntu those are: $(packages debian)"
    fi
    if [[ "$missing " == *".a "* ]] && ! command -v apt-get >/dev/null; then
      echo "Where no package has a static library (.a), build it from its source and name its folder in LIBRARY_PATH."
      echo "Or build in a Debian or Ubuntu container, such as the official Swift image: the executable runs on any Linux."
    fi
  } >&2
  refuse "$1"
}

# MARK: installing

missing=$(absent | xargs)
[ -n "$missing" ] || exit 0
command -v apt-get >/dev/null || give_up "install what is missing, and try again"
as_root=()
if [ "$(id -u)" -ne 0 ]; then
  command -v sudo >/dev/null || give_up "needs root once"
  as_root=(sudo)
fi

read -ra wanted <<<"$(packages debian)"
say "installing ${wanted[*]}"
# One unreachable repository fails the update, although the others may have all that is wanted.
"${as_root[@]}" apt-get update -qq || true
"${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${wanted[@]}" ||
  give_up "apt-get could not install them"
missing=$(absent | xargs)
[ -z "$missing" ] || give_up "apt-get succeeded, but the compiler $clang still does not find them"
