# Alerts of a Novation network, for Prometheus' rule_files. Scrape validators and observers as the job `novation`.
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
        # By height, because only validators count novation_blocks_final_total. `and` leaves out a node that is down.
        expr: changes(novation_height[2m]) == 0 and novation_height
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} saw no block become final for two minutes"
          description: "No quorum is in reach from there. Look at its peers in `novation status`."
      - alert: NovationFewPeers
        # novation_peer_connected has a series for every validator, a node's own (always 0) included. A quorum is two
        # thirds of them, rounded up, or all of three. An observer needs no quorum.
        expr: |
          (
            novation_peers < ceil(count without (validator) (novation_peer_connected) * 2 / 3) - 1
            or (novation_peers < 2 and count without (validator) (novation_peer_connected) == 3)
          )
          unless novation_validator == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} peers: fewer than a quorum needs"
      - alert: NovationPeerLost
        # An observer may follow only some validators, or none.
        expr: count without (validator) (novation_peer_connected) - 1 - novation_peers > 0 unless novation_validator == 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value }} of its peers"
      - alert: NovationSlowFinality
        # The blocks that a node catches up on are old, however fast the network is.
        expr: |
          histogram_quantile(0.99, sum(rate(novation_block_finality_seconds_bucket[5m])) by (le, instance)) > 2
          unless on (instance) max_over_time(novation_syncing[5m]) == 1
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
        expr: novation_certificate_age_seconds > 30 unless novation_syncing == 1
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
        # The maximum is ledger.map_size or, without one, what the disk has room for. Retention may keep a ledger just below.
        expr: novation_ledger_bytes / novation_ledger_map_max_bytes > 0.8 unless novation_ledger_days_left == +Inf
        labels: { severity: ticket }
        annotations:
          summary: "The ledger of {{ $labels.instance }} fills {{ $value | humanizePercentage }} of its space"
          description: "Set retention, enlarge the disk, or raise ledger.map_size if it is set."
      - alert: NovationDiskFilling
        expr: novation_ledger_days_left < 14
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $labels.instance }} has room for {{ $value | printf "%.1f" }} more days of its ledger'
          description: "Set retention, enlarge the disk, or raise ledger.map_size if it is set."
      - alert: NovationDiskNearlyFull
        # The estimate looks back 15 minutes, so a short burst of trading does not page.
        expr: novation_ledger_days_left < 3
        for: 20m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.instance }} will stop in {{ $value | printf "%.1f" }} days, when its ledger is full'
          description: "Set retention, enlarge the disk, or raise ledger.map_size if it is set."
      - alert: NovationLogLinesDropped
        expr: increase(novation_log_lines_dropped_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} drops log lines"
          description: "Whatever reads its standard error has stalled or gone, or the log's disk is full."
      - alert: NovationSlowDisk
        expr: histogram_quantile(0.99, sum(rate(novation_journal_write_seconds_bucket[5m])) by (le, instance)) > 0.1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Durable writes at {{ $labels.instance }} take {{ $value }} s"
      - alert: NovationStalePrices
        # By the freshest node: an old index on one that lags halts no book.
        expr: min(novation_oracle_age_seconds) by (underlying) > 10
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The index of {{ $labels.underlying }} is {{ $value }} s old: its books halt"
      - alert: NovationDefaultFundUsed
        # Without a liquidation, the fund shrank because a member withdrew.
        expr: |
          (
            delta(novation_default_fund_usd[1h]) < 0
            unless (increase(novation_liquidations_total[1h]) == 0 and max_over_time(novation_accounts_in_liquidation[1h]) == 0)
          )
          or novation_claims_usd > 0
        labels: { severity: ticket }
        annotations:
          summary: "A default went beyond its margin and the insurance fund"
