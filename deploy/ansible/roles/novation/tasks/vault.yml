# Runs on all hosts at once, because these services keep no state, and a restart takes seconds of a dispute period.
# The modules hide the URL by themselves. `no_log` on a task would hide its refusals too.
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

- name: Provide the vault's programs
  ansible.builtin.include_tasks: vault-programs.yml
  when: (_novation_has_watcher or _novation_has_payer) and _novation_key is defined

- name: Set up the vault's watcher and payer
  novation_vault_service:
    program: "{{ item }}"
    wanted: "{{ _novation_has_watcher if item == 'watch' else _novation_has_payer }}"
    vault: "{{ novation_vault }}"
    ethereum: "{{ novation_ethereum }}"
    ethereum_chain: "{{ novation_ethereum_chain }}"
    options: "{{ novation_vault_watch_options if item == 'watch' else novation_vault_pay_options }}"
  loop: [watch, pay]
  register: _novation_vault_services
  when: _novation_serves_vault and _novation_key is defined

- name: Say what the watcher and the payer still need
  ansible.builtin.debug:
    msg: "{{ _novation_notes }}"
  vars:
    _novation_notes: "{{ _novation_vault_services.results | default([]) | map(attribute='notes', default=[]) | flatten }}"
  when: _novation_notes | length > 0

- name: Say what the vault still needs  # noqa: run-once[task]
  ansible.builtin.debug:
    msg: >-
      This network takes deposits only through its vault. Deploy that with `novation-vault deploy`, as docs/vault.md says.
      Then set novation_vault and each validator's novation_ethereum, and run this playbook again.
  when: novation_vault == '' and novation_found.vault | default(false) and _novation_genesis_file | novation_has_sources
  run_once: true
