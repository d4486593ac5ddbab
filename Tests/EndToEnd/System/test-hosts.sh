#!/usr/bin/env bash
# Plays four operators who set a network up by docs/running-a-node.md: four containers with a real systemd each, joined by a
# bridge, with nothing but the package and the page's runbooks. Then one host loses its power and comes back, and
# later loses its disk and is restored. By invitation, a fifth joins as an observer behind nginx, and a sixth as a standby.
# Exit code 77 means skipped, as with test-systemd.sh.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
prepare
source "$PWD/Tests/EndToEnd/System/manual-hosts.sh"

began=$(now)
found_the_network true
say "the network of four hosts makes blocks $(since "$began") after the first host began to boot"

say "delta loses its power"
cut_power 3
on 0
height=$(field $socket height)
until_true 20 above "$((height + 3))"
say "the others go on"
start_host 3
on 3
until_true 60 in_sync 3
until_true 20 above "$((height + 3))"
say "delta is back by itself"

runbook host-upgrade "PACKAGE=/packages/${package##*/}" >>"$log"
until_true 60 in_sync 3
say "delta is upgraded"
runbook host-backup
[ -n "$(inside find /var/lib/novation-backup/ -type f -size +0)" ] || refuse "delta has no backup"

say "delta loses its disk, and root copies its files to a new one"
former=${machines[3]}
cut_power 3
install_host 3
cp -r "$former/etc/novation" "$root/root/copy"
cp -r "$former/var/lib/novation-backup" "$root/root/backups"
runbook restore-files COPY=/root/copy >>"$log"
runbook restore-backups BACKUPS=/root/backups >>"$log"
runbook restore-ledger >>"$log"
use_local_venues 3
runbook host-start
until_true 60 in_sync 3
on 0
until_true 120 inside novation validator safe-to-stop

say "an observer joins, and serves traders through nginx"
machine "$package"
machines+=("$root")
chroot "$root" apt-get install --yes --no-install-recommends nginx >>"$log" 2>&1
start_host 4
inside ln -s "/packages/${package##*/}" .
runbook host-install >>"$log"
invite 0 4
runbook observer >>"$log"
until_true 60 above "$((height + 3))"
# It restarts once its invitation has confirmed the ledger, and does not answer meanwhile.
is_observer() { [ "$(field $socket role)" = observer ]; }
until_true 20 is_observer
block trading-listener >>"$root/etc/novation/novation.toml"
inside systemctl restart novation
tls=/etc/ssl/novation
inside mkdir $tls
inside openssl req -x509 -newkey ed25519 -nodes -subj /CN=observer -addext subjectAltName=IP:127.0.0.1 \
  -keyout $tls/privkey.pem -out $tls/fullchain.pem 2>>"$log"
runbook nginx HOST=127.0.0.1
until_true 60 inside novation chain BTC --node https://127.0.0.1 --ca-file $tls/fullchain.pem

say "a standby joins"
install_host 5
invite 0 5
line=$(runbook standby-init ADDRESS=192.0.2.15:7470 | tail -n 1)
use_local_venues 5
runbook host-start
for host in 0 1 2; do
  on "$host"
  runbook standby-nominate "LINE=$line" >>"$log"
done
on 5
until_true 60 is_in_sync
runbook standby-rejoin >>"$log"
on 0
has_standby() { [ "$(field $socket readyStandbys)" = 1 ]; }
until_true 60 has_standby
say "${bold}passed${plain}"
