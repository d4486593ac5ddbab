#!/usr/bin/env bash
# Follows "The vault" of docs/spec/operations/ansible.md with the real ansible-playbook, for a network of one validator and an
# Ethereum on that host's loopback. The attester must credit a deposit from inside its unit, the payer must send a new group
# key, and the watcher must be ready. Needs what test-ansible.sh needs, and pip's index. Exit code 77 means skipped.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
for tool in ansible-playbook ssh ip; do
  command -v "$tool" >/dev/null || skip "no $tool: apt-get install ansible-core openssh-client iproute2"
done
[ -e .build/dist/SHA256SUMS ] || refuse "no .build/dist: run make dist first"
deploy/dev/vault-tools.sh
prepare bookworm openssh-server python3 python3-venv sudo
source "$PWD/Tests/EndToEnd/System/ansible-controller.sh"

site=$(block "ansible-site")
python=.build/vault-python/bin/python
attester=novation-vault-attest
watcher=novation-vault-watch
units=("$attester" "$watcher" novation-vault-pay)
socket=/run/novation/novation.sock
# Stands for a provider's API key in the URL's path.
secret=key-$RANDOM-$RANDOM-$RANDOM

failed() {
  tail -n 40 "$output" | cut -c 1-1000
  [ -z "${leaders[solo]:-}" ] || inside journalctl --no-pager -n 40 -o short-iso -u 'novation-vault*'
}
property() { inside systemctl show -p "$2" --value "$1"; }
public_key() { inside novation key show "$1" --json 2>>"$log" | grep -oP '"publicKey" *: *"\K\w+'; }
metrics() { inside curl -fsS "http://127.0.0.1:$1/metrics"; }

# The host has no way out, so its pip gets a folder in place of an index.
provide_the_wheels() {
  local version wheels=$folder/vault-wheels
  version=$(inside python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')
  run_pip download --no-deps --only-binary :all: --python-version "$version" --dest "$wheels" \
    --requirement deploy/ansible/roles/novation/files/vault-constraints.txt >>"$log" 2>&1 || refuse "pip cannot download, see $log"
  cp -r "$wheels" "${machines[solo]}/root/wheels"
  printf '[global]\nno-index = true\nfind-links = /root/wheels\n' >"${machines[solo]}/etc/pip.conf"
}

# Leaves the addresses that the playbook has printed in `freezer` and `payer`.
found_the_network() {
  start_host solo 192.0.2.10
  provide_the_wheels
  ln -s "$PWD/.build/dist" "$desk/.build/dist"
  cat >"$desk/inventory.yml" <<'END'
novation_validators:
  hosts:
    solo: {ansible_host: 192.0.2.10, ansible_user: root}
  vars:
    novation_found: {name: solo, network: test, key_host: solo, vault: true}
    novation_feeder: false
END
  succeeds "$site"
  grep -A 2 'Show what the genesis settles for good' "$output" | grep -q msg || refuse "the founder saw no choices"
  printed 'Deploy that with `novation-vault deploy`'
  grep -q '"usdc-vault"' "$desk/genesis.json" || refuse "the genesis has no source for a vault"
  freezer=$(grep -oP "watcher's key has the address \K0x\w{40}" "$output") || refuse "the playbook named no freeze key"
  payer=$(grep -oP "payer's key has the address \K0x\w{40}" "$output") || refuse "the playbook named no payer's key"
  for unit in "${units[@]}"; do expect "$unit without a vault" "$(property "$unit" ActiveState)" inactive; done
}

# Leaves Ethereum's address in `url`, the vault's in `vault`, and the depositor's account in `alice`.
deploy_the_vault() {
  local server
  inside novation key new alice --unencrypted >>"$log" 2>&1
  alice=$(public_key alice)
  has_group_key() { inside novation query keys --json | grep '"groupKey" *: *"'; }
  until_true 60 has_group_key
  keys=${machines[solo]}/root/ethereum
  mkdir "$keys"
  PYTHONPATH=Tests/EndToEnd/Vault:Sources/SDK/Python nsenter --target "$leader" --net -- env no_proxy='*' "$python" -B \
    Tests/EndToEnd/System/deployed_vault.py "$keys" --node "/proc/$leader/root$socket" --chain "$(field $socket chainId)" \
    --overflow-account "$(public_key listing)" --freezer "$freezer" --payer "$payer" --account "$alice" --amount 500 >>"$log" 2>&1 &
  server=$!
  containers+=("$server")
  has_settled() { [ -e "$keys/ready" ] || ! kill -0 "$server"; }
  until_true 180 has_settled
  [ -e "$keys/ready" ] || refuse "the vault was not deployed, see $log"
  read -r url vault <"$keys/ready"
  url=${url%/}/$secret
}

start_the_attester() {
  local name page
  mkdir "$desk/group_vars"
  cat >"$desk/group_vars/all.yml" <<END
novation_vault: "$vault"
novation_ethereum: $url
novation_vault_options: --every 1s --metrics-listen 127.0.0.1:7487
END
  fails_with "runs a watcher" "$site -e novation_vault_watcher=false"
  # The default is Ethereum's main chain, which this node does not serve.
  fails_with "could not work with these settings" "$site -vvv"
  inside test ! -e /etc/novation/vault-attest.env
  echo 'novation_ethereum_chain: 1337' >>"$desk/group_vars/all.yml"
  succeeds "$site -vvv --diff"

  is_credited() { inside novation query account "$alice" --json | grep '"USD" *: *"500.000000"'; }
  until_true 60 is_credited
  expect "restarts of the attester" "$(property $attester NRestarts)" 0
  [ "$(property $attester UID)" != "$(inside id -u novation)" ] || refuse "the attester runs as the node's user"
  has_verdict() { metrics 7487 | grep -E '^novation_vault_surplus_usd 0(\.0)?$'; }
  until_true 60 has_verdict
  page=$(metrics 7487)
  while read -r name; do
    grep -q "^$name " <<<"$page" || refuse "an alert watches $name, which the attester does not export without labels"
  done < <(grep -o 'novation_vault_[a-z_]*' deploy/monitoring/prometheus.rules.yml | sort -u)
}

change_nothing() {
  local before
  before=$(inside systemctl show -p InvocationID --value "${units[@]}")
  succeeds "$site -vvv"
  expect "the hosts that a second run changed" "$(changed_hosts)" ""
  expect "the services' processes" "$(inside systemctl show -p InvocationID --value "${units[@]}")" "$before"
}

is_ready() { [ "$(property "$1" StatusText)" = ready ]; }

follow_a_new_group_key() {
  local unit
  until_true 90 is_ready $watcher
  inside novation validator propose group-key >>"$log" 2>&1
  has_sent() { inside journalctl --no-pager -u novation-vault-pay | grep 'sent the succession'; }
  until_true 120 has_sent
  has_followed() {
    inside env NOVATION_ETHEREUM="$url" novation vault status --vault "$vault" --ethereum-chain 1337 --json |
      grep -F "$(field $socket groupKey)"
  }
  until_true 60 has_followed
  for unit in $watcher novation-vault-pay; do
    until_true 90 is_ready "$unit"
    expect "restarts of $unit" "$(property "$unit" NRestarts)" 0
  done
  metrics 7488 | grep -x 'novation_service_ready 1' >/dev/null || refuse "the watcher's metrics do not say that it is ready"
  metrics 7487 | grep -x 'novation_vault_frozen 0' >/dev/null || refuse "the watcher has frozen the vault over a true succession"
}

replace_a_hanging_watcher() {
  inside systemctl kill --signal STOP $watcher
  is_replaced() { [ "$(property $watcher NRestarts)" = 1 ] && is_ready $watcher; }
  until_true 240 is_replaced
}

find_no_secret() {
  for unit in "${units[@]}"; do
    expect "the mode of the settings of $unit" "$(inside stat -c '%U %a' "/etc/novation/${unit#novation-}.env")" "root 600"
    inside grep -qF "$secret" "/etc/novation/${unit#novation-}.env"
  done
  {
    inside journalctl --no-pager --all -o export
    inside systemctl show 'novation-vault*'
    inside sh -c 'cat /proc/[0-9]*/cmdline 2>/dev/null || true'
    metrics 7487
  } >"$desk/traces"
  if grep -lF -e "$secret" -e "$(inside cat /etc/novation/attestation.password)" "$desk/traces" "$log"; then
    refuse "a secret is in a log or a command line"
  fi
}

remove_the_package() {
  inside dpkg -r novation >>"$log" 2>&1
  for unit in "${units[@]}"; do expect "$unit after removal" "$(property "$unit" ActiveState)" inactive; done
  expect "enabled after removal" "$(inside find /etc/systemd/system -type l -name 'novation-vault*')" ""
}

start_controller
say "a network of one is founded with a vault, which is then deployed and takes a deposit"
found_the_network
deploy_the_vault
say "the playbook refuses a vault without a watcher and the wrong Ethereum chain, and then starts the services"
start_the_attester
say "a second run changes nothing"
change_nothing
say "the payer sends a new group key, and systemd replaces a watcher that hangs"
follow_a_new_group_key
replace_a_hanging_watcher
say "the URL's secret stays in its files, and removing the package ends the services"
find_no_secret
remove_the_package
say "${bold}passed${plain} in $SECONDS s"
