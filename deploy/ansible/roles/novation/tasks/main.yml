# Safe to run on all hosts at once: it stops and restarts no node, and only checks the settings of one that runs.
- name: Compare the inventory with the chain before any host is touched
  ansible.builtin.import_tasks: compare.yml

- name: Choose the release's file for a new host, and verify it against SHA256SUMS
  ansible.builtin.set_fact:
    _novation_file: "{{ _novation_release_folder | novation_release_file(_novation_host, novation_format) }}"
  when: _novation_host.is_new

- name: Install Novation on a new host
  ansible.builtin.include_tasks: install.yml
  when: _novation_host.is_new

# Only Novation can tell the chain of a genesis.
- name: Look again at a new host that has its files from a backup
  ansible.builtin.include_tasks: look.yml
  when: _novation_host.is_new and _novation_host.has_genesis

# A dry run cannot go on without the executable and the key.
- name: Set the node up
  when: not ansible_check_mode or (_novation_host.public_key != '' and not _novation_host.is_new)
  block:
    - name: Provide the identity
      ansible.builtin.import_tasks: identity.yml

    - name: Found the network
      ansible.builtin.include_tasks: found.yml
      when: novation_found | length > 0 and _novation_genesis_file is not exists

    - name: Join by invitation
      ansible.builtin.import_tasks: join.yml
      when: not ansible_check_mode

    - name: Start the node
      ansible.builtin.import_tasks: start.yml
      when: _novation_has_chain or _novation_genesis_file is exists

    - name: Say what comes next
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} waits for a genesis. Its public key is {{ _novation_key }} and its address is
          {{ _novation_endpoint }}. Save the genesis of a new network as {{ _novation_genesis_file }}, and set novation_chain to
          its chain ID. To join a running network, save an invitation as {{ _novation_invitation_file }} instead.
          Then run this playbook again.
      when: not _novation_has_chain and _novation_genesis_file is not exists
