# Only founders and hosts without an invitation get the genesis this way.
# A pipe needs no pipefail here: Novation refuses whatever a failed `base64` leaves.
- name: Install the genesis  # noqa: risky-shell-pipe
  ansible.builtin.shell:
    cmd: base64 -d | novation genesis install - --service {{ '--chain ' ~ novation_chain if novation_chain else '' }}
    stdin: "{{ _novation_genesis }}"
    creates: /etc/novation/genesis.json
  register: _novation_joining
  when: not _novation_has_chain

- name: Show the chain ID, and any warning about the genesis  # noqa: run-once[task] no-handler
  ansible.builtin.debug:
    msg: "{{ ['The chain ID is ' ~ _novation_joining.stdout ~ '.'] + _novation_joining.stderr_lines }}"
  when: _novation_joining is changed and not ansible_check_mode
  run_once: true

- name: Start the services
  when: _novation_host.chain != '' or not ansible_check_mode
  block:
    - name: Check the settings, and write those of stopped services
      novation_configure:
        node: "{{ _novation_node_text }}"
        feeder: "{{ _novation_feeder_text }}"
        defer_running: true
      register: _novation_configuration

    - name: Enable and start the services
      novation_services:
        units: "{{ _novation_units }}"
        defer_running: true
      register: _novation_services
