# The key and its password are made on the host. Only the public key comes to the controller.
- name: Create the identity key
  ansible.builtin.command:
    cmd: novation init --service --role {{ _novation_role }} --json
    creates: /etc/novation/identity.key
  register: _novation_init
  when: _novation_host.public_key == ''

- name: Note the public key
  ansible.builtin.set_fact:
    _novation_key: "{{ _novation_own_key }}"
    _novation_line: "{{ inventory_hostname }}={{ _novation_own_key }}@{{ _novation_endpoint }}"
  vars:
    _novation_own_key: "{{ _novation_host.public_key or (_novation_init.stdout | from_json).publicKey }}"

- name: Save the public key on the controller
  ansible.builtin.import_tasks: save.yml
  vars:
    _novation_path: "{{ _novation_keys_folder }}/{{ inventory_hostname }}"
    _novation_content: "{{ _novation_line }}\n"
