#!/usr/bin/env bash
# Builds the Debian package from .build/novation and checks it without installing it: the licence notices, the manual, and lintian.
# Exit code 77 means skipped. With an argument it checks that package file instead.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"

if ! command -v lintian >/dev/null; then
  say "${bold}skipped:${plain} no lintian: apt-get install lintian"
  exit 77
fi
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
package=${1:-}
if [ -z "$package" ]; then
  # A version of its own keeps this quickly compressed file apart from the real package.
  version="$(.build/novation --version)+test"
  VERSION=$version DPKG_DEB_COMPRESSOR_LEVEL=0 deploy/package.sh
  package=$scratch/novation.deb
  mv ".build/novation_${version}_$(dpkg --print-architecture).deb" "$package"
fi

dpkg-deb --extract "$package" "$scratch/root"
documents=$scratch/root/usr/share/doc/novation
notices=$documents/THIRD-PARTY-NOTICES
[ -e "$notices" ] || refuse "the package has no THIRD-PARTY-NOTICES"

# notices.sh works from the link; this list is independent of it: the manifest's packages and the known system libraries.
mapfile -t components < <(sed -nE 's|^ *\("[^/"]+/([^"]+)", "[0-9].*|\1|p' Package.swift)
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
