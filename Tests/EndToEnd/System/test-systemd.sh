#!/usr/bin/env bash
# Plays the operator on a real systemd: boots a minimal Debian in a container without a network, installs the package in it
# and does what the manual says, as written there, with four nodes; then kills, hangs, upgrades under load, backs
# up, restores, reloads during a state sync, reports, removes and purges. Needs root, debootstrap and systemd-nspawn; a machine that
# cannot boot a container gets exit code 77, which means skipped. `make test-systemd` builds the package first.
#
#   PREVIOUS=old.deb Tests/EndToEnd/System/test-systemd.sh    upgrades from that package; else from this one under an older version
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
prepare

previous=${PREVIOUS:-}
if [ -z "$previous" ]; then
  version="$(.build/novation --version)~previous"
  VERSION="$version" deploy/package.sh
  previous=.build/novation_${version}_$(dpkg --print-architecture).deb
fi
machine "$previous" "$package"
new=/packages/${package##*/}
old=/packages/${previous##*/}
failed() {
  for node in a b c d; do inside novation status --socket "$(socket "$node")" || true; done
  inside systemctl show -p Id -p StatusText 'novation*'
  inside journalctl --no-pager -n 60 -o short-iso -u 'novation*'
}
boot "$root" --private-network
say "systemd runs in $root: $(inside systemctl --version | head -n 1)"

# MARK: helpers

play() {
  say "runbook: $1"
  runbook "$1" | sed 's/^/    /'
}
socket() { echo "/run/novation/$1/novation.sock"; }
height() { field "$(socket "$1")" height; }
in_sync() { [ "$(field "$(socket "$1")" syncing)" = false ] && [ "$(field "$(socket "$1")" peers)" = 3 ]; }
all_in_sync() { for node in a b c d; do in_sync "$node" || return 1; done; }
advances() {
  local from
  from=$(height "$1")
  until_true 20 above "$1" "$from"
}
above() { [ "$(height "$1")" -gt "$2" ]; }
restarts() { inside systemctl show -p NRestarts --value "novation@$1"; }
restarted() { [ "$(restarts "$1")" -gt "$2" ]; }
# Longest time between two blocks of a range, in milliseconds, by the blocks' own times.
longest_gap() {
  local height last='' time longest=0
  for height in $(seq "$2" "$3"); do
    time=$(inside curl -s --unix-socket "$(socket "$1")" "http://node/v1/blocks/$height" | sed -n 's/.*"timestamp":"\([^"]*\)".*/\1/p')
    time=$(date -d "$time" +%s%3N)
    if [ -n "$last" ] && [ $((time - last)) -gt "$longest" ]; then longest=$((time - last)); fi
    last=$time
  done
  echo "$longest"
}

# MARK: install and start

began=$(now)
inside dpkg -i "$old" >>"$log" 2>&1
installed=$(since "$began")
play one-host
for node in a b c d; do expect "novation@$node" "$(inside systemctl is-active "novation@$node")" active; done
say "installed in $installed, four nodes READY $(since "$began") after dpkg -i began"
until_true 20 all_in_sync
status_says() { inside systemctl show -p StatusText --value "novation@$1" | grep -q "$2"; }
until_true 15 status_says a '^height [0-9]*, view [0-9]*, 3 of 3 peers$'
say "STATUS of novation@a: $(inside systemctl show -p StatusText --value novation@a)"
expect "ledger's owner" "$(inside stat -c '%U %a' /var/lib/novation/a/ledger/state/ledger.mdb)" "novation 600"
expect "key's mode" "$(inside stat -c '%U %a' /etc/novation/a.key)" "root 600"
expect "socket" "$(inside stat -c '%G %a' "$(socket a)")" "novation 660"
expect "core dumps" "$(inside systemctl show -p LimitCORE --value novation@a)" 0

# MARK: the feeder

# Local venues in the container's network, trusted through the system's authorities. The sample is pointed at them first.
nsenter --target "$leader" --net python3 Tests/EndToEnd/Venues/venues.py --dir "$root/root/venues" >>"$log" 2>&1 &
containers+=("$!")
until_true 30 test -e "$root/root/venues/venues.json"
inside bash -euo pipefail >>"$log" 2>&1 <<'END'
cp venues/ca.pem /usr/local/share/ca-certificates/venues.crt
update-ca-certificates
sample=/usr/share/doc/novation/oracle.toml
sed -i 's|^# socket = .*|socket = "/run/novation/a/novation.sock"|' $sample
for venue in coinbase kraken bitstamp gemini deribit okx bybit; do
  sed -i "s|^\(# \)\?$venue = .*|$(grep -o "\"$venue\": \"[^\"]*\"" venues/venues.json | sed 's/:/ =/')|" $sample
done
[ "$(grep -c '= "https://localhost:' $sample)" = 7 ]
END
play feeder
feeder() { inside systemctl show -p "$1" --value novation-oracle; }
is_feeding() {
  feeder StatusText | grep -qE '^((BTC|; ETH) [0-9]+ \([a-z, ]+\), no expiry listed yet \(bybit, deribit, okx\)){2}$' &&
    inside curl -s --unix-socket "$(socket a)" http://node/metrics | grep -q '^novation_oracle_lines_total{verdict="accepted"} [1-9]'
}
until_true 30 is_feeding
say "STATUS of novation-oracle: $(feeder StatusText)"
expect "the feeder's user" "$(inside stat -c %u "/proc/$(feeder MainPID)")" "$(feeder UID)"
[ "$(feeder UID)" != "$(inside id -u novation)" ] || refuse "the feeder runs as the node's user"
expect "the feeder's restarts" "$(feeder NRestarts)" 0
inside systemctl stop novation-oracle
expect "the feeder's end" "$(feeder Result)" success

# MARK: reload, crash, hang

inside systemctl reload novation@a
until_true 5 sh -c "nsenter -t $leader -a -- journalctl -u novation@a --no-pager | grep -q 'configuration reloaded'"
expect "after a reload" "$(inside systemctl is-active novation@a)" active

before=$(restarts b)
began=$(now)
inside systemctl kill -s KILL novation@b
until_true 30 restarted b "$before"
until_true 30 in_sync b
say "killed: in sync again after $(since "$began")"

inside mkdir -p /run/systemd/system/novation@c.service.d
printf '[Service]\nWatchdogSec=4\n' | inside tee /run/systemd/system/novation@c.service.d/watchdog.conf >/dev/null
inside systemctl daemon-reload
inside systemctl restart novation@c
before=$(restarts c)
began=$(now)
inside systemctl kill -s STOP --kill-who=main novation@c
until_true 60 restarted c "$before"
until_true 30 in_sync c
say "hung with a watchdog of 4 s: killed and in sync again after $(since "$began")"

# MARK: passing faults

unit_d() { inside systemctl show -p "$1" --value novation@d; }
names_listener() { inside novation status --socket "$(socket d)" | grep -q 'api.listen'; }
inside cp -p /etc/novation/d.toml /root/d.toml
inside sed -i '0,/^listen = ""/s//listen = "192.0.2.7:8080"/' /etc/novation/d.toml
inside systemctl restart novation@d
until_true 30 in_sync d
names_listener || refuse "the status does not name the listener that waits for its address"
nsenter --target "$leader" --net ip address add 192.0.2.7/32 dev lo
until_true 10 inside curl -fs http://192.0.2.7:8080/healthz
expect "restarts while an address was late" "$(unit_d NRestarts)" 0
say "a late address: the node voted meanwhile, and bound it when it came"

has_paused() { inside journalctl -u novation@d --no-pager -q | grep -q 'its next start waits 5 s'; }
inside sh -c 'echo unreadable >/etc/novation/d.toml'
if inside systemctl restart novation@d 2>/dev/null; then refuse "a node started with a broken configuration"; fi
until_true 30 has_paused
inside cp -p /root/d.toml /etc/novation/d.toml
until_true 60 in_sync d
say "a node that failed at every start paused between them, and came back by itself"

# MARK: care

play backup
play lose-a-disk
until_true 60 all_in_sync
say "restored: in sync again"
play prune
until_true 60 all_in_sync
play encrypt-the-password
until_true 30 all_in_sync

# MARK: upgrade under load

advances a
inside touch /run/load
inside bash -c 'while [ -e /run/load ]; do
  novation transfer --to "$(cat /root/bob.account)" --amount 0.01 --key /root/keys/alice.key \
    --socket /run/novation/a/novation.sock --timeout 20s >/dev/null 2>>/run/load.errors && echo >>/run/load.done
done' &
load=$!
until_true 20 sh -c "[ \$(nsenter -t $leader -a -- sh -c 'wc -l </run/load.done') -gt 5 ]"
first=$(height d)
inside touch /etc/novation/no-restart
inside dpkg -i "$new" >>"$log" 2>&1
began=$(now)
inside systemctl restart novation@b
until_true 30 in_sync b
say "upgraded one of four in $(since "$began")"
last=$(height d)
gap_one=$(longest_gap d "$first" "$last")
first=$last
inside rm /etc/novation/no-restart
began=$(now)
inside dpkg -i "$new" >>"$log" 2>&1
until_true 30 all_in_sync
say "upgraded all, one after the other, in $(since "$began")"
gap_all=$(longest_gap d "$first" "$(height d)")
inside rm /run/load
wait "$load" || true
done_count=$(inside sh -c 'wc -l </run/load.done')
error_count=$(inside sh -c 'wc -l </run/load.errors')
say "longest time between two blocks: $gap_one ms while one of four was upgraded, $gap_all ms while all were, one by one"
say "transfers through node a, itself restarted once: $done_count final, $error_count failed"
[ "$gap_one" -le 1500 ] || refuse "finality stopped for $gap_one ms"

# MARK: what an upgrade and all the rest must not have done

for node in a b c d; do
  expect "the warnings of node $node" "$(inside novation status --socket "$(socket $node)" --json |
    python3 -c 'import json, sys; print(*json.load(sys.stdin)["warnings"])')" ""
done
for secret in $(inside sh -c 'cat /etc/novation/*.password') $(inside sh -c "sed -n 's/^\(secret\|ciphertext\) = //p' /etc/novation/*.key /root/keys/alice.key"); do
  if inside journalctl --no-pager -q | grep -qF "$secret"; then refuse "a secret is in the journal"; fi
  if inside grep -rqF "$secret" /var/lib/novation /var/lib/novation-backup /run/log /tmp; then refuse "a secret is on disk"; fi
done

# MARK: novation.service beside the instances

# A second network, whose one validator soon forgets its first blocks; novation.service observes it and so needs a state sync.
inside bash -euo pipefail >>"$log" 2>&1 <<'END'
cd /etc/novation
public() { sed -n 's/.*"publicKey" *: *"\([0-9a-f]*\)".*/\1/p'; }
key() { novation key new "$1" --unencrypted --keystore /root/keys --json | public; }
novation genesis create solo.json --name solo --network test --custodian "$(key solo1)" --listing-authority "$(key solo2)"
identity=$(novation init --service --instance solo --listen 127.0.0.1:7480 --json | public)
novation genesis add solo.json --validator solo --key "$identity" --address 127.0.0.1:7480
chgrp novation solo.json && chmod 0640 solo.json
novation init --service --role observer --listen 127.0.0.1:7481
sed -i 's/genesis\.json"/solo.json"/' solo.toml novation.toml
sed -i 's/^history = .*/history = "pruned"/; s/^keep_blocks = .*/keep_blocks = 100/; s/^heartbeat = .*/heartbeat = "100ms"/' solo.toml
systemctl enable --now --quiet novation@solo
END
has_forgotten() { [ "$(inside curl -s -o /dev/null -w '%{http_code}' --unix-socket "$(socket solo)" http://node/v1/blocks/3)" = 404 ]; }
until_true 120 above solo 100
until_true 60 has_forgotten

property() { inside systemctl show -p "$1" --value novation; }
served_twice() { [ "$(inside journalctl -u novation --no-pager -q | grep -c 'node started')" -ge 2 ]; }
# The validator is paused until the reloads have begun, so that they cover the whole restart.
inside systemctl kill -s STOP --kill-who=main novation@solo
inside systemctl enable --now --quiet novation novation-backup.timer
main=$(property MainPID)
inside touch /run/reloading
inside bash -c 'while [ -e /run/reloading ] && systemctl reload novation; do :; done' >>"$log" 2>&1 &
reloading=$!
inside systemctl kill -s CONT --kill-who=main novation@solo
served_twice_or_ended() { served_twice || [ "$(property MainPID)" != "$main" ]; }
until_true 60 served_twice_or_ended
inside rm /run/reloading
wait "$reloading" || true
expect "after reloads during a state sync" "$(inside systemctl is-active novation) $(property MainPID)" "active $main"
say "reloaded throughout the restart after a state sync: the same process serves"

answering() { for node in a b c d solo; do if [ -n "$(height "$node" 2>/dev/null)" ]; then printf '%s ' "$node"; fi; done; }
for action in restart stop; do
  inside systemctl "$action" novation
  expect "instances that answer after systemctl $action novation" "$(answering)" "a b c d solo "
done
if inside test -e /run/novation/novation.sock; then refuse "a stopped novation.service left its socket"; fi
say "novation.service restarted and stopped: the instances keep their sockets"

# MARK: the daily report

# A third network, whose first day ends after a second.
inside bash -euo pipefail >>"$log" 2>&1 <<'END'
cd /etc/novation
identity=$(novation init --service --instance day --listen 127.0.0.1:7482 --json | sed -n 's/.*"publicKey" *: *"\([0-9a-f]*\)".*/\1/p')
novation genesis create day.json --name day --network test --clock-start 2026-03-25T23:59:59Z \
  --custodian "$(cat /root/alice.account)" --listing-authority "$(cat /root/bob.account)"
novation genesis add day.json --validator day --key "$identity" --address 127.0.0.1:7482
chgrp novation day.json && chmod 0640 day.json
sed -i 's/genesis\.json"/day.json"/' day.toml
systemctl start novation@day
END
until_true 60 inside novation report daily --config /etc/novation/day.toml --into /root/reports
# The timer makes up for a run that it missed.
inside touch -d '2 days ago' /var/lib/systemd/timers/stamp-novation-report@day.timer
inside systemctl enable --now --quiet novation-report@day.timer
report=/var/lib/novation-report/day/2026-03-25
has_reported() { inside test -d "$report" && [ "$(inside systemctl is-active novation-report@day)" = inactive ]; }
until_true 90 has_reported
expect "the report's owner" "$(inside stat -c '%U %a' "$report/summary.csv")" "novation 600"
inside diff -r /root/reports/2026-03-25 "$report" || refuse "the timer's report differs from the command's"
say "the timer wrote the daily report beside a running node"

# MARK: remove and purge

enabled() { inside find /etc/systemd/system /run/systemd/system -type l -name 'novation*' -printf '%f\n' | sort | xargs; }
inside systemctl enable --runtime --quiet novation-backup@c.timer
# An operator's own unit, which the package must leave alone.
printf '[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n' |
  inside tee /etc/systemd/system/novation-feeder.service >/dev/null
inside systemctl enable --now --quiet novation-feeder
inside dpkg -r novation >>"$log" 2>&1
expect "enabled after removal" "$(enabled)" novation-feeder.service
expect "running after removal" \
  "$(inside systemctl list-units --plain --no-legend --state=active 'novation*' | cut -d ' ' -f 1 | xargs)" novation-feeder.service
expect "units after removal" "$(inside systemctl list-units --plain --no-legend 'novation@*' | wc -l)" 0
expect "keys after removal" "$(inside sh -c 'ls /etc/novation/*.key | wc -l')" 7
inside dpkg -P novation >>"$log" 2>&1
expect "keys after purging" "$(inside sh -c 'ls /etc/novation/*.key | wc -l')" 7
expect "ledgers after purging" "$(inside sh -c 'ls /var/lib/novation/*/ledger/state/ledger.mdb | wc -l')" 6
inside test -s "$report/summary.csv" || refuse "purging deleted a report"
expect "timer stamps after purging" "$(inside find /var/lib/systemd/timers -name '*novation*')" ""
inside sh -c 'rm -r /etc/novation /var/lib/novation /var/lib/novation-backup /var/lib/novation-report'
inside dpkg -i "$new" >>"$log" 2>&1
inside systemctl enable --quiet novation@a novation-backup@a.timer
inside dpkg -P novation >>"$log" 2>&1
expect "enabled after purging" "$(enabled)" novation-feeder.service
for path in /etc/novation /var/lib/novation /run/novation /usr/bin/novation; do
  if inside test -e "$path"; then refuse "$path is left after purging"; fi
done
say "${bold}passed${plain}"
