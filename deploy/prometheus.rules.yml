# Alerts of a Novation network, for Prometheus' rule_files. Every metric named here is one that a node serves.
groups:
  - name: novation
    rules:
      - alert: NovationNodeDown
        expr: up{job="novation"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The network goes on while a quorum is up; a second loss in four stops it."
      - alert: NovationNoFinality
        expr: increase(novation_blocks_final_total[2m]) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} saw no block become final for two minutes"
          description: "No quorum is in reach from there. Look at its peers in `novation status`."
      - alert: NovationFewPeers
        expr: novation_peers < scalar(max(count(novation_peer_connected) by (instance))) * 2 / 3
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} peers: fewer than a quorum needs"
      - alert: NovationPeerLost
        expr: count(novation_peer_connected) by (instance) - 1 - novation_peers > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value }} of its peers"
      - alert: NovationSlowFinality
        expr: histogram_quantile(0.99, sum(rate(novation_block_finality_seconds_bucket[5m])) by (le, instance)) > 2
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "p99 of finality at {{ $labels.instance }} is {{ $value }} s"
      - alert: NovationViewsSkipped
        expr: rate(novation_views_skipped_total[5m]) / rate(novation_views_entered_total[5m]) > 0.2
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "A fifth of the views are skipped: a leader is down or slow"
      - alert: NovationVotesWithheld
        expr: novation_amnesiac == 1
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} does not vote since its journal was lost"
      - alert: NovationShareMissing
        expr: novation_share_missing == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has no usable share of the group key, and the others have not repaired it"
          description: "A repair needs a quorum of other holders. Start those that are down, and stop no validator."
      - alert: NovationNoSpareShareHolder
        expr: novation_share_no_spare == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} knows of no spare holder of a share of the group key"
          description: "One more lost disk can lose the key. See the SHARE column of `novation validator status`."
      - alert: NovationStaleCertificates
        expr: novation_certificate_age_seconds > 30
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The newest certificate at {{ $labels.instance }} is {{ $value }} s old: proofs and withdrawals wait"
      - alert: NovationOutdated
        expr: novation_outdated == 1
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is too old for an upgrade that is decided, and will stop in front of it"
      - alert: NovationBehind
        expr: novation_syncing == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has been catching up for five minutes"
      - alert: NovationPeerBreaksRules
        expr: increase(novation_peer_faults_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} saw a peer break a rule; its log names the validator"
      - alert: NovationLaneForked
        expr: novation_lane_forks_total > 0
        labels: { severity: ticket }
        annotations:
          summary: "A validator signed two batches of one number; {{ $labels.instance }} holds the proof"
      - alert: NovationLedgerNearlyFull
        expr: novation_ledger_bytes / novation_ledger_map_max_bytes > 0.8
        labels: { severity: ticket }
        annotations:
          summary: "The ledger of {{ $labels.instance }} fills {{ $value | humanizePercentage }} of ledger.map_size"
      - alert: NovationSlowDisk
        expr: histogram_quantile(0.99, sum(rate(novation_journal_write_seconds_bucket[5m])) by (le, instance)) > 0.1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Durable writes at {{ $labels.instance }} take {{ $value }} s"
      - alert: NovationStalePrices
        expr: max(novation_oracle_age_seconds) by (underlying) > 10
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The index of {{ $labels.underlying }} is {{ $value }} s old: its books halt"
      - alert: NovationDefaultFundUsed
        expr: delta(novation_default_fund_usd[1h]) < 0 or novation_claims_usd > 0
        labels: { severity: ticket }
        annotations:
          summary: "A default went beyond its margin and the insurance fund"
