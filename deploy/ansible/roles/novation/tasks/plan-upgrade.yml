- name: Look at the host
  novation_facts:
  register: _novation_host

- name: Refuse a host without Novation
  ansible.builtin.fail:
    msg: "{{ inventory_hostname }} has nothing to upgrade. Set it up with site.yml, or leave it out with --limit."
  when: _novation_host.is_new

- name: Choose the release's file, and verify it against SHA256SUMS
  ansible.builtin.set_fact:
    _novation_file: "{{ _novation_release_folder | novation_release_file(_novation_host, novation_format) }}"

- name: Refuse an older release
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} has release {{ _novation_host.version }}, and {{ _novation_file.path }} is older.
      To go back to it, add -e novation_allow_rollback=true.
  when:
    - _novation_host.version != '' and not novation_allow_rollback | bool
    - _novation_file.version is version(_novation_host.version, '<')
