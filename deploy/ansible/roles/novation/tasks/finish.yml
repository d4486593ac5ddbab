# Runs on all hosts at once, after their turns.
- name: Enlist the standbys
  when: _novation_present | length > 0 and _novation_key is defined
  vars:
    _novation_present: "{{ _novation_standbys | select('in', ansible_play_hosts) | list }}"
  block:
    - name: Nominate the standbys, if these hosts are a quorum
      novation_nominate:
        own_key: "{{ _novation_key }}"
        host_keys: "{{ ansible_play_hosts | map('extract', hostvars, '_novation_key') | select('defined') | list }}"
        candidates: "{{ _novation_present | map('extract', hostvars, '_novation_line') | select('defined') | list }}"
      when: _novation_role == 'validator'

    - name: Declare a new standby ready
      novation_rejoin:
        own_key: "{{ _novation_key }}"
        timeout: "{{ novation_timeout }}"
      when: inventory_hostname in _novation_standbys

# A standby can name its attestation key only once it is enlisted.
- name: Serve the vault
  ansible.builtin.import_tasks: vault.yml

# A host whose node did not run before can be compared only now.
- name: Compare the inventory with the chain again
  ansible.builtin.import_tasks: compare.yml

- name: Say what is left to do  # noqa: run-once[task]
  ansible.builtin.debug:
    msg: "{{ _novation_differences.notes }}"
  when: _novation_differences.notes | length > 0
  run_once: true
