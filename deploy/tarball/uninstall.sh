#!/bin/sh
# Stops and disables Novation's units, and removes what the tarball's install.sh installed.
#
#   sudo /usr/lib/novation/uninstall.sh
#
# Keys, ledgers, backups and configuration stay, and so do the users who own them.
set -eu

refuse() {
  echo "novation: $*" >&2
  exit 1
}

home=/usr/lib/novation
[ $# -eq 0 ] || refuse "usage: sudo $home/uninstall.sh"
[ "$(id -u)" -eq 0 ] || refuse "needs root: sudo $home/uninstall.sh"
[ -s "$home/files" ] || refuse "no $home/files: Novation was not installed from a tarball here"
[ ! -e /var/lib/dpkg/info/novation.md5sums ] || refuse "the Debian package owns these files: run sudo dpkg -r novation first"

sh "$home/prerm" remove
# This script's own folder goes last, so that an interrupted removal can be repeated.
grep -v '^lib/novation/' "$home/files" | while read -r file; do rm -f "/usr/$file"; done
sh "$home/postrm" remove
find /usr/share/doc/novation -depth -type d -empty -delete 2>/dev/null || true
rm -r "$home"
echo "Novation is removed. Its configuration and data stay in /etc/novation and /var/lib/novation*."
