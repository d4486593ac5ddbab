#!/usr/bin/env bash
# Usage: tarball.sh FOLDER
# Packs .build/novation as FOLDER/novation-VERSION-linux-MACHINE.tar.gz, for hosts without Debian's packages. It unpacks into
# one folder of that name, with bin, lib and share as they go below /usr, and the install.sh that puts them there.
source "$(dirname "${BASH_SOURCE[0]}")/dev/common.sh"

[ $# -eq 1 ] || refuse "usage: deploy/tarball.sh FOLDER"
[ -x .build/novation ] || refuse "no .build/novation: run make build first"
name=novation-${VERSION:-$(.build/novation --version)}-linux-$(uname -m)
pin_source_date

umask 022
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
DESTDIR=$scratch deploy/install.sh
root=$scratch/$name
mv "$scratch/usr" "$root"
# Only Debian's zsh looks in vendor-completions.
install -D -m 0644 -t "$root/share/zsh/site-functions" "$root/share/zsh/vendor-completions/_novation"

documents=$root/share/doc/novation
install -m 0644 LICENSE CHANGELOG.md "$documents"
deploy/debian/notices.sh >"$documents/THIRD-PARTY-NOTICES"
# Debian's notices refer to these texts by their path, and other distributions do not have them.
for licence in /usr/share/common-licenses/*; do
  if grep -qF "$licence" "$documents/THIRD-PARTY-NOTICES"; then install -D -m 0644 -t "$documents/common-licenses" "$licence"; fi
done

# The package's scripts create the users, and stop and disable the units, for the tarball too.
install -D -m 0644 -t "$root/lib/novation" deploy/debian/{postinst,prerm,postrm}
install -m 0755 deploy/tarball/uninstall.sh "$root/lib/novation"
touch "$root/lib/novation/files"
find "$root" -type f -printf '%P\n' | LC_ALL=C sort >"$root/lib/novation/files"
install -m 0755 deploy/tarball/install.sh "$root"

tarball=$1/$name.tar.gz
tar --create --format=gnu --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
  --directory "$scratch" "$name" | gzip --no-name >"$tarball"
say "$tarball: $(du -h "$tarball" | cut -f1)"
