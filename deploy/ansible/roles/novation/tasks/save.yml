# Writes `_novation_content` to `_novation_path` on the controller, as the user who runs the playbook.
- name: Create the folder on the controller
  ansible.builtin.file:
    path: "{{ _novation_path | dirname }}"
    state: directory
    mode: "0755"
  vars:
    ansible_become: false
  delegate_to: localhost
  when: _novation_path | dirname is not exists

- name: Save the file on the controller
  ansible.builtin.copy:
    content: "{{ _novation_content }}"
    dest: "{{ _novation_path }}"
    mode: "0644"
  vars:
    ansible_become: false
  delegate_to: localhost
  when: _novation_path | novation_file_in_base64 | b64decode != _novation_content
