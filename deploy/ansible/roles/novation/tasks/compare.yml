# Compares the inventory with the chain as the hosts' nodes see it, and changes nothing. It leaves `_novation_differences`.
- name: Look at the hosts
  ansible.builtin.import_tasks: look.yml

- name: Note what the host has and what it should have
  ansible.builtin.set_fact:
    _novation_node:
      name: "{{ inventory_hostname }}"
      role: "{{ 'standby' if inventory_hostname in _novation_standbys else _novation_role }}"
      address: "{{ _novation_endpoint }}"
      listen: "{{ _novation_given_settings.network.listen | default(_novation_listen) }}"
      allows_new_key: "{{ novation_allow_new_key | bool }}"
      key: "{{ _novation_host.public_key }}"
      retired_keys: "{{ _novation_host.retired_keys }}"
      chain: "{{ _novation_host.chain }}"
      has_genesis: "{{ _novation_host.has_genesis }}"
      present_listen: "{{ _novation_host.listen }}"
      view: "{{ _novation_host.view }}"
      is_empty: "{{ _novation_host.is_empty }}"
      knows_invitations: "{{ _novation_host.knows_invitations }}"
      asks_for_invitation: "{{ _novation_host.asks_for_invitation }}"

- name: Compare the inventory with the chain  # noqa: run-once[task]
  ansible.builtin.set_fact:
    _novation_differences: "{{ ansible_play_hosts | map('extract', hostvars, '_novation_node') | list | novation_differences(_novation_network) }}"
  vars:
    _novation_network:
      hosts: "{{ groups.novation_validators | default([]) + groups.novation_observers | default([]) }}"
      founds: "{{ novation_found | length > 0 }}"
      roles_without_keys: "{{ novation_found | novation_roles_without_keys }}"
      is_test: "{{ novation_found.network | default('main') == 'test' }}"
      genesis: "{{ _novation_genesis }}"
      genesis_file: "{{ _novation_genesis_file }}"
      invitation_file: "{{ _novation_invitation_file }}"
      keys_folder: "{{ _novation_keys_folder }}"
  run_once: true

- name: Refuse an inventory that disagrees with the chain  # noqa: run-once[task]
  ansible.builtin.fail:
    msg: "{{ _novation_differences.refusals }}"
  when: _novation_differences.refusals | length > 0
  run_once: true
