# What the tasks derive from the inventory.
_novation_role: "{{ 'validator' if 'novation_validators' in group_names else 'observer' }}"
_novation_standbys: "{{ groups.novation_standbys | default([]) | select('in', groups.novation_validators | default([])) | list }}"
_novation_is_ipv6: "{{ ':' in novation_address }}"
_novation_endpoint: "{{ '[' ~ novation_address ~ ']' if _novation_is_ipv6 else novation_address }}:{{ novation_port }}"
_novation_listen: "{{ '[::]' if _novation_is_ipv6 else '0.0.0.0' }}:{{ novation_port }}"

# Files on the controller. A relative path starts at the inventory's folder.
_novation_release_folder: "{{ [inventory_dir, novation_release | expanduser] | path_join | realpath }}"
_novation_genesis_file: "{{ [inventory_dir, novation_genesis | expanduser] | path_join }}"
# In base64, so that Ansible neither parses the file nor expands templates in it. It is empty while there is no file.
_novation_genesis: "{{ _novation_genesis_file | novation_file_in_base64 }}"
_novation_invitation_file: "{{ [inventory_dir, novation_invitation | expanduser] | path_join }}"
_novation_seat_file: "{{ inventory_dir }}/seat-settings.yml"
_novation_keys_folder: "{{ inventory_dir }}/public-keys"

_novation_inviter: "{{ ansible_play_hosts | map('extract', hostvars, '_novation_node') | list | novation_inviter }}"
_novation_has_chain: "{{ _novation_host.chain != '' or _novation_joined.chain is defined }}"

_novation_has_feeder: "{{ _novation_role == 'validator' and novation_feeder | bool }}"
_novation_has_attester: "{{ _novation_role == 'validator' and novation_vault != '' }}"
# The keys of a watcher and a payer are made before the vault is deployed, because its deployment names the freeze keys.
_novation_serves_vault: "{{ _novation_role == 'validator' and (novation_vault != '' or _novation_genesis_file | novation_has_vault) }}"
_novation_has_watcher: "{{ _novation_serves_vault and novation_vault_watcher | bool }}"
_novation_has_payer: "{{ _novation_serves_vault and inventory_hostname == groups | novation_payer(novation_vault_payer) }}"
# The release that the host has, or gets in this run.
_novation_version: "{{ _novation_file.version if _novation_file is defined else _novation_host.version }}"
_novation_units:
  novation.service: true
  novation-oracle.service: "{{ _novation_has_feeder }}"
  novation-backup.timer: "{{ novation_backup | bool }}"

_novation_base_settings:
  node:
    role: "{{ _novation_role }}"
    genesis: /etc/novation/genesis.json
  identity:
    password_file: credential:password
  network:
    listen: "{{ _novation_listen }}"
    gateways: "{{ novation_gateways | map('novation_public_key', _novation_keys_folder) | list }}"
_novation_given_settings: "{{ novation_settings | combine(novation_host_settings, recursive=true) }}"
# What the invitation of another operator has said about a seat. Its gateways join the inventory's.
_novation_saved_seat: "{{ _novation_seat_file | novation_file_in_base64 | b64decode | from_yaml | default({}, true) }}"
_novation_seat_settings: "{{ _novation_saved_seat if _novation_role == 'validator' else {} }}"
_novation_default_settings: "{{ _novation_base_settings | combine(_novation_seat_settings, recursive=true, list_merge='append_rp') }}"
_novation_node_text: "{{ _novation_default_settings | combine(_novation_given_settings, recursive=true) | novation_toml }}"
_novation_feeder_settings: "{{ novation_feeder_settings | novation_with_venues(_novation_host.venue_keys) }}"
_novation_feeder_text: "{{ _novation_feeder_settings | novation_toml if _novation_has_feeder else '' }}"
