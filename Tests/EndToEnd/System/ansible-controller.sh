# An Ansible controller and its hosts, on a bridge that leads nowhere else: sourced, not run, after container.sh's `prepare`.
# The controller is a network namespace of this machine. Its folder, `desk`, is laid out like the checkout that the manual assumes.
# shellcheck shell=bash

declare -A leaders machines started venue_servers
bridge=nva$$
desk=$(mktemp -d "${TMPDIR:-/tmp}/novation-desk.XXXXXX")
roots+=("$desk")
output=$PWD/$folder/ansible-output

ended() {
  local connection
  for connection in "$desk"/ssh/connection-*; do ssh -F /dev/null -O exit -S "$connection" host 2>/dev/null || true; done
  ip link delete "${bridge}c" 2>/dev/null || true
  ip link delete "$bridge"
}
failed() { tail -n 40 "$output" | cut -c 1-1000; }

start_controller() {
  ip link add "$bridge" type bridge 2>>"$log" || skip "no bridge can be made here"
  ip link set "$bridge" up
  unshare --net sleep infinity &
  controller=$!
  containers+=("$controller")
  until_true 30 grep -qx sleep "/proc/$controller/comm"
  ip link add "${bridge}c" master "$bridge" up type veth peer name host0 netns "$controller"
  connect "$controller" 192.0.2.1

  mkdir "$desk"/{.build,deploy,ssh}
  cp -r deploy/ansible "$desk/deploy/"
  ssh-keygen -q -t ed25519 -N '' -f "$desk/ssh/key"
  echo "192.0.2.* $(cat "$base/etc/ssh/ssh_host_ed25519_key.pub")" >"$desk/ssh/known_hosts"
  cat >"$desk/ssh/config" <<END
IdentityFile $desk/ssh/key
IdentitiesOnly yes
UserKnownHostsFile $desk/ssh/known_hosts
UpdateHostKeys no
ControlMaster auto
ControlPersist 10m
ControlPath $desk/ssh/connection-%h
END
  # An empty file keeps the user's own configuration out.
  : >"$desk/ansible.cfg"
  export ANSIBLE_CONFIG=$desk/ansible.cfg ANSIBLE_HOME=$desk/.ansible ANSIBLE_NOCOLOR=1 LC_ALL=C.UTF-8
  export ANSIBLE_SSH_ARGS="-F $desk/ssh/config"
}

# connect PROCESS ADDRESS gives the network namespace of that process its address on the bridge.
connect() {
  nsenter --target "$1" --net -- ip address add "$2/24" dev host0
  nsenter --target "$1" --net -- ip link set host0 up
}

# start_host NAME ADDRESS boots an empty host. The controller can log in as root, or as `admin`, who may use sudo.
start_host() {
  machine
  machines[$1]=$root
  useradd --root "$root" --create-home --password '*' admin
  echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/admin"
  echo "127.0.0.1 localhost $1" >"$root/etc/hosts"
  echo "$1" >"$root/etc/hostname"
  install -D -m 0644 "$desk/ssh/key.pub" "$root/root/.ssh/authorized_keys"
  install -D -m 0644 "$desk/ssh/key.pub" "$root/home/admin/.ssh/authorized_keys"
  boot "$root" --network-bridge="$bridge"
  connect "$leader" "$2"
  leaders[$1]=$leader
  started[$1]=$container
}

# lose_host NAME ADDRESS cuts its power for good. A later start_host gives it an empty disk.
lose_host() {
  kill -KILL "${leaders[$1]}" "${venue_servers[$1]}"
  reap "${started[$1]}" "${venue_servers[$1]}"
  ssh -F /dev/null -O exit -S "$desk/ssh/connection-$2" host 2>/dev/null || true
  nsenter --target "$controller" --net -- ip neighbour flush to "$2"
}
on() { leader=${leaders[$1]}; }

# start_venues HOST VENUE... serves those venues on the host's loopback, and names them in its variables in place of the real ones.
# It leaves the other venues out.
start_venues() {
  local host=$1 places=${machines[$1]}/root/venues venue
  nsenter --target "${leaders[$host]}" --net python3 -B Tests/EndToEnd/Venues/venues.py --certificate none --dir "$places" >>"$log" 2>&1 &
  containers+=("$!")
  venue_servers[$host]=$!
  until_true 60 test -e "$places/venues.json"
  mkdir -p "$desk/host_vars/$host"
  {
    printf 'novation_feeder_settings:\n  venues:\n'
    for venue in coinbase kraken bitstamp gemini deribit okx bybit; do
      if [[ " ${*:2} " == *" $venue "* ]]; then
        echo "    $(grep -o "\"$venue\": \"http://127[^\"]*\"" "$places/venues.json")"
      else
        echo "    $venue: ''"
      fi
    done
  } >"$desk/host_vars/$host/venues.yml"
}

# Makes the roles' keys in the desk's folder `keys`, and puts their public keys into the manual's inventory.
name_the_roles() {
  local role key
  for role in custodian listing; do
    key=$(.build/novation key new "$role" --unencrypted --keystore "$desk/keys" --json 2>>"$log" | grep -oP '"publicKey" *: *"\K\w+')
    sed -i "s/${role^^}_PUBLIC_KEY/$key/" "$desk/inventory.yml"
  done
}

# Runs a command line at the desk, and leaves what it printed in `output`.
at_desk() {
  local status=0
  nsenter --target "$controller" --net -- env -C "$desk" bash -euo pipefail -c 'scp() { command scp -F ssh/config "$@"; }; '"$1" </dev/null >"$output" 2>&1 || status=$?
  cat "$output" >>"$log"
  return "$status"
}

# succeeds COMMAND... requires the command to succeed, and says how long it took.
succeeds() {
  local began=$SECONDS
  at_desk "$*" || refuse "this failed: $*"
  say "  $((SECONDS - began)) s: $*"
}

# fails_with TEXT COMMAND... requires the command to fail and to print the text.
fails_with() {
  if at_desk "${*:2}"; then refuse "this did not fail: ${*:2}"; fi
  printed "$1"
}

printed() { grep -qF -- "$1" "$output" || refuse "the playbook did not print: $1"; }

# The hosts that the last playbook reported as changed.
changed_hosts() { sed -n 's/^\([a-z]*\) *: ok=[0-9]* *changed=[1-9].*/\1/p' "$output" | xargs; }
