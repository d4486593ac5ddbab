# Gives a running node the settings that main.yml has checked. It also waits for the hosts of a network that was just founded.
- name: Refuse to restart several hosts at once
  ansible.builtin.fail:
    msg: "These tasks need a play with `serial: 1`."
  when: ansible_play_batch | length > 1

- name: Restart with the new settings
  vars:
    _novation_has_new_settings: "{{ _novation_host.is_running and _novation_configuration.changed_files | length > 0 }}"
    _novation_is_founder: "{{ (_novation_founding | default({})).is_new | default(false) }}"
  when: (_novation_configuration | default({})).changed_files is defined
  block:
    - name: Wait until the network can do without this node
      novation_safe_to_stop:
        timeout: "{{ novation_timeout }}"
        allow_stall: "{{ novation_allow_stall }}"
      when: _novation_has_new_settings and 'novation.toml' in _novation_configuration.changed_files

    - name: Write the settings
      novation_configure:
        node: "{{ _novation_node_text }}"
        feeder: "{{ _novation_feeder_text }}"
      diff: false
      when: _novation_has_new_settings

    - name: Restart what has changed, and wait until the host is back
      novation_restart:
        timeout: "{{ novation_timeout }}"
        allow_stall: "{{ novation_allow_stall }}"
        needs_prices: "{{ _novation_is_founder }}"
      when: _novation_has_new_settings or _novation_host.has_outdated_services or _novation_is_founder
