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
    novation_feeder_settings:
      venues:  # Besides Coinbase, Kraken and Deribit. Check each venue's terms.
        bitstamp: https://www.bitstamp.net
        gemini: https://api.gemini.com
        okx: https://www.okx.com
        bybit: https://api.bybit.com
novation_observers:
  hosts:
    gateway: {ansible_host: 192.0.2.14}
all:
  vars:
    ansible_user: root
    # A network that is founded without a vault can never get one.
    novation_found: {name: example, insurance: 100000, house_capital: 5000, key_host: gateway, vault: false}
    novation_settings:
      ledger: {history: pruned, keep_size: 200GiB}
