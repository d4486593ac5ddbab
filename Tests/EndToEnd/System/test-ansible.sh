#!/usr/bin/env bash
# Follows "The short way" of docs/running-a-node.md with the real ansible-playbook, over SSH to containers with a real systemd.
# It founds a network on the latest release, trades, backs up, and upgrades it in place to the files of `make dist` under load.
# Then another operator joins by invitation, and a third founds a network of one. Exit code 77 means skipped, as with test-systemd.sh.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
for tool in ansible-playbook ansible-lint ssh ip; do
  command -v "$tool" >/dev/null || skip "no $tool: apt-get install ansible-core ansible-lint openssh-client iproute2"
done
python3 -c 'import httptools, httpx, nacl' 2>/dev/null || skip "Python lacks httptools, httpx or PyNaCl: run deploy/dev/test-tools.sh"
[ -e .build/dist/SHA256SUMS ] || refuse "no .build/dist: run make dist first"
prepare bookworm openssh-server python3 sudo
source "$PWD/Tests/EndToEnd/System/ansible-controller.sh"

validators=(alpha beta gamma delta)
socket=/run/novation/novation.sock
old=${releases[-1]}
new=$(.build/novation --version)
site=$(block "ansible-site")
upgrade=$(block "ansible-upgrade")
join=$(block "ansible-join")

# Leaves the files of the latest release in `old_files`, and makes them once. The package and the tarball come from that
# release's own scripts and units.
pack_old_release() {
  local executable source
  executable=$(realpath "$(deploy/dev/release.sh "$old")")
  choose_release "$old"
  old_files=$PWD/$release_cache/dist
  [ ! -e "$old_files/SHA256SUMS" ] || return 0
  say "the files of release $old, once"
  require_release
  source=$desk/old
  mkdir -p "$source/.build" "$old_files"
  git archive "$release" | tar -x -C "$source"
  # The licence notices are read from a build, and this checkout's links the same libraries.
  ln -s "$PWD"/.build/{release,release.yaml,checkouts} "$executable" "$source/.build/"
  DPKG_DEB_COMPRESSOR_LEVEL=0 "$source/deploy/package.sh" >>"$log"
  cp "$source"/.build/novation_*.deb "$old_files/"
  "$source/deploy/tarball.sh" "$old_files" >>"$log"
  rm -r "$source"
  (cd "$old_files" && sha256sum novation[_-]* >SHA256SUMS)
}
offer_release() { ln -sfn "$1" "$desk/.build/dist"; }

# each COMMAND... prints the command's output on every host of the first network, on one line.
each() {
  local host
  for host in "${validators[@]}" gateway; do
    on "$host"
    "$@"
  done | xargs
}
process() { inside systemctl show --value --property=InvocationID novation; }
versions() { echo "$(inside novation --version)/$(field $socket version)"; }

check_the_sources() {
  at_desk "ansible-lint --offline --strict deploy/ansible" || refuse "ansible-lint fails"
  block "ansible-inventory" >"$desk/inventory.yml"
  cmp "$desk/inventory.yml" deploy/ansible/inventory.example.yml
  name_the_roles
  # A standby would take the seat of the host that this test breaks. test-lost-disk.sh has one.
  sed -i '/^  children:/,/spare:/d' "$desk/inventory.yml"
  expect "the variables of the reference" \
    "$(sed -n 's/^| `\(novation_[a-z_]*\)`.*/\1/p' docs/spec/operations/ansible.md | xargs)" \
    "$(grep -o '^novation_[a-z_]*' deploy/ansible/roles/novation/defaults/main.yml | xargs)"
}

# No host runs yet, so these answers come before any connection.
mistype_the_inventory() {
  sed -e 's/novation_observers/novation_observer/; s/insurance/insurence/; s/192.0.2.13/192.0.2.12/' \
    -e 's/alpha: {/&novation_prot: 1, /; s/beta: {/&novation_backup: maybe, /' "$desk/inventory.yml" >"$desk/mistyped.yml"
  fails_with "Did you mean novation_observers?" "${site/inventory.yml/mistyped.yml}"
  printed "alpha: novation_prot is unknown. Did you mean novation_port?"
  printed "beta: novation_backup must be true or false."
  printed "novation_found.insurence is unknown. Did you mean insurance?"
  printed "delta: gamma also has the address 192.0.2.12:7470."
  printed "The gateway gateway is neither a host nor a public key."
  sed 's/insurance: /&0/' "$desk/inventory.yml" >"$desk/mistyped.yml"
  fails_with "novation_found.insurance is 0100000, which YAML reads as 32768" "${site/inventory.yml/mistyped.yml}"
  fails_with "The inventory has no host" "${upgrade/inventory.yml/missing.yml}"
}

start_hosts() {
  local host number=10
  for host in "${validators[@]}" gateway; do start_host "$host" "192.0.2.$((number++))"; done
  for host in "${validators[@]}"; do start_venues "$host" coinbase kraken deribit; done
  mkdir -p "$desk/host_vars/gateway" "$desk/group_vars"
  echo 'novation_format: tarball' | tee "$desk/host_vars/gateway/format.yml" >"$desk/host_vars/delta/format.yml"
  echo 'novation_host_settings: {trading: {listen: "0.0.0.0:7490"}}' >"$desk/group_vars/all.yml"
}

refuse_a_damaged_release() {
  cp -rs "$old_files" "$desk/damaged"
  echo damaged >"$desk/part"
  mv "$desk/part" "$desk"/damaged/novation-*.tar.gz
  fails_with "does not match SHA256SUMS" "$site -e novation_release=damaged"
  expect "the changed hosts" "$(changed_hosts)" ""
}

refuse_role_keys_on_a_host() {
  offer_release "$old_files"
  sed 's/custodian: .*/key_host: gateway/' "$desk/inventory.yml" >"$desk/with-key-host.yml"
  fails_with "needs the public key of custodian" "${site/inventory.yml/with-key-host.yml}"
  expect "the changed hosts" "$(changed_hosts)" ""
}

found_the_network() {
  offer_release "$old_files"
  succeeds "$site -vvv"
  chain=$(sed -n 's/.*The chain ID is \([0-9a-f]*\).*/\1/p' "$output" | head -n 1)
  expect "the chains" "$(each field $socket chainId)" "$chain $chain $chain $chain $chain"
  expect "the roles" "$(each field $socket role)" "validator validator validator validator observer"
  has_package() { if inside dpkg --status novation >/dev/null 2>&1; then echo deb; else echo tarball; fi; }
  expect "the formats" "$(each has_package)" "deb deb deb tarball tarball"
  printed "No standby is ready"
  on alpha
  inside systemctl is-active --quiet novation-backup.timer
  inside grep -q "^gateways = .*$(grep -o '[0-9a-f]\{64\}' "$desk/public-keys/gateway")" /etc/novation/novation.toml
}

# Leaves the option in `call`.
make_a_first_trade() {
  local price receipt
  on gateway
  inside novation key new alice bob --unencrypted >>"$log"
  read -r call price < <(inside curl -fsS --unix-socket $socket 'http://node/v1/instruments?underlying=BTC&kind=call&strike=100000' |
    python3 -c 'import json, sys
call = max(json.load(sys.stdin)["instruments"], key=lambda row: row["expiry"])
print(call["name"], int(float(call["markPrice"])) // 5 * 5)')
  # The gateway stands in for the custodian's own observer.
  install -m 0600 "$desk/keys/custodian.key" "${machines[gateway]}/root/.local/share/novation/keys/"
  receipt=$(block first-trade | inside env "CALL=$call" "PRICE=$price" bash -euo pipefail)
  grep -q ' 0\.1  *0  *filled  *buy' <<<"$receipt" || refuse "no trade: $receipt"
  bid=$((price - 100))
}

# Nobody has voted on anything. Alice sells Bob's option back to him.
fill_a_sealed_order() {
  local receipt group_key order=(--instrument "$call" --quantity 0.1 --price "$bid")
  on alpha
  group_key=$(inside novation status | awk '/^group key/ { print $3 }')
  on gateway
  inside novation order place --side buy "${order[@]}" --key bob >>"$log"
  receipt=$(inside novation order place --sealed --group-key "$group_key" --side sell "${order[@]}" --key alice)
  grep -q ' 0\.1  *0  *filled ' <<<"$receipt" || refuse "no sealed trade: $receipt"
}

change_nothing() {
  local before
  before=$(each process)
  succeeds "$site -vvv"
  expect "the hosts that a second run changed" "$(changed_hosts)" ""
  # Without its file, the controller must get the hosts' genesis, and not make another.
  mv "$desk/genesis.json" "$desk/first-genesis.json"
  succeeds "$site"
  expect "the fetched genesis" "$(.build/novation genesis check "$desk/genesis.json")" "$chain"
  expect "the nodes' processes" "$(each process)" "$before"
}

# Ansible sends some values in base64, so a file is also sought in that form.
find_no_secret() {
  local host file secrets=()
  for host in "${validators[@]}" gateway; do
    file=${machines[$host]}/etc/novation/identity
    secrets+=("$(head -n 1 "$file.password")" "$(base64 -w 0 "$file.password")" "$(base64 -w 0 "$file.key")")
    secrets+=("$(sed -n 's/^ciphertext = //p' "$file.key")")
  done
  for secret in "${secrets[@]}"; do [ ${#secret} -ge 16 ] || refuse "a secret was not found on its host"; done
  if printf '%s\n' "${secrets[@]}" | grep -rlFf - "$desk" "$log"; then refuse "a secret has left its host"; fi
}

# start_trader NAME LAST_NUMBER... trades through the hosts at those addresses, and fails over in that order.
declare -A traders
start_trader() {
  local name=$1 number nodes=()
  for number in "${@:2}"; do nodes+=("http://192.0.2.$number:7490"); done
  on gateway
  install -m 0600 /dev/null "$desk/$name.key"
  inside novation key export "$name" --unencrypted >"$desk/$name.key" 2>>"$log"
  PYTHONPATH=Sources/SDK/Python nsenter --target "$controller" --net -- env no_proxy='*' python3 -B \
    Tests/EndToEnd/System/steady_trader.py "$desk/$name.key" "$call" "$bid" "${nodes[@]}" \
    >"$desk/$name.json" 2>"$folder/trader-$name" &
  traders[$name]=$!
  containers+=("$!")
  until_true 60 grep -q trading "$folder/trader-$name"
}

# stop_trader NAME MILLISECONDS requires that no order was lost or refused. A longer wait fails the test at its end.
slow_traders=()
stop_trader() {
  local summary
  kill -TERM "${traders[$1]}"
  wait "${traders[$1]}" || refuse "$1 failed: $(tail "$folder/trader-$1")"
  summary=$(cat "$desk/$1.json")
  say "  $1: ${summary:0:1000}"
  [[ $summary =~ \"longestWaitMilliseconds\":\ ([0-9]+),\ \"problems\":\ \[\] ]] || refuse "$1 lost orders"
  [ "${BASH_REMATCH[1]}" -le "$2" ] || slow_traders+=("an order of $1 waited ${BASH_REMATCH[1]} ms, and the limit is $2 ms.")
}

configuration() { inside sh -c 'cd /etc/novation && sha256sum * | sha256sum' | cut -c 1-16; }
back_up() { runbook host-backup >>"$log" && inside sh -c 'ls -d /var/lib/novation-backup/novation-*Z | wc -l'; }

# Leaves a digest of each host's files in `configurations`.
back_up_the_old_release() {
  expect "the backups of release $old" "$(each back_up)" "1 1 1 1 1"
  configurations=$(each configuration)
}

# The same files also mean that no host has got an invitation.
keep_files_and_backups() {
  local host old_backup height
  expect "the configurations after the upgrade" "$(each configuration)" "$configurations"
  for host in "${validators[@]}" gateway; do
    on "$host"
    inside novation backup verify /var/lib/novation-backup >>"$log" 2>&1 || refuse "$host's backup of $old does not verify"
  done
  expect "the backups of both releases" "$(each back_up)" "2 2 2 2 2"

  on beta
  old_backup=$(inside sh -c 'ls -d /var/lib/novation-backup/novation-*Z | head -n 1')
  until_true 120 inside novation validator safe-to-stop
  height=$(field $socket height)
  inside systemctl stop novation
  inside rm -r /var/lib/novation/ledger
  inside novation restore --from "$old_backup" >>"$log" 2>&1 || refuse "the backup of $old was not restored"
  inside systemctl start novation
  until_true 120 has_passed "$height"
  on alpha
  until_true 180 inside novation validator safe-to-stop
  expect "the configurations after the restore" "$(each configuration)" "$configurations"
}
has_passed() { [ "$(field $socket syncing)" = false ] && [ "$(field $socket height)" -gt "$1" ]; }

stop_at_a_broken_host() {
  local fault=${machines[beta]}/etc/systemd/system/novation.service.d/fault.conf before after
  offer_release "$PWD/.build/dist"
  printf '[Service]\nExecStartPre=+/bin/false\n' | install -D -m 0644 /dev/stdin "$fault"
  read -ra before <<<"$(each process)"
  fails_with "This host did not come back." "$upgrade"
  printed "run the playbook again"
  read -ra after <<<"$(each process)"
  expect "the processes of the later hosts" "${after[*]: -3}" "${before[*]: -3}"
  expect "the releases" "$(each versions 2>/dev/null)" "$new/$new $new/ $old/$old $old/$old $old/$old"

  # With beta down, the network needs gamma.
  fails_with "the network needs it" "$upgrade --limit gamma -e novation_timeout=1"
  expect "the changed hosts" "$(changed_hosts)" ""
  rm "$fault"
  on beta
  inside systemctl daemon-reload
}

finish_the_upgrade() {
  succeeds "$upgrade"
  expect "the hosts that the second run changed" "$(changed_hosts | sed 's/^beta //')" "delta gamma gateway"
  expect "the releases" "$(each versions)" "$new/$new $new/$new $new/$new $new/$new $new/$new"
  for host in "${validators[@]}"; do
    on "$host"
    expect "$host's feeder" "$(inside sh -c 'readlink /proc/$(systemctl show --value -p MainPID novation-oracle)/exe')" /usr/bin/novation
    inside test ! -e /etc/novation/no-restart
  done
}

change_settings() {
  local before
  before=$(each process)
  settings() { echo "novation_host_settings: {trading: {listen: '0.0.0.0:7490'}, $1}" >"$desk/host_vars/gamma/settings.yml"; }
  settings 'api: {lisen: "127.0.0.1:7480"}'
  fails_with "api.lisen" "$site"
  expect "the changed hosts" "$(changed_hosts)" ""
  settings 'api: {listen: "127.0.0.1:7480"}'
  cp "$desk"/host_vars/{gamma,delta}/settings.yml
  succeeds "$site --check --diff"
  printed '+listen = "127.0.0.1:7480"'
  expect "the hosts that would change" "$(changed_hosts)" "delta gamma"
  expect "the nodes' processes" "$(each process)" "$before"
  # The release on offer is not the installed one, which must stay.
  offer_release "$old_files"
  succeeds "$site"
  expect "the changed hosts" "$(changed_hosts)" "delta gamma"
  for host in gamma delta; do
    on "$host"
    inside curl -fsS http://127.0.0.1:7480/readyz >>"$log"
    expect "$host's release" "$(versions)" "$new/$new"
  done
  fails_with "novation_allow_rollback" "$upgrade"
  offer_release "$PWD/.build/dist"
}

# The other operator has a folder of their own, and logs in as a user with sudo.
join_as_another_operator() {
  local share=share/inventory.yml height
  start_host epsilon 192.0.2.15
  start_venues epsilon coinbase kraken bitstamp gemini deribit okx bybit
  mkdir "$desk/share"
  ln -s ../host_vars "$desk/share/"
  echo 'novation_validators: {hosts: {epsilon: {ansible_host: 192.0.2.15, ansible_user: admin}}}' >"$desk/$share"
  succeeds "${site/inventory.yml/$share}"
  printed "epsilon waits for a genesis"
  grep -qx 'epsilon=[0-9a-f]\{64\}@192.0.2.15:7470' "$desk/share/public-keys/epsilon"
  cp "$desk/genesis.json" "$desk/share/"
  fails_with "but novation_chain is" "CHAIN=$(printf '0%.0s' {1..64}); ${join/inventory.yml/$share}"
  rm "$desk/share/genesis.json"

  on alpha
  height=$(field $socket height)
  until_true 60 runbook invite
  head -n 5 "${machines[alpha]}/root/invitation" >"$desk/share/invitation"
  fails_with "cut short" "${site/inventory.yml/$share}"
  cp "${machines[alpha]}/root/invitation" "$desk/share/"
  fails_with "an invitation to another chain" "CHAIN=$(printf '0%.0s' {1..64}); ${join/inventory.yml/$share}"
  expect "the changed hosts" "$(changed_hosts)" ""
  succeeds "${site/inventory.yml/$share}"
  printed "The invitation is for chain $chain"
  on epsilon
  until_true 120 has_passed "$height"
  inside systemctl is-active --quiet novation-oracle
  inside grep -q "^gateways = .*$(grep -o '[0-9a-f]\{64\}' "$desk/public-keys/gateway")" /etc/novation/novation.toml
  succeeds "${site/inventory.yml/$share}"
  expect "the hosts that a second run changed" "$(changed_hosts)" ""
}

# Its host is installed by hand first, which the role must accept.
found_a_network_of_one() {
  local solo=${site/inventory.yml/solo/inventory.yml}
  start_host solo 192.0.2.16
  start_venues solo coinbase kraken bitstamp gemini deribit okx bybit
  cp .build/dist/novation-*.tar.gz "${machines[solo]}/root/"
  runbook host-install-tarball >>"$log"
  mkdir "$desk/solo"
  ln -s ../host_vars "$desk/solo/"
  cat >"$desk/solo/inventory.yml" <<'END'
novation_validators:
  hosts:
    solo: {ansible_host: 192.0.2.16, ansible_user: root}
  vars:
    novation_found: {name: solo, network: test, key_host: solo}
END
  succeeds "$solo"
  echo 'novation_settings: {limits: {streams: 10}}' >"$desk/host_vars/solo/settings.yml"
  fails_with "novation_allow_stall" "$solo"
  succeeds "$solo -e novation_allow_stall=true"
  inside grep -qx 'streams = 10' /etc/novation/novation.toml
  cp "$desk/genesis.json" "$desk/solo/"
  fails_with "This host belongs to chain" "$solo"
}

start_controller
pack_old_release
say "the role passes ansible-lint, and a mistyped inventory is refused"
check_the_sources
mistype_the_inventory
say "five empty hosts reach a first trade and a sealed one on release $old"
start_hosts
refuse_a_damaged_release
refuse_role_keys_on_a_host
found_the_network
make_a_first_trade
fill_a_sealed_order
say "a second run changes nothing, and no secret has left its host"
change_nothing
find_no_secret
back_up_the_old_release

say "under load, the upgrade to $new stops at a broken host, and goes on after the repair"
# Alice's client moves to the validator that restarts next, so she meets every restart. Bob trades through the gateway.
start_trader alice 10 11 12 13
start_trader bob 14 10
stop_at_a_broken_host
finish_the_upgrade
stop_trader alice 1000
stop_trader bob 1000
say "the hosts have kept their files, need no invitation, and can restore a backup of $old"
keep_files_and_backups

say "changed settings are checked, and restart only their hosts"
change_settings
say "another operator joins by invitation"
join_as_another_operator
say "a network of one needs permission to stall, and keeps its genesis"
found_a_network_of_one
[ ${#slow_traders[@]} -eq 0 ] || refuse "${slow_traders[*]}"
say "${bold}passed${plain} in $SECONDS s"
