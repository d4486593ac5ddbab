#!/usr/bin/env bash
# Builds a Debian package from .build/novation, at .build/novation_VERSION_ARCHITECTURE.deb.
# `make package` builds the executable first, and notices.sh reads that build.
# VERSION=1.2.3~test deploy/package.sh gives it another version.
source "$(dirname "${BASH_SOURCE[0]}")/dev/common.sh"

novation=.build/novation
[ -x "$novation" ] || refuse "no $novation: run make build first"
has_dpkg || refuse "dpkg does not manage this host: the package needs Debian or one of its children, but make dist writes a tarball anywhere"
version=${VERSION:-$("$novation" --version)}
architecture=$(dpkg --print-architecture)
root=.build/package
maintainer='The Novation authors <maintainers@novation.invalid>'
pin_source_date

umask 022
rm -rf "$root"
DESTDIR="$PWD/$root" deploy/install.sh
documents=$root/usr/share/doc/novation
deploy/debian/notices.sh >"$documents/THIRD-PARTY-NOTICES"
built_using=$(deploy/debian/notices.sh --built-using)
{
  cat deploy/debian/copyright
  # The headings of the notices, each between two rules.
  sed -n '/^=\{100\}$/{n;s/^/  /p;n}' "$documents/THIRD-PARTY-NOTICES"
} >"$documents/copyright"
gzip -9n <CHANGELOG.md >"$documents/CHANGELOG.md.gz"
gzip -9n >"$documents/changelog.gz" <<END
novation ($version) unstable; urgency=medium

  * The changes are listed in CHANGELOG.md.gz.

 -- $maintainer  $(date -Ru -d "@$SOURCE_DATE_EPOCH")
END
gzip -9n "$root"/usr/share/man/man1/*.1
install -D -m 0644 deploy/debian/lintian-overrides "$root/usr/share/lintian/overrides/novation"

mkdir -p "$root/DEBIAN"
for script in postinst prerm postrm; do install -m 0755 "deploy/debian/$script" "$root/DEBIAN/$script"; done
(cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
cat >"$root/DEBIAN/control" <<END
Package: novation
Version: $version
Architecture: $architecture
Maintainer: $maintainer
Section: net
Priority: optional
Installed-Size: $(du -sk --exclude DEBIAN "$root" | cut -f1)
Built-Using: $built_using
Depends: ca-certificates
Recommends: systemd (>= 250)
Description: decentralised clearing house for options
 One node of a network of validators that matches, margins, clears and settles
 options and futures, with every state signed by a quorum. The program is one
 static executable; the package adds its systemd units and manual pages.
END
package=".build/novation_${version}_${architecture}.deb"
dpkg-deb --root-owner-group -Zxz --build "$root" "$package" >/dev/null
rm -rf "$root"
say "$package: $(du -h "$package" | cut -f1)"
