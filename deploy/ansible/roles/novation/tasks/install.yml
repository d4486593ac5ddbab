# Installs `_novation_file`, and restarts nothing. The folder exists until the installation is complete, so that a later run
# recognises an interrupted one.
- name: Copy the release to the host
  ansible.builtin.copy:
    src: "{{ _novation_file.path }}"
    dest: /var/cache/novation-release/
    mode: "0600"
    directory_mode: "0700"

- name: Install the certificates that the package depends on
  ansible.builtin.apt:
    name: ca-certificates
    update_cache: true
  when: _novation_file.format == 'deb' and not _novation_host.has_certificates

- name: Install the release
  ansible.builtin.shell:
    chdir: /var/cache/novation-release
    cmd: |
      set -eu
      {% if _novation_file.format == 'deb' %}
      if [ -d /etc/novation ] && [ ! -e /etc/novation/no-restart ]; then
        trap 'rm /etc/novation/no-restart' EXIT
        touch /etc/novation/no-restart
      fi
      dpkg --install {{ _novation_file.path | basename | quote }}
      {% else %}
      mkdir -p unpacked
      tar -xzf {{ _novation_file.path | basename | quote }} -C unpacked --strip-components 1 --no-same-owner
      unpacked/install.sh
      {% endif %}
      rm -r /var/cache/novation-release
  register: _novation_installation
  # A fresh host often runs its own updates, which lock the package database for a while.
  until: _novation_installation is not failed or 'lock was locked' not in _novation_installation.stderr | default('')
  retries: "{{ novation_timeout | int // 5 + 1 }}"
  delay: 5
  changed_when: true
  when: not ansible_check_mode
