#!/usr/bin/env bash
# Follows "The vault" of docs/spec/operations/ansible.md with the real ansible-playbook, for a network of one validator and an
# Ethereum on that host's loopback. The attester must credit a deposit from inside its unit, and the example units of the watcher
# and the payer must run. Needs what test-ansible.sh needs. Exit code 77 means skipped.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
for tool in ansible-playbook ssh ip; do
  command -v "$tool" >/dev/null || skip "no $tool: apt-get install ansible-core openssh-client iproute2"
done
[ -e .build/dist/SHA256SUMS ] || refuse "no .build/dist: run make dist first"
deploy/dev/vault-tools.sh
prepare bookworm openssh-server python3 sudo
source "$PWD/Tests/EndToEnd/System/ansible-controller.sh"

site=$(block "ansible-site")
python=.build/vault-python/bin/python
attester=novation-vault-attest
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

found_the_network() {
  start_host solo 192.0.2.10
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
  expect "the attester without a vault" "$(property $attester ActiveState)" inactive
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
    --overflow-account "$(public_key listing)" --account "$alice" --amount 500 >>"$log" 2>&1 &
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
  before=$(property $attester InvocationID)
  succeeds "$site -vvv"
  expect "the hosts that a second run changed" "$(changed_hosts)" ""
  expect "the attester's process" "$(property $attester InvocationID)" "$before"
}

# The host gets the tests' packages by copying, which works only if both have the same version of Python.
run_the_example_units() {
  local version packages program port=7488
  version=$(inside python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')
  packages=lib/python$version/site-packages
  if [ ! -d ".build/vault-python/$packages" ]; then
    say "  left out, because this machine does not have the host's Python $version"
    return
  fi
  inside python3 -m venv --without-pip /opt/novation-vault
  cp -r --reflink=auto ".build/vault-python/$packages/." Sources/SDK/Python/novation "${machines[solo]}/opt/novation-vault/$packages/"
  printf '#!/opt/novation-vault/bin/python\nimport runpy\nrunpy.run_module("novation.vault", run_name="__main__")\n' |
    install -m 0755 /dev/stdin "${machines[solo]}/opt/novation-vault/bin/novation-vault"
  inside chmod -R a+rX /opt/novation-vault

  for program in vault-watch vault-pay; do
    sed -e "s|^NOVATION_VAULT=|&$vault|; s|^\(NOVATION_ETHEREUM=\).*|\1$url|; s|^OPTIONS=\"|&--ethereum-chain 1337 |" \
      "${machines[solo]}/usr/share/doc/novation/$program.env" | install -m 0600 /dev/stdin "${machines[solo]}/etc/novation/$program.env"
    inside install -m 0600 "ethereum/$program.key" "ethereum/$program.password" /etc/novation/
    inside cp "/usr/share/doc/novation/novation-$program.service" /etc/systemd/system/
    inside systemctl enable --now --quiet "novation-$program"
    until_true 90 metrics $((port++))
    expect "restarts of novation-$program" "$(property "novation-$program" NRestarts)" 0
  done
}

find_no_secret() {
  expect "the mode of the attester's settings" "$(inside stat -c '%U %a' /etc/novation/vault-attest.env)" "root 600"
  inside grep -qF "$secret" /etc/novation/vault-attest.env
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
  expect "the attester after removal" "$(property $attester ActiveState)" inactive
  expect "enabled after removal" "$(inside find /etc/systemd/system -type l -name "$attester*")" ""
}

start_controller
say "a network of one is founded with a vault, which is then deployed and takes a deposit"
found_the_network
deploy_the_vault
say "the playbook refuses the wrong Ethereum chain, and then starts an attester that credits the deposit"
start_the_attester
say "a second run changes nothing"
change_nothing
say "the watcher and the payer start in their example units"
run_the_example_units
say "the URL's secret stays in its files, and removing the package ends the attester"
find_no_secret
remove_the_package
say "${bold}passed${plain} in $SECONDS s"
