# Finds mistakes in an inventory without connecting to any host. Both other playbooks begin with it.
# It includes localhost so that it also runs when the inventory names no host at all.
- name: Check the inventory
  hosts: all:localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check groups and variables
      ansible.builtin.import_role:
        name: novation
        tasks_from: check-inventory
