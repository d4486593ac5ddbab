- name: Refuse to upgrade several hosts at once
  ansible.builtin.fail:
    msg: "These tasks need a play with `serial: 1`."
  when: ansible_play_batch | length > 1

- name: Replace the release
  when: _novation_host.version != _novation_file.version or _novation_host.is_half_installed
  block:
    - name: Wait until the network can do without this node
      novation_safe_to_stop:
        timeout: "{{ novation_timeout }}"
        allow_stall: "{{ novation_allow_stall }}"

    - name: Install the release
      ansible.builtin.import_tasks: install.yml

# A host that already has the release must be healthy too, or a second run would pass the host that stopped the first.
- name: Restart on the new release, and wait until the host is back
  novation_restart:
    timeout: "{{ novation_timeout }}"
    allow_stall: "{{ novation_allow_stall }}"

- name: Look for the vault's watcher and payer
  ansible.builtin.stat:
    path: /opt/novation-vault/bin/novation-vault
  register: _novation_vault_program

- name: Take them to the new release too
  ansible.builtin.include_tasks: vault-programs.yml
  when: _novation_vault_program.stat.exists
