# Runs while the controller has no genesis. If a host already has one, that is the network's, and no second one is made.
- name: Provide the genesis  # noqa: run-once[task]
  run_once: true
  vars:
    _novation_hosts: "{{ ansible_play_hosts | map('extract', hostvars, '_novation_host') | list }}"
    _novation_chains: "{{ _novation_hosts | map(attribute='chain') | list }}"
    _novation_holders: "{{ ansible_play_hosts | zip(_novation_chains) | selectattr(1) | list }}"
    _novation_builder: "{{ novation_found.key_host | default(groups.novation_validators[0]) }}"
    _novation_founders: "{{ groups.novation_validators | reject('in', _novation_standbys) | list }}"
  block:
    - name: Build the genesis, or fetch the one that the hosts have
      novation_genesis:
        terms: "{{ novation_found }}"
        validators: "{{ _novation_founders | map('extract', hostvars, '_novation_line') | select('defined') | list }}"
      delegate_to: "{{ _novation_holders | map('first') | first | default(_novation_builder) }}"
      register: _novation_founding

    - name: Show what the genesis settles for good
      ansible.builtin.debug:
        msg: "{{ _novation_founding.remarks }}"
      when: _novation_founding.remarks | default([]) | length > 0

    - name: Save the genesis on the controller
      ansible.builtin.import_tasks: save.yml
      vars:
        _novation_path: "{{ _novation_genesis_file }}"
        _novation_content: "{{ _novation_founding.genesis | b64decode | string }}"
      when: not ansible_check_mode
