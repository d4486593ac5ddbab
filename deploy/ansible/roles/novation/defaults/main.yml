# docs/spec/operations/ansible.md explains each variable. An inventory must give a value of the same type as the default.
novation_release: "{{ role_path }}/../../../../.build/dist"
novation_format: auto

novation_found: {}
novation_genesis: genesis.json
novation_chain: ""
novation_invitation: invitation

novation_address: "{{ ansible_host | default(inventory_hostname) }}"
novation_port: 7470
novation_gateways: []
novation_settings: {}
novation_host_settings: {}
novation_feeder: true
novation_feeder_settings: {}
novation_backup: true

novation_vault: ""
novation_ethereum: ""
novation_ethereum_chain: 1
novation_vault_options: ""
novation_vault_watcher: true
novation_vault_watch_options: --metrics-listen 127.0.0.1:7488
novation_vault_payer: auto
novation_vault_pay_options: --metrics-listen 127.0.0.1:7489

novation_timeout: 300
novation_allow_stall: false
novation_allow_rollback: false
novation_allow_new_key: false

ansible_pipelining: true
