# Installs, configures and starts the hosts of an inventory. It never replaces an installed release: upgrade.yml does.
#
#   ansible-playbook -i inventory.yml deploy/ansible/site.yml
- name: Check the inventory
  ansible.builtin.import_playbook: check.yml

- name: Set up all hosts, and leave running services as they are
  hosts: novation_validators:novation_observers
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles:
    - novation

- name: Apply changed settings, one host at a time
  hosts: novation_validators:novation_observers
  gather_facts: false
  become: true
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Reconfigure the host
      ansible.builtin.import_role:
        name: novation
        tasks_from: reconfigure

- name: Enlist the standbys, set up the vault's services, and say what is left to do
  hosts: novation_validators:novation_observers
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Finish
      ansible.builtin.import_role:
        name: novation
        tasks_from: finish
