#!/usr/bin/env bash
# Runs the units of the signer, attester, watcher, relayer and prover on a real systemd, against a devnet in the container.
# Each must do its duty inside its sandbox, and be restarted when it hangs. Needs what test-systemd.sh needs.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
prepare
[ -x .build/novation-lab ] || refuse "no .build/novation-lab: run make lab first"
machine "$package" .build/novation-lab
failed() { inside journalctl --no-pager -n 80 -o short-iso -u 'novation*'; }
boot "$root" --private-network
inside dpkg -i "/packages/${package##*/}" >>"$log" 2>&1

# In the order of their metrics' ports.
units=(novation-relay@shard0 novation-shard-sign@shard0 novation-shard-attest@shard0 novation-watch@shard0 novation-prove@0)
anchor=/srv/net/node0/novation.sock
property() { inside systemctl show -p "$2" --value "$1"; }
ask() { inside novation "$@" --socket "$anchor" --json; }
number() { sed -n "s/.*\"$1\" *: *\([0-9][0-9]*\).*/\1/p" | head -n 1; }
accepted() { ask shard status --shard shard0 | number accepted; }
batches() { ask private status 0 | number batches; }
exceeds() { [ "$("$1")" -gt "$2" ]; }
is_ready() { inside curl -fs "http://127.0.0.1:$((7482 + $1))/readyz"; }

say "a devnet, whose services the units replace"
inside bash -euo pipefail >>"$log" 2>&1 <<'END'
novation devnet up --dir /srv/net --validators 1 --shards 1 --clock-start 2026-03-25T09:00Z --detach
export NOVATION_SOCKET=/srv/net/node0/novation.sock
novation private create 0 --member bob --series BTC-22APR26-100000-C --spacing 100ms --silence 10m --key authority
novation private fund 0 --amount 200000 --key bob
cd /srv/net
listens() { tr '\0' '\n' <"/proc/$(cat "shard0/$1/pid")/cmdline" | grep -A1 -x -e --listen | tail -n 1; }
signer=$(listens signer0)
attester=$(listens attester0)
for service in relayer signer0 attester0 watcher; do kill "$(cat "shard0/$service/pid")"; done
chgrp -R novation /srv/net
chmod -R g+rwX /srv/net/{node0,shard0/node0}/novation.sock shard0/genesis.json
chmod g+x . node0 shard0 shard0/node0
mkdir -p /run/novation/shard0
ln -s /srv/net/shard0/node0/novation.sock /run/novation/shard0/novation.sock
key() { install -m 0600 "$1" "/etc/novation/$2.key"; }
key shard0/node0/identity.key shard0
key node0/identity.key identity
key keys/watcher.key watch-shard0
key keys/relayer.key relay-shard0
key keys/bob.key prove-0
options() { echo "OPTIONS=\"$3 --metrics-listen 127.0.0.1:$2\"" >"/etc/novation/$1.env"; }
options relay-shard0 7482 "--from $NOVATION_SOCKET --to /run/novation/shard0/novation.sock"
options shard-sign-shard0 7483 "--socket $NOVATION_SOCKET --genesis /srv/net/shard0/genesis.json --listen $signer"
options shard-attest-shard0 7484 "--socket $NOVATION_SOCKET --listen $attester --from http://$signer"
options watch-shard0 7485 "--socket $NOVATION_SOCKET --from http://$attester"
options prove-0 7486 "--socket $NOVATION_SOCKET --every 2s"
mv /etc/novation/watch-shard0.env /root/edited
END

runbook watcher NAME=shard0
expect "the watcher's unit" "$(property novation-watch@shard0 UnitFileState)" enabled
inside systemctl enable --now --quiet "${units[@]}"
for place in "${!units[@]}"; do until_true 60 is_ready "$place"; done
until_true 90 exceeds accepted "$(($(accepted) + 10))"
until_true 30 exceeds batches 1
for unit in "${units[@]}"; do
  expect "restarts of $unit" "$(property "$unit" NRestarts)" 0
  [ "$(property "$unit" UID)" != "$(inside id -u novation)" ] || refuse "$unit runs as the node's user"
  [ "$(property "$unit" MemoryMax)" != infinity ] || refuse "$unit has no memory limit"
  say "STATUS of $unit: $(property "$unit" StatusText)"
done

say "all five hang"
for unit in "${units[@]}"; do
  inside mkdir -p "/run/systemd/system/$unit.service.d"
  printf '[Service]\nWatchdogSec=5\nTimeoutAbortSec=1\n' | inside tee "/run/systemd/system/$unit.service.d/watchdog.conf" >/dev/null
done
inside systemctl daemon-reload
inside systemctl restart "${units[@]}"
inside systemctl kill -s STOP --kill-who=main "${units[@]}"
was_restarted() { [ "$(property "$1" NRestarts)" -gt 0 ]; }
for place in "${!units[@]}"; do
  until_true 60 was_restarted "${units[place]}"
  until_true 60 is_ready "$place"
done
until_true 90 exceeds accepted "$(($(accepted) + 10))"
until_true 30 exceeds batches "$(batches)"

say "the shard forges a checkpoint, which the watcher and the attester replay in their sandboxes"
inside systemctl stop novation-shard-sign@shard0
inside bash -euo pipefail >>"$log" 2>&1 <<'END'
rm -r /srv/net/shard0/signer0/archive
cp -rL /var/lib/novation-shard-sign/shard0 /srv/net/shard0/signer0/archive
/packages/novation-lab devnet forge --dir /srv/net --to relayer --amount 1000
END
is_reverted() { ask shard status --shard shard0 | grep -q '"closure" *: *"invalid"'; }
until_true 90 is_reverted

inside systemctl stop "${units[@]}"
for unit in "${units[@]}"; do expect "the end of $unit" "$(property "$unit" Result)" success; done
inside dpkg -r novation >>"$log" 2>&1
expect "enabled after removal" "$(inside find /etc/systemd/system -type l -name 'novation*')" ""
say "${bold}passed${plain}"
