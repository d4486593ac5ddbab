# Takes the hosts of an inventory to another release, one at a time, and stops at the first that does not come back.
# It changes no settings, so it also upgrades hosts that were set up by hand.
#
#   ansible-playbook -i inventory.yml deploy/ansible/upgrade.yml
- name: Check the inventory
  ansible.builtin.import_playbook: check.yml

- name: Check all hosts before any is touched
  hosts: novation_validators:novation_observers
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Plan the upgrade
      ansible.builtin.import_role:
        name: novation
        tasks_from: plan-upgrade

- name: Upgrade one host at a time
  hosts: novation_validators:novation_observers
  gather_facts: false
  become: true
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Upgrade the host
      ansible.builtin.import_role:
        name: novation
        tasks_from: upgrade
