# Gives each container a control group of its own: sourced by container.sh.
# Containers that nspawn starts from one group share their units' groups. Stopping novation.service in one then fails
# to find its processes, or kills those of the others.
# shellcheck shell=bash

# This script's group in each hierarchy that systemd tracks processes in.
script_cgroups() {
  local unified named
  unified=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || true
  named=$(findmnt --noheadings --first-only --types cgroup --options name=systemd --output TARGET) || true
  [ -z "$unified" ] || sed -n "s|^0::|$unified|p" "/proc/$$/cgroup"
  [ -z "$named" ] || sed -n "s|^[0-9]*:name=systemd:|$named|p" "/proc/$$/cgroup"
}

# Moves the calling subshell into a new group below the script's.
enter_own_cgroup() {
  local parent process=$BASHPID
  for parent in $(script_cgroups); do
    mkdir "$parent/novation-$$-$process"
    echo "$process" >"$parent/novation-$$-$process/cgroup.procs"
  done
}

remove_own_cgroups() {
  local parent
  for parent in $(script_cgroups); do
    find "$parent/novation-$$-"* -depth -type d -delete 2>/dev/null || true
  done
}
