- name: Refuse a mistyped inventory  # noqa: run-once[task]
  ansible.builtin.fail:
    msg: "{{ _novation_mistakes }}"
  vars:
    _novation_defaults: "{{ lookup('ansible.builtin.file', role_path ~ '/defaults/main.yml') | from_yaml }}"
    _novation_mistakes: "{{ groups | novation_mistakes(hostvars, _novation_defaults, ansible_inventory_sources) }}"
  when: _novation_mistakes | length > 0
  run_once: true

- name: Warn of what looks like a mistake  # noqa: run-once[task]
  ansible.builtin.debug:
    msg: "{{ _novation_doubts }}"
  vars:
    _novation_doubts: "{{ groups | novation_doubts(hostvars, ansible_inventory_sources) }}"
  when: _novation_doubts | length > 0
  run_once: true
