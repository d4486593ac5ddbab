# Installs the watcher and the payer of the host's release into /opt/novation-vault, and restarts those that run.
# The file `installed-VERSION` there is written last, so a later run finishes an interrupted one.
- name: Look for the vault's programs and their units
  ansible.builtin.stat:
    path: "{{ item }}"
  loop:
    - /opt/novation-vault/installed-{{ _novation_version }}
    - /usr/lib/systemd/system/novation-vault-watch.service
  register: _novation_programs

# A release without the units is older than these tasks. After a rollback to one, the newer programs stay.
- name: Install the vault's programs
  when: not _novation_programs.results[0].stat.exists and _novation_programs.results[1].stat.exists
  vars:
    _novation_wheel: "{{ _novation_release_folder | novation_wheel(_novation_version) }}"
  block:
    - name: Ask the host's Python whether it can run them
      ansible.builtin.command:
        argv:
          - /usr/bin/python3
          - -c
          - import importlib.util as u, sys; print(sys.version_info >= (3, 11), u.find_spec("ensurepip") is not None)
      register: _novation_python
      changed_when: false
      check_mode: false

    - name: Refuse a Python that is too old
      ansible.builtin.fail:
        msg: >-
          The vault's watcher and payer need Python 3.11 or later as /usr/bin/python3. Upgrade this host, or set
          novation_vault_watcher to false for it and name another host in novation_vault_payer.
      when: _novation_python.stdout.split()[0] != 'True'

    - name: Install Python's support for virtual environments
      ansible.builtin.apt:
        name: python3-venv
        update_cache: true
      when: _novation_python.stdout.split()[1] != 'True' and _novation_host.debian_architecture != ''

    - name: Copy the wheel and the versions of its dependencies
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: /var/cache/novation-vault/
        mode: "0600"
        directory_mode: "0700"
      loop:
        - "{{ _novation_wheel }}"
        - vault-constraints.txt

    # pip takes its index from the host's /etc/pip.conf. It gets only wheels, so no package's build runs as root.
    - name: Install the wheel
      ansible.builtin.shell:
        chdir: /var/cache/novation-vault
        cmd: |
          set -eu
          umask 022
          /usr/bin/python3 -m venv /opt/novation-vault
          /opt/novation-vault/bin/python -m pip install --quiet --disable-pip-version-check --only-binary :all: \
            --constraint vault-constraints.txt {{ ('./' ~ _novation_wheel | basename ~ '[vault]') | quote }}
          systemctl try-restart novation-vault-watch.service novation-vault-pay.service
          rm -rf /opt/novation-vault/installed-* /var/cache/novation-vault
          touch /opt/novation-vault/installed-{{ _novation_version | quote }}
      changed_when: true
      when: not ansible_check_mode
