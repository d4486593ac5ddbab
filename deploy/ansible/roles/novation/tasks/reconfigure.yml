# Gives a running node the settings that main.yml has checked. An inventory that founds its network has a quorum,
# so there every host is waited for. One operator's share may have been started before the others.
- name: Refuse to restart several hosts at once
  ansible.builtin.fail:
    msg: "These tasks need a play with `serial: 1`."
  when: ansible_play_batch | length > 1

- name: Restart with the new settings
  when: (_novation_configuration | default({})).deferred is defined
  block:
    - name: Wait until the network can do without this node
      novation_safe_to_stop:
        timeout: "{{ novation_timeout }}"
        allow_stall: "{{ novation_allow_stall }}"
      when: "'novation.service' in _novation_configuration.deferred"

    - name: Stop a feeder that is no longer wanted, once the markets can do without it
      novation_services:
        units: "{{ _novation_units }}"
        timeout: "{{ novation_timeout }}"
      when: _novation_services.deferred | length > 0

    - name: Write the settings
      novation_configure:
        node: "{{ _novation_node_text }}"
        feeder: "{{ _novation_feeder_text }}"
      when: _novation_configuration.deferred | length > 0

    - name: Restart what has changed, and wait until the host is back
      novation_restart:
        timeout: "{{ novation_timeout }}"
        allow_stall: "{{ novation_allow_stall }}"
        needs_prices: "{{ novation_found | length > 0 and not _novation_host.has_genesis }}"
      when: (_novation_configuration.deferred + _novation_configuration.outdated) | length > 0 or novation_found | length > 0
