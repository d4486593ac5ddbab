# Runs on all hosts at once, because an attester keeps no state and its restart only delays attestations for a moment.
# The module hides the URL by itself. `no_log` on the task would hide its refusals too.
- name: Set up the vault's attester
  novation_attester:
    own_key: "{{ _novation_key }}"
    vault: "{{ novation_vault }}"
    ethereum: "{{ novation_ethereum }}"
    ethereum_chain: "{{ novation_ethereum_chain }}"
    options: "{{ novation_vault_options }}"
    timeout: "{{ novation_timeout }}"
  register: _novation_attester
  when: _novation_has_attester and _novation_key is defined

- name: Say what the attester still needs
  ansible.builtin.debug:
    msg: "{{ _novation_attester.notes }}"
  when: _novation_attester.notes | default([]) | length > 0

- name: Say what the vault still needs  # noqa: run-once[task]
  ansible.builtin.debug:
    msg: >-
      This network takes deposits only through its vault. Deploy that with `novation-vault deploy`, as docs/vault.md says.
      Then set novation_vault and each validator's novation_ethereum, and run this playbook again.
  when: novation_vault == '' and novation_found.vault | default(false) and _novation_genesis_file | novation_has_sources
  run_once: true
