# Prometheus alerting rules for a Novation network. Scrape validators and observers as the job `novation`.
groups:
  - name: novation
    rules:
      - alert: NovationNodeDown
        expr: up{job="novation"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: "The network runs while a quorum is up. With four validators, a second failure stalls it."
      - alert: NovationNoFinality
        # By height, because only validators count novation_blocks_final_total. `and` leaves out a node that is down.
        expr: changes(novation_height[2m]) == 0 and novation_height
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has seen no block finalised for two minutes"
          description: "The node cannot reach a quorum, or its links are very slow. Check its peers with `novation status`."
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
          summary: "{{ $labels.instance }} has {{ $value }} peers, too few for a quorum"
      - alert: NovationPeerLost
        # An observer may follow only some validators, or none.
        expr: count without (validator) (novation_peer_connected) - 1 - novation_peers > 0 unless novation_validator == 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is disconnected from {{ $value }} of its peers"
      - alert: NovationSlowFinality
        # Excludes syncing nodes: the blocks they fetch are old even on a fast network.
        expr: |
          histogram_quantile(0.99, sum(rate(novation_block_finality_seconds_bucket[5m])) by (le, instance)) > 2
          unless on (instance) max_over_time(novation_syncing[5m]) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "p99 finality latency at {{ $labels.instance }} is {{ $value }} s"
      - alert: NovationLowReliability
        # More than 36 s of failures in an hour. A new validator first has to measure for half an hour.
        expr: |
          novation_reliability_ratio{window="1h",deadline="1"} < 0.99
          and ignoring (deadline) novation_reliability_window_seconds >= 1800
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value | humanizePercentage }} of orders at {{ $labels.instance }} were final within 1 s in the last hour"
          description: "`novation reliability` shows whether this node was down or the network stalled."
      - alert: NovationViewsSkipped
        # The fallback skips many views although no leader is at fault, and has an alert of its own. So has passing over,
        # which a node of 0.6.0 does not count.
        expr: |
          (
            rate(novation_views_skipped_total[5m]) - rate(novation_views_passed_over_total[5m])
            or rate(novation_views_skipped_total[5m])
          ) / rate(novation_views_entered_total[5m]) > 0.2
          unless increase(novation_fallback_elections_total[2m]) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "More than 20 % of views are skipped: a leader is down or slow"
      - alert: NovationLeaderPassedOver
        expr: max by (job, validator) (novation_tuning_passed_over) == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.validator }} is too slow to lead, so the others pass it over"
          description: "`novation tune status` shows its round trip. If distance explains that, silence this alert for it."
      - alert: NovationFallbackActive
        # The counter shows a fallback that starts and ends between scrapes. A syncing node sees elections of the past.
        expr: |
          (novation_fallback_active == 1 or increase(novation_fallback_elections_total[2m]) > 0)
          unless novation_syncing == 1
        for: 3m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} sees the network elect its leaders by coin: orders take longer"
          description: "Leaders do not get through in time. Check the links, disks and clocks, and stop no validator."
      - alert: NovationFallbackUnavailable
        expr: novation_fallback_enabled == 1 and novation_fallback_available == 0 unless novation_syncing == 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} sees no coin key: delaying each leader would stop the chain"
          description: "The validators cannot finish a key generation. Start those that are down."
      - alert: NovationInvalidElectionMessages
        expr: increase(novation_fallback_invalid_messages_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} dropped invalid election messages from another validator"
      - alert: NovationForked
        expr: novation_forked == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has seen two final histories"
          description: "Stop all payouts. `novation status` names the file with both certificates."
      - alert: NovationChainEnded
        expr: novation_chain_ended == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} knows that no block can follow"
          description: "Too many validators have lost their journals. Resume the network as docs/recovery.md describes."
      - alert: NovationFilesLost
        expr: novation_files_lost > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} would not find its ledger, journal or shares after a restart"
          description: "Do not kill the node. `novation status` says what to do."
      - alert: NovationOwnPricesFaulty
        expr: novation_own_prices_faulty == 1
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} publishes no prices, or wrong ones"
          description: "Check its feeder before the validator loses its seat."
      - alert: NovationNoSparePublisher
        expr: novation_price_no_spare == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} sees no spare price publisher"
          description: "One more failed feeder stops the market. `novation status` names the validators without prices."
      - alert: NovationVotesWithheld
        expr: novation_amnesiac == 1
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is not voting because its journal was lost"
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
          summary: "{{ $labels.instance }} sees no spare holder of a group key share"
          description: "One more lost disk can lose the key. See the SHARE column of `novation validator status`."
      - alert: NovationStaleCertificates
        expr: novation_certificate_age_seconds > 30 unless novation_syncing == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The newest certificate at {{ $labels.instance }} is {{ $value }} s old: proofs and withdrawals are delayed"
      - alert: NovationConcentratedSeats
        # The seats of a set that is being rearranged may be uneven for a few minutes.
        expr: novation_concentrated_operators > 0 unless novation_syncing == 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} sees one operator with more seats than may be faulty"
          description: "`novation status` names the operator. Replace one of its validators with another operator's."
      - alert: NovationNoStandbyReady
        # A standby may be connected to only some validators, so the word of one is enough.
        expr: max by (job) (novation_standbys_ready) == 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "No standby is ready to replace a validator that fails"
          description: "`novation status` on a validator says what each standby lacks. Nominate one, or start its node and its feeder."
      - alert: NovationGatewayAllowanceLost
        # One validator that is down takes only its own part of the allowance with it.
        expr: novation_gateway_allowance < max_over_time(novation_gateway_allowance[1d]) / 2
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has lost most of its gateway allowance"
          description: "Validators are down, or new ones do not name this gateway in network.gateways."
      - alert: NovationOutdated
        expr: novation_outdated == 1
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is too old for a scheduled upgrade and will halt before it activates"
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
          summary: "{{ $labels.instance }} detected a protocol violation by a peer; its log names the validator"
      - alert: NovationSealedBatchLocked
        # A batch that cannot be opened is abandoned after about ten seconds.
        expr: novation_sealing_lock_seconds > 15
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} sees a batch of sealed orders that is neither opened nor abandoned"
          description: "No transaction executes meanwhile. Start the validators that are down."
      - alert: NovationSealedBatchAbandoned
        expr: increase(novation_sealing_batches_abandoned_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} saw the network abandon a batch of sealed orders"
          description: "Validators lacked shares of the sealing key. The orders did not execute, but may have been read."
      - alert: NovationShardDispute
        expr: novation_shard_disputes > 0 unless novation_syncing == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} sees a challenged shard checkpoint"
          description: "A quorum must replay it in time. Check that `novation shard attest` runs beside each validator."
      - alert: NovationShardClosed
        expr: |
          sum without (state) (novation_shards{state=~"closed|valuing"}) > 0
          or sum without (reason) (delta(novation_shard_closures[1h])) > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} saw a shard close"
          description: "`novation shard status` shows why. Its owners are paid once a quorum has valued it."
      - alert: NovationShardNearHalt
        expr: novation_shards_near_halt > 0 unless novation_syncing == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} sees a shard that does not answer its messages"
          description: "It will be closed, and its validators slashed. Check its relayer, its signers and the attesters."
      - alert: NovationShardPricesStale
        expr: |
          max without (underlying) (novation_oracle_age_seconds) > 10 and novation_is_shard == 1
          unless novation_syncing == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The shard of {{ $labels.instance }} gets no prices from its anchor"
          description: "Check `novation link relay` from the anchor to this shard."
      - alert: NovationShardUnattested
        expr: novation_shard_unposted > 2 unless novation_syncing == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} sees signed shard checkpoints that no quorum attests"
          description: "The attesters are down, or cannot download the segments."
      - alert: NovationLinkOverdue
        expr: novation_link_overdue_seconds > 600 unless novation_syncing == 1
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} holds a packet that is unsettled long after its deadline"
          description: "The link has no relayer, or its peer is down. `novation link list` shows which link."
      - alert: NovationSlowProofs
        expr: increase(novation_private_stall_seconds_sum[10m]) > 2 unless max_over_time(novation_syncing[10m]) == 1
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} holds up blocks to verify the batches of private books"
          description: "Its processors are overloaded, or a book's spacing is too short for the book's size."
      - alert: NovationLaneForked
        expr: novation_lane_forks_total > 0
        labels: { severity: ticket }
        annotations:
          summary: "A validator signed two batches with the same sequence number; {{ $labels.instance }} holds the proof"
      - alert: NovationDataDamaged
        expr: novation_damaged_items > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has damaged data that it cannot repair"
          description: "novation status names the file and the command that fixes it. Check the disk."
      - alert: NovationPruningHeldBack
        expr: novation_pruning_holds_stuck > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot prune its ledger"
          description: "novation status names what holds the blocks, and how to release them."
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
      - alert: NovationStaleBackup
        # The timer runs every 24 hours, so the night's backup has then failed for six hours, or has not run.
        expr: novation_backup_age_seconds > 30 * 3600
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has completed no backup for over 30 hours"
          description: "See `systemctl status novation-backup`. If the node needs none, delete last-backup in its home."
      - alert: NovationLogLinesDropped
        expr: increase(novation_log_lines_dropped_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is dropping log lines"
          description: "The reader of its standard error has stalled or exited, or the log's disk is full."
      - alert: NovationDiskStuck
        expr: novation_disk_stuck == 1
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "The disk of {{ $labels.instance }} does not answer"
          description: "`novation status` names the directory. Check its device or mount, and the kernel's log."
      - alert: NovationSlowDisk
        expr: histogram_quantile(0.99, sum(rate(novation_journal_write_seconds_bucket[5m])) by (le, instance)) > 0.1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Durable writes at {{ $labels.instance }} take {{ $value }} s"
      - alert: NovationStalePrices
        # Uses the freshest node: a stale index on a lagging node does not suspend trading.
        expr: min(novation_oracle_age_seconds) by (underlying) > 10
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The index price of {{ $labels.underlying }} is {{ $value }} s old: trading is suspended"
      - alert: NovationUnderlyingNotOpen
        # An old index has alerts of its own, or belongs to a lagging node.
        expr: |
          max by (underlying) (
            novation_underlying_condition{condition="open"} == 0
            unless ignoring (condition) novation_underlying_condition{condition="unknown"} == 1
            unless ignoring (condition) novation_oracle_age_seconds > 10
          )
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.underlying }} is not open for trading"
          description: "It is halted, or a price is missing, old or disputed. `novation status` says which."
      - alert: NovationSurfaceCarried
        # Trading goes on, and a venue's ordinary maintenance causes this, so it wakes nobody.
        expr: max by (underlying) (novation_surface_carried_expiries unless ignoring (underlying) novation_syncing == 1) > 0
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} expiries of {{ $labels.underlying }} are priced on a carried surface"
          description: "No quorum reports forwards and volatilities. Check the feeders' option venues."
      - alert: NovationSurfaceNearlyOverdue
        expr: |
          min by (underlying) (
            novation_surface_carry_left_seconds < 3600
            and novation_surface_carried_expiries > 0 and novation_surface_overdue_expiries == 0
            unless ignoring (underlying) novation_syncing == 1
          )
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The carried surface of {{ $labels.underlying }} takes new option risk for only {{ $value }} s more"
          description: "Give a quorum of feeders an option venue, or have a quorum raise surfaceCarrySeconds."
      - alert: NovationSurfaceOverdue
        expr: max by (underlying) (novation_surface_overdue_expiries unless ignoring (underlying) novation_syncing == 1) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} expiries of {{ $labels.underlying }} have an overdue surface, and take no new option risk"
          description: "Closing, futures, withdrawals and liquidation go on, at old volatilities. Check the feeders' option venues."
      - alert: NovationOneSourceLeft
        # A feeder that has only ever had one source has it by design. `novation status` still warns of that.
        expr: novation_oracle_sources == 1 and max_over_time(novation_oracle_sources[1d]) > 1
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has one {{ $labels.kind }} source left for {{ $labels.underlying }}"
          description: "`novation status` names it, and the feeder's log says why the others are dropped."
      - alert: NovationNoOptionSource
        expr: novation_oracle_sources{kind="option"} == 0
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has no live option source for {{ $labels.underlying }}, and repeats old volatilities"
      - alert: NovationDepositWaiting
        # A stolen custodian's key looks just like this, and the deposit is credited unless somebody acts.
        expr: max(novation_waiting_deposits unless novation_syncing == 1) > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} deposits exceed what the custodian can credit at once, and wait"
          description: "Compare `novation query waiting-deposits` with the bank's statement, and have a quorum correct what is false."
      - alert: NovationUnconfirmedMeasure
        expr: max by (underlying) (novation_unconfirmed_measures unless ignoring (underlying) novation_syncing == 1) > 0
        labels: { severity: page }
        annotations:
          summary: "A measure for {{ $labels.underlying }} lapses within an hour, or five minutes if it doubts the price, unless a quorum confirms it"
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
          summary: "A default loss exceeded the account's margin and the insurance fund"
      - alert: NovationInsuranceFundFalling
        expr: novation_insurance_fund_usd < 0.9 * max_over_time(novation_insurance_fund_usd[1d])
        labels: { severity: ticket }
        annotations:
          summary: "The insurance fund is more than 10% below its peak of the last day"
      - alert: NovationCover2Unfunded
        expr: novation_default_fund_usd < novation_default_fund_required_usd
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "The default fund does not cover the two largest stress losses"
          description: "`novation risk stress` lists the owners with the largest uncovered losses."
      - alert: NovationBackstopMissing
        expr: novation_backstop_missing == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Leveraged positions have no backstop provider with spare margin"
          description: "A crash would tear up what the order book does not take. A funded account can register with `novation liquidation backstop`."
  # Scrape each `novation oracle feed` as the job `novation-oracle`.
  - name: novation-oracle
    rules:
      - alert: NovationFeederDown
        expr: up{job="novation-oracle"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The price feeder {{ $labels.instance }} is not responding"
      - alert: NovationFeederSilent
        expr: increase(novation_feeder_lines_total{verdict="accepted"}[2m]) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The validator has accepted no price from {{ $labels.instance }} for two minutes"
      - alert: NovationFeederWithoutIndex
        expr: novation_feeder_index_up == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has no index for {{ $labels.underlying }}: the venues are missing or disagree"
      - alert: NovationSingleVenue
        expr: sum without (source) (novation_feeder_source_up{source!~".*-chain"}) == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} prices {{ $labels.underlying }} from one venue alone"
      - alert: NovationOldOptionChain
        expr: min without (source) (novation_feeder_source_age_seconds{source=~".*-chain"}) > 180
        labels: { severity: page }
        annotations:
          summary: "The volatilities of {{ $labels.underlying }} at {{ $labels.instance }} are {{ $value }} s old"
      - alert: NovationUnpricedExpiries
        expr: novation_feeder_unpriced_expiries > 0 and novation_feeder_index_up == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} cannot price {{ $value }} expiries of {{ $labels.underlying }}"
      - alert: NovationPriceSourceDropped
        expr: avg_over_time(novation_feeder_source_up[5m]) < 0.5
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has dropped {{ $labels.source }} for {{ $labels.underlying }}"

  # Scrape the --metrics-listen address of each relayer, prover, signer, attester and watcher as the job `novation-service`.
  # The rules on novation_service_problems cover feeders too.
  - name: novation-service
    rules:
      - alert: NovationServiceDown
        expr: up{job="novation-service"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The service {{ $labels.instance }} is not responding"
      - alert: NovationServiceWithoutNode
        expr: novation_service_problems{kind="node"} > 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} reaches no node"
      - alert: NovationServiceStaleView
        expr: novation_service_problems{kind="stale"} > 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has no node with the newest state"
      - alert: NovationServiceFailing
        expr: novation_service_problems{kind="duty"} > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} cannot do its duty; see its log"
      - alert: NovationServiceDeadline
        expr: novation_service_problems{kind="deadline"} > 0
        labels: { severity: page }
        annotations:
          summary: "Half of the time for a duty of {{ $labels.instance }} is gone"
      - alert: NovationServiceLowFunds
        # A vault's attester reports two signs of theft under this kind, and those have alerts of their own.
        expr: novation_service_problems{kind="funds"} > 0 unless ignoring (kind) (novation_vault_surplus_usd < 0 or novation_vault_deposit_numbers_ahead > 0)
        labels: { severity: page }
        annotations:
          summary: "The key of {{ $labels.instance }} cannot pay for its duty"
      - alert: NovationServiceClockSkew
        expr: novation_service_problems{kind="clock"} > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the chain's"
      - alert: NovationServiceNodeUnusable
        expr: novation_service_problems{kind="fallback"} > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "One of the nodes of {{ $labels.instance }} is down or stale"
      - alert: NovationServicePartlyBlocked
        # Three problems of a vault's attester have alerts of their own, so it counts here only if it has more than those.
        expr: |
          novation_service_problems{kind="external",job="novation-service"} > 0
          unless ignoring (kind) (
            novation_service_problems{kind="external"} <= ignoring (kind)
            novation_vault_frozen + novation_vault_change_announced + (novation_vault_finalized_age_seconds > bool 1800)
          )
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot serve a link or reach a source; see its log"

  # Scrape each attester, watcher and payer as the job `novation-service` too. All see the same vault, so a fact about it
  # raises one alert, on the word of any attester.
  - name: novation-vault
    rules:
      - alert: NovationVaultShortfall
        expr: -min by (job) (novation_vault_surplus_usd) > 0
        labels: { severity: page }
        annotations:
          summary: "The vault holds {{ $value }} USD less than the books say"
          description: "Freeze the vault. Then compare `novation vault status` on several operators' Ethereum nodes."
      - alert: NovationVaultDepositNumbersAhead
        expr: max by (job) (novation_vault_deposit_numbers_ahead) > 0
        labels: { severity: page }
        annotations:
          summary: "The books have used {{ $value }} deposit numbers that the vault has not reached"
          description: "Freeze the vault. Somebody has attested deposits that never happened."
      - alert: NovationVaultFrozen
        expr: max by (job) (novation_vault_frozen) == 1
        labels: { severity: page }
        annotations:
          summary: "The vault is frozen, and neither takes deposits nor pays"
          description: "A watcher's log says why it froze the vault. Only the guardian can thaw it."
      - alert: NovationVaultUnwatched
        # A watcher that was never started has no alerts of its own. This fires within half of the dispute period.
        expr: |
          max by (job) (novation_vault_frozen) == 0
          unless on () (novation_service_ready == 1 and on (job, instance) novation_service_info{service="vault-watch"})
        for: 3m
        labels: { severity: page }
        annotations:
          summary: "The vault is open, and no watcher is ready"
          description: "Nothing here would stop a forgery. Repair a watcher, or freeze the vault."
      - alert: NovationVaultChangeAnnounced
        # It pages, because this is the only warning that the guardian's keys were stolen.
        expr: max by (job) (novation_vault_change_announced) == 1
        labels: { severity: page }
        annotations:
          summary: "The vault's guardian has announced a change"
          description: "`novation vault status` shows it. If the operators did not agree on it, all funds are at risk when its notice ends."
      - alert: NovationVaultFinalityStalled
        # Ethereum's newest finalized block is normally 13 to 19 minutes old.
        expr: novation_vault_finalized_age_seconds > 1800
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The newest finalized Ethereum block at {{ $labels.instance }} is {{ $value }} s old"
          description: "Its attestations wait. If other attesters see newer blocks, repair this one's Ethereum node."
      - alert: NovationVaultDepositsWaiting
        # A quorum credits a finalized deposit within seconds.
        expr: max by (job) (novation_vault_deposits_waiting) > 0
        for: 10m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} finalized deposits have not been credited"
          description: "No quorum attests them. Check each validator's attester, its Ethereum node and its attestation key."
      - alert: NovationVaultWithdrawalsWaiting
        # A busy network always has some that wait, so this needs two hours in which their number never fell.
        expr: |
          max by (job) (
            novation_vault_withdrawals_waiting > 0
            unless resets(novation_vault_withdrawals_waiting[10m]) > 0
            unless novation_vault_frozen == 1
          )
        for: 2h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} authorised withdrawals are unpaid, and none has been paid for two hours"
          description: "Check the payer, its ether and its limits, and the vault's allowance. Owners can use `novation vault claim`."
