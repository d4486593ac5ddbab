#!/usr/bin/env bash
# Builds the files of a release from .build/novation and checks them without root: the sums, the tarball, the wheel in a fresh
# environment, and the Debian package's licence notices, manual and lintian.
# Exit code 77 means skipped. With an argument it checks only that package file instead.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

if ! command -v lintian >/dev/null; then
  say "${bold}skipped:${plain} no lintian: apt-get install lintian"
  exit 77
fi
if [ $# -eq 0 ] && [ ! -f .build/python/wheels/pins ]; then
  say "${bold}skipped:${plain} run deploy/dev/test-tools.sh first"
  exit 77
fi
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
package=${1:-}
if [ -z "$package" ]; then
  released=$(.build/novation --version)
  # A version of its own keeps this quickly compressed file apart from the real package.
  version=$released+test
  pin_source_date
  dist=$scratch/dist
  mkdir "$dist"
  touch "$dist"/novation{_0.0.1_all.deb,-0.0.1-linux-none.tar.gz,-0.0.1-py3-none-any.whl}
  VERSION=$version DPKG_DEB_COMPRESSOR_LEVEL=0 deploy/dist.sh "$dist"
  package=$dist/novation_${version}_$(dpkg --print-architecture).deb
  rm ".build/${package##*/}"
fi
dpkg-deb --extract "$package" "$scratch/root"

# MARK: the other files of a release

check_sums() {
  local expected
  expected=$(printf '%s\n' "${package##*/}" "$name.tar.gz" "${wheel##*/}" | LC_ALL=C sort)
  [ "$(cd "$dist" && printf '%s\n' novation* | LC_ALL=C sort)" = "$expected" ] || refuse "make dist left these: $(ls "$dist")"
  [ "$(cd "$dist" && LC_ALL=C sha256sum --check --strict SHA256SUMS | sed 's/: OK$//')" = "$expected" ] ||
    refuse "SHA256SUMS does not cover the release's files"
}

check_tarball() {
  local unpacked=$scratch/tarball/$name part licence
  mkdir "$scratch/tarball"
  tar -xzf "$dist/$name.tar.gz" -C "$scratch/tarball"
  [ "$(ls -A "$scratch/tarball")" = "$name" ] || refuse "the tarball does not unpack into the one folder $name"
  [ "$(tar --list --verbose --full-time --utc -f "$dist/$name.tar.gz" | awk '{ print $2, $4, $5 }' | sort -u)" = \
    "0/0 $(date -u -d "@$SOURCE_DATE_EPOCH" '+%F %T')" ] || refuse "the tarball depends on who packed it, or when"
  [ -x "$unpacked/install.sh" ] || refuse "the tarball has no install.sh"
  [ "$("$unpacked/bin/novation" --version)" = "$released" ] || refuse "the tarball's executable does not run in place"
  diff <(find "$unpacked"/*/ -type f | LC_ALL=C sort) <(sed "s|^|$unpacked/|" "$unpacked/lib/novation/files") ||
    refuse "the tarball's list of files is wrong"
  for part in bin lib/systemd lib/sysusers.d share/doc/novation/{THIRD-PARTY-NOTICES,docs,deploy}; do
    diff -r "$scratch/root/usr/$part" "$unpacked/$part" || refuse "the tarball and the package differ in $part"
  done
  for licence in LICENSE common-licenses/{GPL-3,LGPL-2.1}; do
    [ -s "$unpacked/share/doc/novation/$licence" ] || refuse "the tarball lacks $licence"
  done
}

# The wheel's dependencies come from the folder that test-tools.sh fills, so this needs no network.
check_wheel() {
  local environment=$scratch/environment found
  python3 -m venv --without-pip "$environment"
  run_pip --python "$environment/bin/python" install --no-compile --no-index --find-links .build/python/wheels "$wheel"
  found=$("$environment/bin/python" -I -B -c 'import novation; print(novation.__path__[0])')
  [[ $found == "$environment"/* ]] || refuse "Python imported novation from $found instead of the wheel"
  diff -r --exclude __pycache__ Sources/SDK/Python/novation "$found" || refuse "the wheel differs from the sources"
}

if [ $# -eq 0 ]; then
  name=novation-$version-linux-$(uname -m)
  wheel=$dist/novation-$released-py3-none-any.whl
  check_sums
  check_tarball
  check_wheel
  say "the sums hold, the tarball has the package's files, and the wheel installs"
fi

# MARK: the Debian package

documents=$scratch/root/usr/share/doc/novation
notices=$documents/THIRD-PARTY-NOTICES
[ -e "$notices" ] || refuse "the package has no THIRD-PARTY-NOTICES"

# notices.sh works from the link; this list is independent of it: the manifest's packages and the known system libraries.
# Only the tests link Yams.
mapfile -t components < <(sed -nE 's|^ *\("[^/"]+/([^"]+)", "[0-9].*|\1|p' Package.swift | grep -vx Yams)
[ ${#components[@]} -gt 0 ] || refuse "found no packages in Package.swift"
for component in "${components[@]}" swift-atomics swift-collections 'Swift runtime' libsodium lmdb zlib libzstd glibc gcc; do
  grep -q "^  $component" "$documents/copyright" || refuse "copyright does not list $component"
  grep -q "^$component" "$notices" || refuse "THIRD-PARTY-NOTICES has no section for $component"
done
# A phrase from each kind of text: toolchain, its headers, NOTICE files, vendored llhttp and toml++, and system libraries.
for phrase in 'Runtime Library Exception to the Apache' 'Apple Computer' 'The SwiftNIO Project' 'Fedor Indutny' \
  'Mark Gillard' 'Bjoern Hoehrmann' 'Frank Denis' 'OpenLDAP Public License' 'Mark Adler' 'GNU Lesser General Public' \
  'GCC RUNTIME LIBRARY EXCEPTION' 'code from boringssl'; do
  grep -qF "$phrase" "$notices" || refuse "THIRD-PARTY-NOTICES lacks \"$phrase\""
done
if grep -qF "$PWD/" "$notices"; then refuse "THIRD-PARTY-NOTICES contains a path of the build machine"; fi

for page in README.md docs/quick-start.md docs/spec/market/clearing/margin.md docs/spec/market/transaction-vectors.json \
  docs/openapi.yaml docs/examples/verify.py; do
  cmp -s "$page" "$documents/$page" || refuse "the package lacks $page"
done
diff -r --exclude '.*' --exclude __pycache__ deploy/ansible "$documents/deploy/ansible" ||
  refuse "the package's Ansible files differ from the checkout's"
while read -r page; do
  while read -r target; do
    [ -e "${page%/*}/$target" ] || refuse "${page#"$documents/"} links to $target, which is not in the package"
  done < <(grep -oP '\]\(\K[^):#]+(?=[)#])' "$page")
done < <(find "$documents" -name '*.md')
while read -r page; do
  [ -e "$scratch/root$page" ] || refuse "a unit names $page as its documentation, which is not in the package"
done < <(grep -ohP 'file://\K\S+' "$scratch"/root/usr/lib/systemd/system/*)

say "running lintian"
lintian --allow-root --display-info --pedantic --fail-on error,warning,info,pedantic "$package" ||
  refuse "lintian objects: fix the package, or justify an override in deploy/debian/lintian-overrides"
say "the package has its notices and its manual, and is lintian clean"
