novation_validators:
  hosts:
    alpha: {ansible_host: 192.0.2.10}
    beta: {ansible_host: 192.0.2.11}
    gamma: {ansible_host: 192.0.2.12}
    delta: {ansible_host: 192.0.2.13}
  children:
    novation_standbys:
      hosts:
        spare: {ansible_host: 192.0.2.20}
  vars:
    novation_gateways: [gateway]
novation_observers:
  hosts:
    gateway: {ansible_host: 192.0.2.14}
all:
  vars:
    ansible_user: root
    novation_found:
      name: example
      insurance: 100000
      house_capital: 5000
      custodian: CUSTODIAN_PUBLIC_KEY
      listing_authority: LISTING_PUBLIC_KEY
      vault: false  # A network that is founded without a vault can never get one.
    novation_settings:
      ledger: {history: pruned, keep_size: 200GiB}
