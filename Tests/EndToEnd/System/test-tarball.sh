#!/usr/bin/env bash
# Plays an operator who has only downloaded a release, on Debian 13 with a real systemd and no build tools. The operator checks
# the sums, installs the tarball, follows the quick start, runs a node with its report timer, installs the tarball again over
# that node, and removes it. Exit code 77 means skipped, as with test-systemd.sh. `make test-systemd` runs `make dist` first.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
[ -e .build/dist/SHA256SUMS ] || refuse "no .build/dist/SHA256SUMS: run make dist first"
prepare trixie
machine
cp .build/dist/* "$root/root/"
# Like a host of another distribution, this one has none of Debian's tools.
rm -f "$root"/usr/{bin,sbin}/{dpkg*,apt*,deb-systemd-*,adduser,addgroup}
failed() {
  tail -n 40 "$log"
  inside journalctl --no-pager -n 60 -o short-iso -u 'novation*'
}
boot "$root" --private-network

name=novation-$(.build/novation --version)-linux-$(uname -m)
socket=/run/novation/novation.sock
property() { inside systemctl show -p "$2" --value "$1"; }
above() { [ "$(field $socket height)" -gt "$1" ]; }
advances() { until_true 60 above "$(field $socket height)"; }
active_units() { inside systemctl list-units --plain --no-legend --state=active 'novation*' | cut -d ' ' -f 1 | xargs; }
files_below_usr() { inside find /usr -path '*novation*' -printf '%p %u %m\n' | LC_ALL=C sort; }
configuration() { inside find /etc/novation -type f -printf '%p %u:%g %m %T@ ' -exec sha256sum {} ';' | LC_ALL=C sort; }

# MARK: install

expect "the distribution" "$(inside sh -c '. /etc/os-release && echo "$ID $VERSION_ID"')" "debian 13"
for tool in swift cc clang ld make git python3 dpkg; do
  if inside sh -c "command -v $tool" >/dev/null; then refuse "the container has $tool"; fi
done
inside sha256sum --check --quiet SHA256SUMS
inside tar -xzf "$name.tar.gz"
expect "the executable, in place" "$(inside "$name/bin/novation" --version)" "$(.build/novation --version)"
inside "$name/install.sh" | sed 's/^/    /'
expect "units that the installation started" "$(active_units)" ""
expect "the configuration's folder" "$(inside stat -c '%U:%G %a' /etc/novation)" "root:novation 750"
installed=$(files_below_usr)

# MARK: the quick start

say "the quick start, from the installed manual, as a user without privileges"
{
  echo 'cd && D=/tmp/novation'
  # As in ManualPage.swift, the blocks marked `sh` are the tutorial.
  awk '/^```/ { is_inside = ($0 == "```sh"); next } is_inside' "$root/usr/share/doc/novation/docs/quick-start.md"
} >"$root/srv/quick-start.sh"
inside useradd --create-home reader
inside runuser -u reader -- bash -euo pipefail /srv/quick-start.sh >>"$log" 2>&1 || refuse "the quick start failed"
for result in 'BTC-27MAR26-100000-C +buy +2000 +1 +[0-9]' 'positions\.0\.quantity' 'BTC-27MAR26-100000-C +sell +0 +1 +open +2500'; do
  grep -qE "$result" "$log" || refuse "the quick start printed nothing like $result"
done

# MARK: a node and its report

say "novation.service, on a network whose first day ends after a second"
inside bash -euo pipefail >>"$log" 2>&1 <<'END'
public() { sed -n 's/.*"publicKey" *: *"\([0-9a-f]*\)".*/\1/p'; }
key() { novation key new "$1" --unencrypted --json | public; }
identity=$(novation init --service --listen 127.0.0.1:7470 --json | public)
novation genesis create genesis.json --name day --network test --clock-start 2026-03-25T23:59:59Z \
  --custodian "$(key custodian)" --listing-authority "$(key listing)" --validator "day=$identity@127.0.0.1:7470"
novation genesis install genesis.json --service --chain "$(novation genesis check genesis.json)"
systemctl enable --now --quiet novation
END
until_true 90 inside novation report daily --config /etc/novation/novation.toml --into /root/reports
# The timer keeps its own calendar, and makes up for the run that it seems to have missed.
inside mkdir -p /var/lib/systemd/timers
inside touch -d '2 days ago' /var/lib/systemd/timers/stamp-novation-report.timer
inside systemctl enable --now --quiet novation-report.timer
report=/var/lib/novation-report/2026-03-25
has_reported() { inside test -d "$report" && [ "$(property novation-report.service ActiveState)" = inactive ]; }
until_true 90 has_reported
expect "the report's end" "$(property novation-report.service Result)" success
expect "the report's owner" "$(inside stat -c '%U %a' "$report/summary.csv")" "novation 600"
inside diff -r /root/reports/2026-03-25 "$report" || refuse "the timer's report differs from the command's"
say "novation-report.timer fired at $(property novation-report.timer LastTriggerUSec), and the report is written"

# MARK: install again

main=$(property novation MainPID)
settings=$(configuration)
is_running_the_installed_file() { inside test "/proc/$(property novation MainPID)/exe" -ef /usr/bin/novation; }

say "a tarball whose executable does not run changes nothing"
inside sh -c "cp -r $name broken && truncate --size 100 broken/bin/novation"
if inside broken/install.sh >>"$log" 2>&1; then refuse "a broken executable was installed"; fi
is_running_the_installed_file || refuse "a failed installation replaced the executable"
expect "files after a failed installation" "$(files_below_usr)" "$installed"

say "installing over the running node, whose release had one more file"
inside sh -c 'touch /usr/share/man/man1/novation-retired.1 && echo share/man/man1/novation-retired.1 >>/usr/lib/novation/files'
inside sh -c "umask 077 && $name/install.sh" >>"$log" 2>&1
expect "files after an upgrade" "$(files_below_usr)" "$installed"
expect "configuration and keys after an upgrade" "$(configuration)" "$settings"
expect "the node's process after an upgrade" "$(property novation MainPID)" "$main"
if is_running_the_installed_file; then refuse "the upgrade did not replace the executable"; fi
advances
height=$(field $socket height)
inside systemctl restart novation
is_running_the_installed_file || refuse "the restarted node does not run the new executable"
until_true 60 above "$height"

# MARK: remove

inside /usr/lib/novation/uninstall.sh | sed 's/^/    /'
expect "files after removal" "$(files_below_usr)" ""
expect "running after removal" "$(active_units)" ""
expect "enabled after removal" "$(inside find /etc/systemd/system -type l -name 'novation*')" ""
expect "configuration and keys after removal" "$(configuration)" "$settings"
for kept in /var/lib/novation/ledger/state/ledger.mdb "$report/summary.csv"; do
  inside test -s "$kept" || refuse "the removal deleted $kept"
done
say "${bold}passed${plain}"
