# A firing and a quiet case for every alert: promtool test rules Tests/EndToEnd/Alerts/prometheus.rules.test.yml
# AlertTests checks that no alert lacks either, and that a real node or feeder exports every series here with these labels.
# It looks the vault's series up in the reference of metrics, and test-vault.sh finds them on a real attester.
rule_files: [../../../deploy/monitoring/prometheus.rules.yml]
evaluation_interval: 1m
tests:
  - name: a node misses one scrape, and later goes down
    interval: 1m
    input_series:
      - { series: 'up{job="novation",instance="a"}', values: '1 0 1 1 0x5' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationNodeDown, exp_alerts: [] }
      - { eval_time: 3m, alertname: NovationNodeDown, exp_alerts: [] }
      - eval_time: 6m
        alertname: NovationNodeDown
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a is not responding"
              description: "The network runs while a quorum is up. With four validators, a second failure stalls it."

  - name: the chain stalls after five minutes
    interval: 1m
    input_series:
      - { series: 'novation_height{job="novation",instance="a"}', values: '100+60x5 400x10' }
    alert_rule_test:
      - { eval_time: 5m, alertname: NovationNoFinality, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationNoFinality
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a has seen no block finalised for two minutes"
              description: "The node cannot reach a quorum, or its links are very slow. Check its peers with `novation status`."

  - name: an observer follows the chain and finalizes nothing itself
    interval: 1m
    input_series:
      - { series: 'novation_height{job="novation",instance="a"}', values: '100+60x10' }
      - { series: 'novation_blocks_final_total{job="novation",instance="a"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationNoFinality, exp_alerts: [] }

  - name: a node that is down has no height
    interval: 1m
    input_series:
      - { series: 'novation_height{job="novation",instance="a"}', values: '100 160 160 160 stale' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationNoFinality, exp_alerts: [] }

  - name: four validators, all up
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '3x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="3"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationPeerLost, exp_alerts: [] }
      - { eval_time: 10m, alertname: NovationFewPeers, exp_alerts: [] }

  - name: four validators, one down
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '2x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="3"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationPeerLost, exp_alerts: [] }
      - eval_time: 10m
        alertname: NovationPeerLost
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a is disconnected from 1 of its peers"
      - { eval_time: 10m, alertname: NovationFewPeers, exp_alerts: [] }

  - name: four validators, two down
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="3"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 10m
        alertname: NovationFewPeers
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a has 1 peers, too few for a quorum"

  - name: one validator
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationPeerLost, exp_alerts: [] }
      - { eval_time: 10m, alertname: NovationFewPeers, exp_alerts: [] }

  - name: three validators, one down
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 10m
        alertname: NovationFewPeers
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a has 1 peers, too few for a quorum"

  - name: six validators, two down
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '3x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="3"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="4"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="5"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationFewPeers, exp_alerts: [] }

  - name: seven validators, two down
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '4x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="3"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="4"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="5"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="6"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationFewPeers, exp_alerts: [] }

  - name: seven validators, three down
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '3x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="3"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="4"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="5"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="6"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 10m
        alertname: NovationFewPeers
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a has 3 peers, too few for a quorum"

  - name: an observer follows one validator of four
    interval: 1m
    input_series:
      - { series: 'novation_validator{job="novation",instance="a"}', values: '0x10' }
      - { series: 'novation_peers{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="0"}', values: '1x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="1"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="2"}', values: '0x10' }
      - { series: 'novation_peer_connected{job="novation",instance="a",validator="3"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationPeerLost, exp_alerts: [] }
      - { eval_time: 10m, alertname: NovationFewPeers, exp_alerts: [] }

  - name: finality slows down after ten minutes
    interval: 1m
    input_series:
      - { series: 'novation_block_finality_seconds_bucket{job="novation",instance="a",le="2"}', values: '0+60x10 600x20' }
      - { series: 'novation_block_finality_seconds_bucket{job="novation",instance="a",le="4"}', values: '0+60x10 600x20' }
      - { series: 'novation_block_finality_seconds_bucket{job="novation",instance="a",le="+Inf"}', values: '0+60x31' }
      - { series: 'novation_syncing{job="novation",instance="a"}', values: '0x31' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationSlowFinality, exp_alerts: [] }
      - eval_time: 20m
        alertname: NovationSlowFinality
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: "p99 finality latency at a is 4 s"

  - name: a node catches up on old blocks
    interval: 1m
    input_series:
      - { series: 'novation_block_finality_seconds_bucket{job="novation",instance="a",le="2"}', values: '0+60x10 600x20' }
      - { series: 'novation_block_finality_seconds_bucket{job="novation",instance="a",le="4"}', values: '0+60x10 600x20' }
      - { series: 'novation_block_finality_seconds_bucket{job="novation",instance="a",le="+Inf"}', values: '0+60x31' }
      - { series: 'novation_syncing{job="novation",instance="a"}', values: '0x10 1x20' }
    alert_rule_test:
      - { eval_time: 20m, alertname: NovationSlowFinality, exp_alerts: [] }

  - name: a leader of four fails after ten minutes
    interval: 1m
    input_series:
      - { series: 'novation_views_entered_total{job="novation",instance="a"}', values: '0+60x30' }
      - { series: 'novation_views_skipped_total{job="novation",instance="a"}', values: '0+1x10 25+15x19' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationViewsSkipped, exp_alerts: [] }
      - eval_time: 25m
        alertname: NovationViewsSkipped
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "More than 20 % of views are skipped: a leader is down or slow"

  - name: a distant leader of four is passed over, and later another fails
    interval: 1m
    input_series:
      - { series: 'novation_views_entered_total{job="novation",instance="a"}', values: '0+60x40' }
      - { series: 'novation_views_skipped_total{job="novation",instance="a"}', values: '0+15x20 330+30x19' }
      - { series: 'novation_views_passed_over_total{job="novation",instance="a"}', values: '0+15x40' }
      - { series: 'novation_tuning_passed_over{job="novation",instance="a",validator="tokyo"}', values: '1x40' }
      - { series: 'novation_tuning_passed_over{job="novation",instance="b",validator="tokyo"}', values: '1x40' }
    alert_rule_test:
      - { eval_time: 20m, alertname: NovationViewsSkipped, exp_alerts: [] }
      - { eval_time: 10m, alertname: NovationLeaderPassedOver, exp_alerts: [] }
      - eval_time: 20m
        alertname: NovationLeaderPassedOver
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, validator: tokyo }
            exp_annotations:
              summary: "tokyo is too slow to lead, so the others pass it over"
              description: "`novation tune status` shows its round trip. If distance explains that, silence this alert for it."
      - eval_time: 35m
        alertname: NovationViewsSkipped
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "More than 20 % of views are skipped: a leader is down or slow"

  - name: a single election, and later a long fallback that skips a quarter of the views
    interval: 1m
    input_series:
      - { series: 'novation_fallback_active{job="novation",instance="a"}', values: '0 0 1 0x7 1x15 0x5' }
      - { series: 'novation_fallback_elections_total{job="novation",instance="a"}', values: '0 0 1x8 46+45x15 721x5' }
      - { series: 'novation_views_entered_total{job="novation",instance="a"}', values: '0+60x32' }
      - { series: 'novation_views_skipped_total{job="novation",instance="a"}', values: '0x10 15+15x15 240x5' }
    alert_rule_test:
      - { eval_time: 3m, alertname: NovationFallbackActive, exp_alerts: [] }
      - { eval_time: 5m, alertname: NovationFallbackActive, exp_alerts: [] }
      - eval_time: 15m
        alertname: NovationFallbackActive
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a sees the network elect its leaders by coin: orders take longer"
              description: "Leaders do not get through in time. Check the links, disks and clocks, and stop no validator."
      - { eval_time: 25m, alertname: NovationViewsSkipped, exp_alerts: [] }
      - { eval_time: 30m, alertname: NovationFallbackActive, exp_alerts: [] }

  - name: the fallback keeps starting and ending between scrapes, and a syncing observer passes old elected blocks
    interval: 1m
    input_series:
      - { series: 'novation_fallback_active{job="novation",instance="a"}', values: '0x10' }
      - { series: 'novation_fallback_elections_total{job="novation",instance="a"}', values: '0+5x10' }
      - { series: 'novation_fallback_active{job="novation",instance="b"}', values: '1x10' }
      - { series: 'novation_syncing{job="novation",instance="b"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 10m
        alertname: NovationFallbackActive
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a sees the network elect its leaders by coin: orders take longer"
              description: "Leaders do not get through in time. Check the links, disks and clocks, and stop no validator."

  - name: a coin key is made, and later lost for long; another network has turned the fallback off
    interval: 1m
    input_series:
      - { series: 'novation_fallback_enabled{job="novation",instance="a"}', values: '1x30' }
      - { series: 'novation_fallback_available{job="novation",instance="a"}', values: '0 0 1x10 0x17' }
      - { series: 'novation_fallback_enabled{job="novation",instance="b"}', values: '0x30' }
      - { series: 'novation_fallback_available{job="novation",instance="b"}', values: '0x30' }
    alert_rule_test:
      - { eval_time: 15m, alertname: NovationFallbackUnavailable, exp_alerts: [] }
      - eval_time: 25m
        alertname: NovationFallbackUnavailable
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a sees no coin key: delaying each leader would stop the chain"
              description: "The validators cannot finish a key generation. Start those that are down."

  - name: a validator sends invalid election messages once
    interval: 1m
    input_series:
      - { series: 'novation_fallback_invalid_messages_total{job="novation",instance="a"}', values: '0x4 3x20' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationInvalidElectionMessages, exp_alerts: [] }
      - eval_time: 6m
        alertname: NovationInvalidElectionMessages
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a dropped invalid election messages from another validator"
      - { eval_time: 20m, alertname: NovationInvalidElectionMessages, exp_alerts: [] }

  - name: a fork is seen
    interval: 1m
    input_series:
      - { series: 'novation_forked{job="novation",instance="a"}', values: '0 0 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationForked, exp_alerts: [] }
      - { eval_time: 3m, alertname: NovationForked, exp_alerts: [] }
      - eval_time: 4m
        alertname: NovationForked
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a has seen two final histories"
              description: "Stop all payouts. `novation status` names the file with both certificates."

  - name: the chain ends
    interval: 1m
    input_series:
      - { series: 'novation_chain_ended{job="novation",instance="a"}', values: '0 0 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationChainEnded, exp_alerts: [] }
      - { eval_time: 4m, alertname: NovationChainEnded, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationChainEnded
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a knows that no block can follow"
              description: "Too many validators have lost their journals. Resume the network as docs/recovery.md describes."

  - name: files are written back, then stay lost
    interval: 1m
    input_series:
      - { series: 'novation_files_lost{job="novation",instance="a"}', values: '0 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationFilesLost, exp_alerts: [] }
      - { eval_time: 4m, alertname: NovationFilesLost, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationFilesLost
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a would not find its ledger, journal or shares after a restart"
              description: "Do not kill the node. `novation status` says what to do."

  - name: a validator's prices fail briefly, then for long
    interval: 1m
    input_series:
      - { series: 'novation_own_prices_faulty{job="novation",instance="a"}', values: '0 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationOwnPricesFaulty, exp_alerts: [] }
      - { eval_time: 4m, alertname: NovationOwnPricesFaulty, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationOwnPricesFaulty
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a publishes no prices, or wrong ones"
              description: "Check its feeder before the validator loses its seat."

  - name: the spare publisher is away briefly, then for long
    interval: 1m
    input_series:
      - { series: 'novation_price_no_spare{job="novation",instance="a"}', values: '0 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationNoSparePublisher, exp_alerts: [] }
      - { eval_time: 8m, alertname: NovationNoSparePublisher, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationNoSparePublisher
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a sees no spare price publisher"
              description: "One more failed feeder stops the market. `novation status` names the validators without prices."

  - name: votes are withheld briefly, then for long
    interval: 1m
    input_series:
      - { series: 'novation_amnesiac{job="novation",instance="a"}', values: '0 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationVotesWithheld, exp_alerts: [] }
      - { eval_time: 5m, alertname: NovationVotesWithheld, exp_alerts: [] }
      - eval_time: 6m
        alertname: NovationVotesWithheld
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a is not voting because its journal was lost"

  - name: a share is repaired, then stays missing
    interval: 1m
    input_series:
      - { series: 'novation_share_missing{job="novation",instance="a"}', values: '0 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationShareMissing, exp_alerts: [] }
      - { eval_time: 4m, alertname: NovationShareMissing, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationShareMissing
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a has no usable share of the group key, and the others have not repaired it"
              description: "A repair needs a quorum of other holders. Start those that are down, and stop no validator."

  - name: a share holder restarts, then stays away
    interval: 1m
    input_series:
      - { series: 'novation_share_no_spare{job="novation",instance="a"}', values: '0 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationNoSpareShareHolder, exp_alerts: [] }
      - { eval_time: 8m, alertname: NovationNoSpareShareHolder, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationNoSpareShareHolder
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a sees no spare holder of a group key share"
              description: "One more lost disk can lose the key. See the SHARE column of `novation validator status`."

  - name: a node catches up briefly, then for long
    interval: 1m
    input_series:
      - { series: 'novation_syncing{job="novation",instance="a"}', values: '0 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationBehind, exp_alerts: [] }
      - { eval_time: 8m, alertname: NovationBehind, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationBehind
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a has been catching up for five minutes"

  - name: certificates stop
    interval: 1m
    input_series:
      - { series: 'novation_certificate_age_seconds{job="novation",instance="a"}', values: '1x5 60+60x5' }
      - { series: 'novation_syncing{job="novation",instance="a"}', values: '0x11' }
    alert_rule_test:
      - { eval_time: 5m, alertname: NovationStaleCertificates, exp_alerts: [] }
      - eval_time: 7m
        alertname: NovationStaleCertificates
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "The newest certificate at a is 120 s old: proofs and withdrawals are delayed"

  - name: a node that catches up has no certificate yet
    interval: 1m
    input_series:
      - { series: 'novation_certificate_age_seconds{job="novation",instance="a"}', values: '0+60x10' }
      - { series: 'novation_syncing{job="novation",instance="a"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationStaleCertificates, exp_alerts: [] }

  - name: one operator keeps too many seats, while another node replays a set that is long gone
    interval: 1m
    input_series:
      - { series: 'novation_concentrated_operators{job="novation",instance="a"}', values: '0 1x14 0' }
      - { series: 'novation_concentrated_operators{job="novation",instance="b"}', values: '1x16' }
      - { series: 'novation_syncing{job="novation",instance="b"}', values: '1x16' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationConcentratedSeats, exp_alerts: [] }
      - eval_time: 12m
        alertname: NovationConcentratedSeats
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a sees one operator with more seats than may be faulty"
              description: "`novation status` names the operator. Replace one of its validators with another operator's."
      - { eval_time: 16m, alertname: NovationConcentratedSeats, exp_alerts: [] }

  - name: the only standby, which one validator never saw, takes a seat
    interval: 1m
    input_series:
      - { series: 'novation_standbys_ready{job="novation",instance="a"}', values: '1x19 0x19 1' }
      - { series: 'novation_standbys_ready{job="novation",instance="b"}', values: '0x40' }
    alert_rule_test:
      - { eval_time: 34m, alertname: NovationNoStandbyReady, exp_alerts: [] }
      - eval_time: 36m
        alertname: NovationNoStandbyReady
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation }
            exp_annotations:
              summary: "No standby is ready to replace a validator that fails"
              description: "`novation status` on a validator says what each standby lacks. Nominate one, or start its node and its feeder."
      - { eval_time: 40m, alertname: NovationNoStandbyReady, exp_alerts: [] }

  - name: validators are replaced by nodes that do not name the gateway, while another observer never was one
    interval: 1m
    input_series:
      - { series: 'novation_gateway_allowance{job="novation",instance="a"}', values: '20000 15000x9 5000x9' }
      - { series: 'novation_gateway_allowance{job="novation",instance="b"}', values: '0x20' }
    alert_rule_test:
      - { eval_time: 15m, alertname: NovationGatewayAllowanceLost, exp_alerts: [] }
      - eval_time: 17m
        alertname: NovationGatewayAllowanceLost
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a has lost most of its gateway allowance"
              description: "Validators are down, or new ones do not name this gateway in network.gateways."

  - name: an upgrade is decided
    interval: 1m
    input_series:
      - { series: 'novation_outdated{job="novation",instance="a"}', values: '0 0 1' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationOutdated, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationOutdated
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a is too old for a scheduled upgrade and will halt before it activates"

  - name: a peer breaks a rule once
    interval: 1m
    input_series:
      - { series: 'novation_peer_faults_total{job="novation",instance="a"}', values: '0x3 1x20' }
    alert_rule_test:
      - { eval_time: 3m, alertname: NovationPeerBreaksRules, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationPeerBreaksRules
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a detected a protocol violation by a peer; its log names the validator"
      - { eval_time: 20m, alertname: NovationPeerBreaksRules, exp_alerts: [] }

  - name: a batch is abandoned in time, and a later one stays locked
    interval: 1m
    input_series:
      - { series: 'novation_sealing_lock_seconds{job="novation",instance="a"}', values: '0 11 0 40 0x20' }
      - { series: 'novation_sealing_batches_abandoned_total{job="novation",instance="a"}', values: '0 0 1x20' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationSealedBatchLocked, exp_alerts: [] }
      - { eval_time: 1m, alertname: NovationSealedBatchAbandoned, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationSealedBatchAbandoned
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a saw the network abandon a batch of sealed orders"
              description: "Validators lacked shares of the sealing key. The orders did not execute, but may have been read."
      - eval_time: 3m
        alertname: NovationSealedBatchLocked
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a sees a batch of sealed orders that is neither opened nor abandoned"
              description: "No transaction executes meanwhile. Start the validators that are down."
      - { eval_time: 15m, alertname: NovationSealedBatchAbandoned, exp_alerts: [] }

  - name: a lane forks
    interval: 1m
    input_series:
      - { series: 'novation_lane_forks_total{job="novation",instance="a"}', values: '0 0 1' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationLaneForked, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationLaneForked
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "A validator signed two batches with the same sequence number; a holds the proof"

  - name: damage is not repaired
    interval: 1m
    input_series:
      - { series: 'novation_damaged_items{job="novation",instance="a"}', values: '1 1 0 1x6' }
    alert_rule_test:
      - { eval_time: 6m, alertname: NovationDataDamaged, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationDataDamaged
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a has damaged data that it cannot repair"
              description: "novation status names the file and the command that fixes it. Check the disk."

  - name: a hold on pruning is stuck
    interval: 1m
    input_series:
      - { series: 'novation_pruning_holds_stuck{job="novation",instance="a"}', values: '1 1 0 1x6' }
    alert_rule_test:
      - { eval_time: 6m, alertname: NovationPruningHeldBack, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationPruningHeldBack
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a cannot prune its ledger"
              description: "novation status names what holds the blocks, and how to release them."

  - name: a backup runs late, and the next one fails
    interval: 1m
    input_series:
      - { series: 'novation_backup_age_seconds{job="novation",instance="a"}', values: '100000 0 110000' }
    alert_rule_test:
      - { eval_time: 0m, alertname: NovationStaleBackup, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationStaleBackup
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a has completed no backup for over 30 hours"
              description: "See `systemctl status novation-backup`. If the node needs none, delete last-backup in its home."

  - name: a ledger grows
    interval: 1m
    input_series:
      - { series: 'novation_ledger_bytes{job="novation",instance="a"}', values: '70 90' }
      - { series: 'novation_ledger_map_max_bytes{job="novation",instance="a"}', values: '100 100' }
      - { series: 'novation_ledger_days_left{job="novation",instance="a"}', values: '60 20' }
    alert_rule_test:
      - { eval_time: 0m, alertname: NovationLedgerNearlyFull, exp_alerts: [] }
      - eval_time: 1m
        alertname: NovationLedgerNearlyFull
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "The ledger of a fills 90% of its space"
              description: "Set retention, enlarge the disk, or raise ledger.map_size if it is set."

  - name: retention holds a ledger near its limit
    interval: 1m
    input_series:
      - { series: 'novation_ledger_bytes{job="novation",instance="a"}', values: '90x40' }
      - { series: 'novation_ledger_map_max_bytes{job="novation",instance="a"}', values: '100x40' }
      - { series: 'novation_ledger_days_left{job="novation",instance="a"}', values: 'Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf' }
    alert_rule_test:
      - { eval_time: 40m, alertname: NovationLedgerNearlyFull, exp_alerts: [] }
      - { eval_time: 40m, alertname: NovationDiskFilling, exp_alerts: [] }
      - { eval_time: 40m, alertname: NovationDiskNearlyFull, exp_alerts: [] }

  - name: the days left run out
    interval: 1m
    input_series:
      - { series: 'novation_ledger_days_left{job="novation",instance="a"}', values: '14x39 3x39 2.5x39' }
    alert_rule_test:
      - { eval_time: 39m, alertname: NovationDiskFilling, exp_alerts: [] }
      - eval_time: 79m
        alertname: NovationDiskFilling
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a has room for 3.0 more days of its ledger"
              description: "Set retention, enlarge the disk, or raise ledger.map_size if it is set."
      - { eval_time: 79m, alertname: NovationDiskNearlyFull, exp_alerts: [] }
      - eval_time: 110m
        alertname: NovationDiskNearlyFull
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a will stop in 2.5 days, when its ledger is full"
              description: "Set retention, enlarge the disk, or raise ledger.map_size if it is set."

  - name: a burst of trading lowers the estimate for a while
    interval: 1m
    input_series:
      - { series: 'novation_ledger_days_left{job="novation",instance="a"}', values: '90 2x16 90x30' }
    alert_rule_test:
      - { eval_time: 17m, alertname: NovationDiskNearlyFull, exp_alerts: [] }
      - { eval_time: 17m, alertname: NovationDiskFilling, exp_alerts: [] }
      - { eval_time: 35m, alertname: NovationDiskFilling, exp_alerts: [] }

  - name: the log stalls once
    interval: 1m
    input_series:
      - { series: 'novation_log_lines_dropped_total{job="novation",instance="a"}', values: '0x3 40x20' }
    alert_rule_test:
      - { eval_time: 3m, alertname: NovationLogLinesDropped, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationLogLinesDropped
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a is dropping log lines"
              description: "The reader of its standard error has stalled or exited, or the log's disk is full."
      - { eval_time: 20m, alertname: NovationLogLinesDropped, exp_alerts: [] }

  - name: the disk does not answer for a moment, and later for three minutes
    interval: 1m
    input_series:
      - { series: 'novation_disk_stuck{job="novation",instance="a"}', values: '0 1 0 0 1 1 1 0 0' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationDiskStuck, exp_alerts: [] }
      - { eval_time: 2m, alertname: NovationDiskStuck, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationDiskStuck
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "The disk of a does not answer"
              description: "`novation status` names the directory. Check its device or mount, and the kernel's log."
      - { eval_time: 7m, alertname: NovationDiskStuck, exp_alerts: [] }

  - name: the disk slows down after fifteen minutes
    interval: 1m
    input_series:
      - { series: 'novation_journal_write_seconds_bucket{job="novation",instance="a",le="0.1"}', values: '0+60x15 900x20' }
      - { series: 'novation_journal_write_seconds_bucket{job="novation",instance="a",le="0.3"}', values: '0+60x15 900x20' }
      - { series: 'novation_journal_write_seconds_bucket{job="novation",instance="a",le="+Inf"}', values: '0+60x36' }
    alert_rule_test:
      - { eval_time: 15m, alertname: NovationSlowDisk, exp_alerts: [] }
      - eval_time: 30m
        alertname: NovationSlowDisk
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: "Durable writes at a take 0.3 s"

  - name: an observer writes no journal
    interval: 1m
    input_series:
      - { series: 'novation_journal_write_seconds_bucket{job="novation",instance="a",le="0.1"}', values: '0x20' }
      - { series: 'novation_journal_write_seconds_bucket{job="novation",instance="a",le="+Inf"}', values: '0x20' }
    alert_rule_test:
      - { eval_time: 20m, alertname: NovationSlowDisk, exp_alerts: [] }

  - name: one node lags, then prices stop everywhere
    interval: 1m
    input_series:
      - { series: 'novation_oracle_age_seconds{job="novation",instance="a",underlying="BTC"}', values: '1x5 60+60x5' }
      - { series: 'novation_oracle_age_seconds{job="novation",instance="b",underlying="BTC"}', values: '0+60x11' }
    alert_rule_test:
      - { eval_time: 5m, alertname: NovationStalePrices, exp_alerts: [] }
      - eval_time: 7m
        alertname: NovationStalePrices
        exp_alerts:
          - exp_labels: { severity: page, underlying: BTC }
            exp_annotations:
              summary: "The index price of BTC is 120 s old: trading is suspended"

  - name: ETH gets its first price late, then BTC is disputed, while one node catches up and one lags
    interval: 1m
    input_series:
      - { series: 'novation_underlying_condition{job="novation",instance="a",underlying="ETH",condition="open"}', values: '0x3 1x6' }
      - { series: 'novation_underlying_condition{job="novation",instance="a",underlying="BTC",condition="open"}', values: '1x6 0x3' }
      - { series: 'novation_underlying_condition{job="novation",instance="b",underlying="BTC",condition="open"}', values: '0x10' }
      - { series: 'novation_underlying_condition{job="novation",instance="b",underlying="BTC",condition="unknown"}', values: '1x10' }
      - { series: 'novation_underlying_condition{job="novation",instance="c",underlying="BTC",condition="open"}', values: '0x10' }
      - { series: 'novation_oracle_age_seconds{job="novation",instance="a",underlying="BTC"}', values: '1x10' }
      - { series: 'novation_oracle_age_seconds{job="novation",instance="c",underlying="BTC"}', values: '60+60x10' }
    alert_rule_test:
      - eval_time: 2m
        alertname: NovationUnderlyingNotOpen
        exp_alerts:
          - exp_labels: { severity: page, underlying: ETH }
            exp_annotations:
              summary: "ETH is not open for trading"
              description: "It is halted, or a price is missing, old or disputed. `novation status` says which."
      - { eval_time: 5m, alertname: NovationUnderlyingNotOpen, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationUnderlyingNotOpen
        exp_alerts:
          - exp_labels: { severity: page, underlying: BTC }
            exp_annotations:
              summary: "BTC is not open for trading"
              description: "It is halted, or a price is missing, old or disputed. `novation status` says which."

  - name: a surface is carried until it is overdue, while a node catches up on an earlier outage
    interval: 1m
    input_series:
      - { series: 'novation_surface_carried_expiries{job="novation",instance="a",underlying="BTC"}', values: '0 3 0 3x8 0x3' }
      - { series: 'novation_surface_overdue_expiries{job="novation",instance="a",underlying="BTC"}', values: '0x8 3x2 0x3' }
      - { series: 'novation_surface_carry_left_seconds{job="novation",instance="a",underlying="BTC"}', values: '21600x2 3720-60x5 0x2 21600x3' }
      - { series: 'novation_surface_carried_expiries{job="novation",instance="b",underlying="ETH"}', values: '3x15' }
      - { series: 'novation_surface_overdue_expiries{job="novation",instance="b",underlying="ETH"}', values: '0x7 3x7' }
      - { series: 'novation_surface_carry_left_seconds{job="novation",instance="b",underlying="ETH"}', values: '60x15' }
      - { series: 'novation_syncing{job="novation",instance="b"}', values: '1x15' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationSurfaceCarried, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationSurfaceCarried
        exp_alerts:
          - exp_labels: { severity: ticket, underlying: BTC }
            exp_annotations:
              summary: "3 expiries of BTC are priced on a carried surface"
              description: "No quorum reports forwards and volatilities. Check the feeders' option venues."
      - { eval_time: 6m, alertname: NovationSurfaceNearlyOverdue, exp_alerts: [] }
      - eval_time: 7m
        alertname: NovationSurfaceNearlyOverdue
        exp_alerts:
          - exp_labels: { severity: page, underlying: BTC }
            exp_annotations:
              summary: "The carried surface of BTC takes new option risk for only 3480 s more"
              description: "Give a quorum of feeders an option venue, or have a quorum raise surfaceCarrySeconds."
      - { eval_time: 8m, alertname: NovationSurfaceOverdue, exp_alerts: [] }
      - { eval_time: 10m, alertname: NovationSurfaceNearlyOverdue, exp_alerts: [] }
      - eval_time: 10m
        alertname: NovationSurfaceOverdue
        exp_alerts:
          - exp_labels: { severity: page, underlying: BTC }
            exp_annotations:
              summary: "3 expiries of BTC have an overdue surface, and take no new option risk"
              description: "Closing, futures, withdrawals and liquidation go on, at old volatilities. Check the feeders' option venues."
      - { eval_time: 13m, alertname: NovationSurfaceOverdue, exp_alerts: [] }
      - { eval_time: 13m, alertname: NovationSurfaceCarried, exp_alerts: [] }

  - name: a deposit waits, beside a node that replays an old one
    interval: 1m
    input_series:
      - { series: 'novation_waiting_deposits{job="novation",instance="a"}', values: '0 0 2 2 0' }
      - { series: 'novation_waiting_deposits{job="novation",instance="b"}', values: '5x4' }
      - { series: 'novation_syncing{job="novation",instance="b"}', values: '1x4' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationDepositWaiting, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationDepositWaiting
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "2 deposits exceed what the custodian can credit at once, and wait"
              description: "Compare `novation query waiting-deposits` with the bank's statement, and have a quorum correct what is false."
      - { eval_time: 4m, alertname: NovationDepositWaiting, exp_alerts: [] }

  - name: a short limit on carrying pages nobody while surfaces are observed
    interval: 1m
    input_series:
      - { series: 'novation_surface_carried_expiries{job="novation",instance="a",underlying="BTC"}', values: '0x5' }
      - { series: 'novation_surface_overdue_expiries{job="novation",instance="a",underlying="BTC"}', values: '0x5' }
      - { series: 'novation_surface_carry_left_seconds{job="novation",instance="a",underlying="BTC"}', values: '600x5' }
    alert_rule_test:
      - { eval_time: 5m, alertname: NovationSurfaceNearlyOverdue, exp_alerts: [] }

  - name: a feeder loses sources, beside one that has a single option venue by design
    interval: 1m
    input_series:
      - { series: 'novation_oracle_sources{job="novation",instance="a",kind="index",underlying="BTC"}', values: '4x2 1x3 4x10' }
      - { series: 'novation_oracle_sources{job="novation",instance="a",kind="option",underlying="BTC"}', values: '3x7 1x3 0x4' }
      - { series: 'novation_oracle_sources{job="novation",instance="b",kind="option",underlying="BTC"}', values: '1x16' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationOneSourceLeft, exp_alerts: [] }
      - eval_time: 5m
        alertname: NovationOneSourceLeft
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a, kind: index, underlying: BTC }
            exp_annotations:
              summary: "a has one index source left for BTC"
              description: "`novation status` names it, and the feeder's log says why the others are dropped."
      - { eval_time: 7m, alertname: NovationOneSourceLeft, exp_alerts: [] }
      - eval_time: 10m
        alertname: NovationOneSourceLeft
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a, kind: option, underlying: BTC }
            exp_annotations:
              summary: "a has one option source left for BTC"
              description: "`novation status` names it, and the feeder's log says why the others are dropped."
      - { eval_time: 13m, alertname: NovationNoOptionSource, exp_alerts: [] }
      - eval_time: 14m
        alertname: NovationNoOptionSource
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a, kind: option, underlying: BTC }
            exp_annotations:
              summary: "a has no live option source for BTC, and repeats old volatilities"

  - name: a quorum confirms a measure, while a node catches up on it
    interval: 1m
    input_series:
      - { series: 'novation_unconfirmed_measures{job="novation",instance="a",underlying="BTC"}', values: '0 1 0' }
      - { series: 'novation_unconfirmed_measures{job="novation",instance="b",underlying="BTC"}', values: '0 0 1' }
      - { series: 'novation_syncing{job="novation",instance="b"}', values: '1x2' }
    alert_rule_test:
      - eval_time: 1m
        alertname: NovationUnconfirmedMeasure
        exp_alerts:
          - exp_labels: { severity: page, underlying: BTC }
            exp_annotations:
              summary: "A measure for BTC lapses within an hour, or five minutes if it doubts the price, unless a quorum confirms it"
      - { eval_time: 2m, alertname: NovationUnconfirmedMeasure, exp_alerts: [] }

  - name: a member withdraws from the default fund
    interval: 1m
    input_series:
      - { series: 'novation_default_fund_usd{job="novation",instance="a"}', values: '900 900 500' }
      - { series: 'novation_liquidations_total{job="novation",instance="a"}', values: '7x2' }
      - { series: 'novation_accounts_in_liquidation{job="novation",instance="a"}', values: '0x2' }
      - { series: 'novation_claims_usd{job="novation",instance="a"}', values: '0x2' }
    alert_rule_test:
      - { eval_time: 2m, alertname: NovationDefaultFundUsed, exp_alerts: [] }

  - name: a liquidation draws on the default fund
    interval: 1m
    input_series:
      - { series: 'novation_default_fund_usd{job="novation",instance="a"}', values: '900 900 500' }
      - { series: 'novation_liquidations_total{job="novation",instance="a"}', values: '7 8 9' }
      - { series: 'novation_accounts_in_liquidation{job="novation",instance="a"}', values: '0x2' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationDefaultFundUsed, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationDefaultFundUsed
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "A default loss exceeded the account's margin and the insurance fund"

  - name: gains are cut
    interval: 1m
    input_series:
      - { series: 'novation_claims_usd{job="novation",instance="a"}', values: '0 50' }
    alert_rule_test:
      - { eval_time: 0m, alertname: NovationDefaultFundUsed, exp_alerts: [] }
      - eval_time: 1m
        alertname: NovationDefaultFundUsed
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "A default loss exceeded the account's margin and the insurance fund"

  - name: one insurance fund drains slowly, and another has always been empty
    interval: 5m
    input_series:
      - { series: 'novation_insurance_fund_usd{job="novation",instance="a"}', values: '1000-5x30 850x300' }
      - { series: 'novation_insurance_fund_usd{job="novation",instance="b"}', values: '0x330' }
    alert_rule_test:
      - { eval_time: 95m, alertname: NovationInsuranceFundFalling, exp_alerts: [] }
      - eval_time: 105m
        alertname: NovationInsuranceFundFalling
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "The insurance fund is more than 10% below its peak of the last day"
      - { eval_time: 26h, alertname: NovationInsuranceFundFalling, exp_alerts: [] }

  - name: Cover 2 outgrows the default fund until the members pay in
    interval: 1m
    input_series:
      - { series: 'novation_default_fund_usd{job="novation",instance="a"}', values: '500x24 800x5' }
      - { series: 'novation_default_fund_required_usd{job="novation",instance="a"}', values: '400x4 800x25' }
    alert_rule_test:
      - { eval_time: 19m, alertname: NovationCover2Unfunded, exp_alerts: [] }
      - eval_time: 21m
        alertname: NovationCover2Unfunded
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "The default fund does not cover the two largest stress losses"
              description: "`novation risk stress` lists the owners with the largest uncovered losses."
      - { eval_time: 26m, alertname: NovationCover2Unfunded, exp_alerts: [] }

  - name: the backstop provider is briefly out of margin, and later leaves until another registers
    interval: 1m
    input_series:
      - { series: 'novation_backstop_missing{job="novation",instance="a"}', values: '0 1x3 0x4 1x9 0x3' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationBackstopMissing, exp_alerts: [] }
      - { eval_time: 14m, alertname: NovationBackstopMissing, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationBackstopMissing
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "Leveraged positions have no backstop provider with spare margin"
              description: "A crash would tear up what the order book does not take. A funded account can register with `novation liquidation backstop`."
      - { eval_time: 21m, alertname: NovationBackstopMissing, exp_alerts: [] }

  - name: a validator loses two minutes of an hour
    interval: 1m
    input_series:
      - { series: 'novation_reliability_ratio{job="novation",instance="a",window="1h",deadline="1"}', values: '1x4 0.966x10' }
      - { series: 'novation_reliability_window_seconds{job="novation",instance="a",window="1h"}', values: '3600x15' }
    alert_rule_test:
      - { eval_time: 9m, alertname: NovationLowReliability, exp_alerts: [] }
      - eval_time: 10m
        alertname: NovationLowReliability
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a, window: 1h, deadline: "1" }
            exp_annotations:
              summary: "96.6% of orders at a were final within 1 s in the last hour"
              description: "`novation reliability` shows whether this node was down or the network stalled."

  - name: a quick restart, distant validators and an outage earlier in the day
    interval: 1m
    input_series:
      - { series: 'novation_reliability_ratio{job="novation",instance="a",window="1h",deadline="1"}', values: '0.997x10' }
      - { series: 'novation_reliability_ratio{job="novation",instance="a",window="1h",deadline="0.05"}', values: '0x10' }
      - { series: 'novation_reliability_ratio{job="novation",instance="a",window="24h",deadline="1"}', values: '0.9x10' }
      - { series: 'novation_reliability_window_seconds{job="novation",instance="a",window="1h"}', values: '3600x10' }
      - { series: 'novation_reliability_window_seconds{job="novation",instance="a",window="24h"}', values: '86400x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationLowReliability, exp_alerts: [] }

  - name: a new validator waited for the others to start
    interval: 1m
    input_series:
      - { series: 'novation_reliability_ratio{job="novation",instance="a",window="1h",deadline="1"}', values: '0.9x10' }
      - { series: 'novation_reliability_window_seconds{job="novation",instance="a",window="1h"}', values: '60+60x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationLowReliability, exp_alerts: [] }

  - name: a feeder misses one scrape, and later goes down
    interval: 1m
    input_series:
      - { series: 'up{job="novation-oracle",instance="a"}', values: '1 0 1 1 0x5' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationFeederDown, exp_alerts: [] }
      - { eval_time: 6m, alertname: NovationNodeDown, exp_alerts: [] }
      - eval_time: 6m
        alertname: NovationFeederDown
        exp_alerts:
          - exp_labels: { severity: page, job: novation-oracle, instance: a }
            exp_annotations: { summary: "The price feeder a is not responding" }

  - name: a feeder's venues disagree after five minutes
    interval: 1m
    input_series:
      - { series: 'novation_feeder_lines_total{job="novation-oracle",instance="a",verdict="accepted"}', values: '0+100x5 500x10' }
      - { series: 'novation_feeder_index_up{job="novation-oracle",instance="a",underlying="BTC"}', values: '1x5 0x10' }
      - { series: 'novation_feeder_unpriced_expiries{job="novation-oracle",instance="a",underlying="BTC"}', values: '0x5 4x10' }
    alert_rule_test:
      - { eval_time: 5m, alertname: NovationFeederSilent, exp_alerts: [] }
      - { eval_time: 6m, alertname: NovationFeederWithoutIndex, exp_alerts: [] }
      - { eval_time: 9m, alertname: NovationUnpricedExpiries, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationFeederSilent
        exp_alerts:
          - exp_labels: { severity: page, job: novation-oracle, instance: a, verdict: accepted }
            exp_annotations: { summary: "The validator has accepted no price from a for two minutes" }
      - eval_time: 9m
        alertname: NovationFeederWithoutIndex
        exp_alerts:
          - exp_labels: { severity: page, job: novation-oracle, instance: a, underlying: BTC }
            exp_annotations: { summary: "a has no index for BTC: the venues are missing or disagree" }

  - name: one venue flickers and then fails, and later another one lies
    interval: 1m
    input_series:
      - { series: 'novation_feeder_source_up{job="novation-oracle",instance="a",source="coinbase",underlying="BTC"}', values: '1 1 1 0 1 1 0x14' }
      - { series: 'novation_feeder_source_up{job="novation-oracle",instance="a",source="kraken",underlying="BTC"}', values: '1x14 0x5' }
      - { series: 'novation_feeder_source_up{job="novation-oracle",instance="a",source="deribit",underlying="BTC"}', values: '1x20' }
      - { series: 'novation_feeder_source_up{job="novation-oracle",instance="a",source="deribit-chain",underlying="BTC"}', values: '1x20' }
      - { series: 'novation_feeder_source_up{job="novation-oracle",instance="a",source="okx-chain",underlying="BTC"}', values: '1x20' }
    alert_rule_test:
      - { eval_time: 6m, alertname: NovationPriceSourceDropped, exp_alerts: [] }
      - { eval_time: 14m, alertname: NovationSingleVenue, exp_alerts: [] }
      - eval_time: 14m
        alertname: NovationPriceSourceDropped
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation-oracle, instance: a, source: coinbase, underlying: BTC }
            exp_annotations: { summary: "a has dropped coinbase for BTC" }
      - eval_time: 17m
        alertname: NovationSingleVenue
        exp_alerts:
          - exp_labels: { severity: page, job: novation-oracle, instance: a, underlying: BTC }
            exp_annotations: { summary: "a prices BTC from one venue alone" }

  - name: one venue's chain stops while another's goes on
    interval: 1m
    input_series:
      - { series: 'novation_feeder_source_age_seconds{job="novation-oracle",instance="a",source="deribit-chain",underlying="BTC"}', values: '5+60x15' }
      - { series: 'novation_feeder_source_age_seconds{job="novation-oracle",instance="a",source="okx-chain",underlying="BTC"}', values: '5x15' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationOldOptionChain, exp_alerts: [] }

  - name: Deribit's chain stops and expires
    interval: 1m
    input_series:
      - { series: 'novation_feeder_source_age_seconds{job="novation-oracle",instance="a",source="deribit-chain",underlying="BTC"}', values: '5+60x15' }
      - { series: 'novation_feeder_index_up{job="novation-oracle",instance="a",underlying="BTC"}', values: '1x15' }
      - { series: 'novation_feeder_unpriced_expiries{job="novation-oracle",instance="a",underlying="BTC"}', values: '0x9 4x5' }
    alert_rule_test:
      - { eval_time: 2m, alertname: NovationOldOptionChain, exp_alerts: [] }
      - eval_time: 3m
        alertname: NovationOldOptionChain
        exp_alerts:
          - exp_labels: { severity: page, job: novation-oracle, instance: a, underlying: BTC }
            exp_annotations: { summary: "The volatilities of BTC at a are 185 s old" }
      - eval_time: 12m
        alertname: NovationUnpricedExpiries
        exp_alerts:
          - exp_labels: { severity: page, job: novation-oracle, instance: a, underlying: BTC }
            exp_annotations: { summary: "a cannot price 4 expiries of BTC" }

  - name: a challenged checkpoint is reverted, and its shard is paid out between two scrapes
    interval: 1m
    input_series:
      - { series: 'novation_shard_disputes{job="novation",instance="a"}', values: '0x4 1x2 0x80' }
      - { series: 'novation_shards{job="novation",instance="a",state="valuing"}', values: '0x90' }
      - { series: 'novation_shard_closures{job="novation",instance="a",reason="invalid"}', values: '0x7 1x80' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationShardDispute, exp_alerts: [] }
      - eval_time: 6m
        alertname: NovationShardDispute
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a sees a challenged shard checkpoint"
              description: "A quorum must replay it in time. Check that `novation shard attest` runs beside each validator."
      - { eval_time: 6m, alertname: NovationShardClosed, exp_alerts: [] }
      - { eval_time: 9m, alertname: NovationShardDispute, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationShardClosed
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a saw a shard close"
              description: "`novation shard status` shows why. Its owners are paid once a quorum has valued it."
      - { eval_time: 75m, alertname: NovationShardClosed, exp_alerts: [] }

  - name: nobody attests a shard, which then halts and is never valued
    interval: 1m
    input_series:
      - { series: 'novation_shard_unposted{job="novation",instance="a"}', values: '0+1x19 0x80' }
      - { series: 'novation_shards_near_halt{job="novation",instance="a"}', values: '0x14 1x14 0x70' }
      - { series: 'novation_shards{job="novation",instance="a",state="valuing"}', values: '0x29 1x70' }
    alert_rule_test:
      - { eval_time: 6m, alertname: NovationShardUnattested, exp_alerts: [] }
      - eval_time: 9m
        alertname: NovationShardUnattested
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a sees signed shard checkpoints that no quorum attests"
              description: "The attesters are down, or cannot download the segments."
      - { eval_time: 14m, alertname: NovationShardNearHalt, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationShardNearHalt
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a sees a shard that does not answer its messages"
              description: "It will be closed, and its validators slashed. Check its relayer, its signers and the attesters."
      - eval_time: 95m
        alertname: NovationShardClosed
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "a saw a shard close"
              description: "`novation shard status` shows why. Its owners are paid once a quorum has valued it."

  - name: a shard's relayer stops
    interval: 1m
    input_series:
      - { series: 'novation_is_shard{job="novation",instance="a"}', values: '1x10' }
      - { series: 'novation_oracle_age_seconds{job="novation",instance="a",underlying="BTC"}', values: '1x4 61+60x5' }
      - { series: 'novation_oracle_age_seconds{job="novation",instance="a",underlying="ETH"}', values: '1x4 61+60x5' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationShardPricesStale, exp_alerts: [] }
      - eval_time: 7m
        alertname: NovationShardPricesStale
        exp_alerts:
          - exp_labels: { severity: page, job: novation, instance: a }
            exp_annotations:
              summary: "The shard of a gets no prices from its anchor"
              description: "Check `novation link relay` from the anchor to this shard."

  - name: a link's relayer stops, on a network that is no shard and has old prices
    interval: 1m
    input_series:
      - { series: 'novation_link_overdue_seconds{job="novation",instance="a"}', values: '0+60x15' }
      - { series: 'novation_is_shard{job="novation",instance="a"}', values: '0x15' }
      - { series: 'novation_oracle_age_seconds{job="novation",instance="a",underlying="BTC"}', values: '60+60x15' }
    alert_rule_test:
      - { eval_time: 10m, alertname: NovationLinkOverdue, exp_alerts: [] }
      - eval_time: 12m
        alertname: NovationLinkOverdue
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a holds a packet that is unsettled long after its deadline"
              description: "The link has no relayer, or its peer is down. `novation link list` shows which link."
      - { eval_time: 12m, alertname: NovationShardPricesStale, exp_alerts: [] }

  - name: two nodes verify private batches late, and one of them is catching up
    interval: 1m
    input_series:
      - { series: 'novation_private_stall_seconds_sum{job="novation",instance="a"}', values: '0x5 0.5+0.5x9' }
      - { series: 'novation_private_stall_seconds_sum{job="novation",instance="b"}', values: '0x5 0.5+0.5x9' }
      - { series: 'novation_syncing{job="novation",instance="a"}', values: '0x15' }
      - { series: 'novation_syncing{job="novation",instance="b"}', values: '0x5 1x5 0x3' }
    alert_rule_test:
      - { eval_time: 7m, alertname: NovationSlowProofs, exp_alerts: [] }
      - eval_time: 14m
        alertname: NovationSlowProofs
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation, instance: a }
            exp_annotations:
              summary: "a holds up blocks to verify the batches of private books"
              description: "Its processors are overloaded, or a book's spacing is too short for the book's size."

  - name: a service misses one scrape, and later goes down
    interval: 1m
    input_series:
      - { series: 'up{job="novation-service",instance="a"}', values: '1 0 1 1 0x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceDown, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceDown
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service, instance: a }
            exp_annotations: { summary: "The service a is not responding" }

  - name: a service has a lasting problem of kind node
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="node"}', values: '0 1 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceWithoutNode, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceWithoutNode
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service, instance: a, kind: node }
            exp_annotations: { summary: "a reaches no node" }

  - name: a service has a lasting problem of kind stale
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="stale"}', values: '0 1 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceStaleView, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceStaleView
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service, instance: a, kind: stale }
            exp_annotations: { summary: "a has no node with the newest state" }

  - name: a service has a lasting problem of kind duty
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="duty"}', values: '0 1 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceFailing, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceFailing
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service, instance: a, kind: duty }
            exp_annotations: { summary: "a cannot do its duty; see its log" }

  - name: a service has a lasting problem of kind deadline
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="deadline"}', values: '0 0 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceDeadline, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceDeadline
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service, instance: a, kind: deadline }
            exp_annotations: { summary: "Half of the time for a duty of a is gone" }

  - name: a service has a lasting problem of kind funds
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="funds"}', values: '0 0 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceLowFunds, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceLowFunds
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service, instance: a, kind: funds }
            exp_annotations: { summary: "The key of a cannot pay for its duty" }

  - name: a service has a lasting problem of kind clock
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="clock"}', values: '0 1 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceClockSkew, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceClockSkew
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation-service, instance: a, kind: clock }
            exp_annotations: { summary: "The clock of a differs from the chain's" }

  - name: a service has a lasting problem of kind fallback
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="fallback"}', values: '0 1 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServiceNodeUnusable, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServiceNodeUnusable
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation-service, instance: a, kind: fallback }
            exp_annotations: { summary: "One of the nodes of a is down or stale" }

  - name: a service has a lasting problem of kind external
    interval: 1m
    input_series:
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="external"}', values: '0 1 0 0 1x15' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationServicePartlyBlocked, exp_alerts: [] }
      - eval_time: 16m
        alertname: NovationServicePartlyBlocked
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation-service, instance: a, kind: external }
            exp_annotations: { summary: "a cannot serve a link or reach a source; see its log" }

  - name: two attesters find a shortfall, which raises one alert at once
    interval: 1m
    input_series:
      - { series: 'novation_vault_surplus_usd{job="novation-service",instance="a"}', values: '5 0 -250 -250' }
      - { series: 'novation_vault_surplus_usd{job="novation-service",instance="b"}', values: '5 0 0 -250' }
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="funds"}', values: '0 0 1 1' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationVaultShortfall, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationVaultShortfall
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service }
            exp_annotations:
              summary: "The vault holds 250 USD less than the books say"
              description: "Freeze the vault. Then compare `novation vault status` on several operators' Ethereum nodes."
      - eval_time: 3m
        alertname: NovationVaultShortfall
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service }
            exp_annotations:
              summary: "The vault holds 250 USD less than the books say"
              description: "Freeze the vault. Then compare `novation vault status` on several operators' Ethereum nodes."
      - { eval_time: 3m, alertname: NovationServiceLowFunds, exp_alerts: [] }

  - name: deposit numbers ahead of the vault are not taken for a lack of funds
    interval: 1m
    input_series:
      - { series: 'novation_vault_deposit_numbers_ahead{job="vault",instance="a"}', values: "0 0 3 3" }
      - { series: 'novation_vault_surplus_usd{job="vault",instance="a"}', values: "0 0 0 0" }
      - { series: 'novation_service_problems{job="vault",instance="a",kind="funds"}', values: "0 0 1 1" }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationVaultDepositNumbersAhead, exp_alerts: [] }
      - { eval_time: 3m, alertname: NovationServiceLowFunds, exp_alerts: [] }
      - eval_time: 3m
        alertname: NovationVaultDepositNumbersAhead
        exp_alerts:
          - exp_labels: { severity: page, job: vault }
            exp_annotations:
              summary: "The books have used 3 deposit numbers that the vault has not reached"
              description: "Freeze the vault. Somebody has attested deposits that never happened."

  - name: a shortfall does not hide that another service lacks funds
    interval: 1m
    input_series:
      - { series: 'novation_vault_surplus_usd{job="novation-service",instance="a"}', values: '-250x3' }
      - { series: 'novation_service_problems{job="novation-service",instance="b",kind="funds"}', values: '1x3' }
    alert_rule_test:
      - eval_time: 3m
        alertname: NovationServiceLowFunds
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service, instance: b, kind: funds }
            exp_annotations: { summary: "The key of b cannot pay for its duty" }

  - name: an open vault loses its only ready watcher, although other services are ready
    interval: 1m
    input_series:
      - { series: 'novation_vault_frozen{job="novation-service",instance="a"}', values: '1x5 0x20' }
      - { series: 'novation_service_info{job="novation-service",instance="a",service="vault-attest"}', values: '1x26' }
      - { series: 'novation_service_ready{job="novation-service",instance="a"}', values: '1x26' }
      - { series: 'novation_service_info{job="novation-service",instance="w",service="vault-watch"}', values: '1x26' }
      - { series: 'novation_service_ready{job="novation-service",instance="w"}', values: '0x5 1x9 0x10' }
    alert_rule_test:
      - { eval_time: 5m, alertname: NovationVaultUnwatched, exp_alerts: [] }
      - { eval_time: 18m, alertname: NovationVaultUnwatched, exp_alerts: [] }
      - eval_time: 19m
        alertname: NovationVaultUnwatched
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service }
            exp_annotations:
              summary: "The vault is open, and no watcher is ready"
              description: "Nothing here would stop a forgery. Repair a watcher, or freeze the vault."

  - name: the vault is frozen, a change is announced and finality stalls, each with one alert
    interval: 1m
    input_series:
      - { series: 'novation_vault_frozen{job="novation-service",instance="a"}', values: '0 0 1x60' }
      - { series: 'novation_vault_change_announced{job="novation-service",instance="a"}', values: '0x19 1x42' }
      - { series: 'novation_vault_finalized_age_seconds{job="novation-service",instance="a"}', values: '900x24 960+60x37' }
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="external"}', values: '0 0 1x17 2x19 3x22' }
    alert_rule_test:
      - { eval_time: 1m, alertname: NovationVaultFrozen, exp_alerts: [] }
      - eval_time: 2m
        alertname: NovationVaultFrozen
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service }
            exp_annotations:
              summary: "The vault is frozen, and neither takes deposits nor pays"
              description: "A watcher's log says why it froze the vault. Only the guardian can thaw it."
      - { eval_time: 19m, alertname: NovationVaultChangeAnnounced, exp_alerts: [] }
      - eval_time: 20m
        alertname: NovationVaultChangeAnnounced
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service }
            exp_annotations:
              summary: "The vault's guardian has announced a change"
              description: "`novation vault status` shows it. If the operators did not agree on it, all funds are at risk when its notice ends."
      - { eval_time: 44m, alertname: NovationVaultFinalityStalled, exp_alerts: [] }
      - eval_time: 45m
        alertname: NovationVaultFinalityStalled
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation-service, instance: a }
            exp_annotations:
              summary: "The newest finalized Ethereum block at a is 2160 s old"
              description: "Its attestations wait. If other attesters see newer blocks, repair this one's Ethereum node."
      - { eval_time: 19m, alertname: NovationServicePartlyBlocked, exp_alerts: [] }
      - { eval_time: 39m, alertname: NovationServicePartlyBlocked, exp_alerts: [] }
      - { eval_time: 60m, alertname: NovationServicePartlyBlocked, exp_alerts: [] }

  - name: a frozen vault does not hide that its group key is not the network's
    interval: 1m
    input_series:
      - { series: 'novation_vault_frozen{job="novation-service",instance="a"}', values: '1x15' }
      - { series: 'novation_vault_change_announced{job="novation-service",instance="a"}', values: '0x15' }
      - { series: 'novation_vault_finalized_age_seconds{job="novation-service",instance="a"}', values: '900x15' }
      - { series: 'novation_service_problems{job="novation-service",instance="a",kind="external"}', values: '2x15' }
    alert_rule_test:
      - eval_time: 15m
        alertname: NovationServicePartlyBlocked
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation-service, instance: a, kind: external }
            exp_annotations: { summary: "a cannot serve a link or reach a source; see its log" }

  - name: deposits are credited at once, and later wait although one attester sees none
    interval: 1m
    input_series:
      - { series: 'novation_vault_deposits_waiting{job="novation-service",instance="a"}', values: '0 3 0 0 2 0 0 4x15' }
      - { series: 'novation_vault_deposits_waiting{job="novation-service",instance="b"}', values: '0x22' }
    alert_rule_test:
      - { eval_time: 4m, alertname: NovationVaultDepositsWaiting, exp_alerts: [] }
      - { eval_time: 16m, alertname: NovationVaultDepositsWaiting, exp_alerts: [] }
      - eval_time: 17m
        alertname: NovationVaultDepositsWaiting
        exp_alerts:
          - exp_labels: { severity: page, job: novation-service }
            exp_annotations:
              summary: "4 finalized deposits have not been credited"
              description: "No quorum attests them. Check each validator's attester, its Ethereum node and its attestation key."

  - name: some withdrawals always wait on a busy network, and then the payer stops
    interval: 1m
    input_series:
      - { series: 'novation_vault_withdrawals_waiting{job="novation-service",instance="a"}', values: '3x59 2x59 4x29 3x139' }
      - { series: 'novation_vault_frozen{job="novation-service",instance="a"}', values: '0x289' }
    alert_rule_test:
      - { eval_time: 149m, alertname: NovationVaultWithdrawalsWaiting, exp_alerts: [] }
      - { eval_time: 275m, alertname: NovationVaultWithdrawalsWaiting, exp_alerts: [] }
      - eval_time: 285m
        alertname: NovationVaultWithdrawalsWaiting
        exp_alerts:
          - exp_labels: { severity: ticket, job: novation-service }
            exp_annotations:
              summary: "3 authorised withdrawals are unpaid, and none has been paid for two hours"
              description: "Check the payer, its ether and its limits, and the vault's allowance. Owners can use `novation vault claim`."

  - name: withdrawals that wait for a frozen vault raise no second alert
    interval: 1m
    input_series:
      - { series: 'novation_vault_withdrawals_waiting{job="novation-service",instance="a"}', values: '3x130' }
      - { series: 'novation_vault_frozen{job="novation-service",instance="a"}', values: '1x130' }
    alert_rule_test:
      - { eval_time: 130m, alertname: NovationVaultWithdrawalsWaiting, exp_alerts: [] }
