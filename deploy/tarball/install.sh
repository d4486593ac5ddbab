#!/bin/sh
# Installs or upgrades Novation from the unpacked tarball that holds this script, on any Linux host with systemd 250 or newer.
#
#   sudo ./install.sh
#
# The folders beside it go below /usr, and the service users are created. It never touches a configuration, key or ledger.
# It starts and restarts nothing, so a running node keeps the previous version until its operator restarts it.
set -eu

refuse() {
  echo "novation: $*" >&2
  exit 1
}

[ $# -eq 0 ] || refuse "usage: sudo ./install.sh"
[ "$(id -u)" -eq 0 ] || refuse "needs root: sudo $0"
cd "$(dirname "$0")"
umask 022
PATH=$PATH:/usr/sbin:/sbin

# The list of a release's files, relative to /usr. It is installed too, for the next upgrade and for uninstall.sh.
list=lib/novation/files
[ -s "$list" ] || refuse "no $PWD/$list: run the install.sh at the top of an unpacked tarball"

# Every file is first written beside its place, so that a full disk or a tarball for another processor changes nothing.
suffix=.novation-new
discard_copies() {
  while read -r file; do rm -f "/usr/$file$suffix"; done <"$list"
}
trap discard_copies EXIT
trap 'exit 1' HUP INT TERM
while read -r file; do
  case $file in
  bin/* | lib/novation/*.sh) mode=0755 ;;
  *) mode=0644 ;;
  esac
  install -D -m "$mode" "$file" "/usr/$file$suffix" || refuse "cannot copy $file to /usr, so nothing was installed"
done <"$list"
version=$("/usr/bin/novation$suffix" --version) ||
  refuse "the executable does not run on this $(uname -m) host, so nothing was installed"
# Otherwise a loss of power could leave an empty file under the final name.
sync -f /usr

if [ -e "/usr/$list" ]; then
  # What only the previous release had.
  grep -vxFf "$list" "/usr/$list" | while read -r file; do rm -f "/usr/$file"; done
fi
# Renaming replaces a file at once, and a running process keeps the executable that it started with.
while read -r file; do mv -f "/usr/$file$suffix" "/usr/$file"; done <"$list"
trap - EXIT

# Without a previous version as its second argument, the package's script restarts nothing.
sh /usr/lib/novation/postinst configure

if [ -e /var/lib/dpkg/info/novation.md5sums ]; then
  echo "novation: the Debian package is installed too, and its next upgrade or removal will take these files over" >&2
fi
cat <<END
Novation $version is installed. Nothing was started or restarted.
  To set up a node:  /usr/share/doc/novation/docs/running-a-node.md
  After an upgrade:  restart each node once "novation validator safe-to-stop" agrees, and then its other services
  To remove it:      sudo /usr/lib/novation/uninstall.sh (keys, ledgers and configuration stay)
END
