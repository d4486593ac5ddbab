// What a node can be asked at any time, as metrics: taken on the loop in one moment, written as text off it.

import APIModel
import Clearing
import Consensus
import Gossip
import Hummingbird
import Node
import Platform
import Primitives
import Replica
import ServiceKit
import Transport

struct NodeFigures: Sendable {
  private let consensus: Consensus.Statistics
  private let lanes: LaneStatistics
  private let counters: Replica.Counters
  private let totals: TotalsRecord
  private let sizes: (accounts: UInt64, openOrders: UInt64, instruments: UInt64)
  private let funds: FundsView
  private let feeds: [FeedView]
  private let underlyings: [UnderlyingStatus]
  private let prices: PriceReport
  private let books: [Int]
  private let openInterest: Quantity
  private let inLiquidation: Int
  private let lacksBackstop: Bool
  private let waitingDeposits: Int
  private let height: Height
  private let storedHeight: Height
  private let provenHeight: Height
  private let view: View
  private let delay: Instant
  private let isValidator: Bool
  private let isBehind: Bool
  private let isAmnesiac: Bool
  private let protocolVersion: ProtocolVersion
  private let isOutdated: Bool
  private let connected: [Bool]
  private let traffic: [PeerTraffic]
  private let observers: Int
  private let followsObserver: Bool
  private let observerTraffic: PeerTraffic
  private let gatewayAllowance: Int64
  private let streams: Int
  private let journalBytes: Int
  private let stuckHolds: Int
  private let shares: ShareReport
  private let troubles: TroubleReport
  private let seats: ConcentrationReport
  /// Nil except on a validator, since only that sees the standbys' nodes.
  private let readyStandbys: Int?
  private let sealing: SealingReport
  private let fallback: FallbackReport
  private let tuning: TuningFigures
  private let privateBooks: BookFigures
  private let now: Timestamp

  /// On the host's loop.
  init(_ host: ReplicaHost, _ replica: inout Replica, publisher: PricePublisher, firstHeight: Height) {
    now = host.clock.wall
    consensus = replica.consensus.statistics
    lanes = replica.lanes.statistics
    counters = replica.counters
    totals = replica.clearing.statistics
    sizes = replica.clearing.sizes
    funds = replica.clearing.funds(required: host.stressLoss(replica))
    feeds = replica.clearing.oracle().feeds.filter { $0.expiry == 0 }
    underlyings = host.market.report(replica, host).underlyings
    prices = PriceReport(underlyings, quotes: publisher.freshQuotes, now: now)
    books = replica.clearing.booksBySides
    openInterest = replica.clearing.openInterest
    inLiquidation = replica.clearing.defaults.count
    lacksBackstop = replica.lacksBackstop()
    waitingDeposits = replica.clearing.custody.tables.delays.count
    height = replica.finalHeight
    storedHeight = replica.committedHeight
    provenHeight = host.provenHeight
    view = replica.consensus.view
    delay = replica.consensus.currentDelay
    isValidator = replica.index != nil
    isBehind = replica.isBehind
    isAmnesiac = replica.consensus.isAmnesiac
    protocolVersion = replica.clearing.protocolVersion
    isOutdated = replica.clearing.neededProtocolVersion > host.newestVersion
    traffic = host.traffic
    observers = replica.observers
    followsObserver = replica.followsObserver
    observerTraffic = host.observerTraffic
    connected = traffic.indices.map { host.isConnected($0) }
    gatewayAllowance = replica.gatewayAllowance
    streams = host.streams
    journalBytes = host.journalBytes
    stuckHolds = host.stuckHolds(first: firstHeight).count
    shares = ShareReport(replica, host)
    troubles = TroubleReport(replica, host)
    seats = ConcentrationReport(of: replica.clearing)
    readyStandbys = isValidator ? SeatSurvey(replica, host).healing?.readyStandbys : nil
    sealing = SealingReport(replica, host)
    fallback = FallbackReport(replica, host)
    tuning = TuningFigures(replica)
    privateBooks = BookFigures(replica)
  }

  func render(into text: inout PrometheusText) {
    renderConsensus(&text)
    fallback.render(into: &text)
    shares.render(into: &text)
    troubles.render(into: &text)
    seats.render(into: &text)
    text.add(
      .gauge(
        "novation_standbys_ready", "Standbys that could fill a seat now; only on validators of a set that can heal."),
      readyStandbys.map { [([], Double($0))] } ?? [])
    sealing.render(into: &text)
    tuning.render(into: &text)
    privateBooks.render(into: &text)
    renderNetwork(&text)
    renderLanes(&text)
    renderEngine(&text)
    renderUnderlyings(&text)
    prices.render(into: &text)
    renderMoney(&text)
    text.add(.gauge("novation_pruning_holds_stuck", "Holds on pruning that make no progress."), Double(stuckHolds))
  }

  private func renderConsensus(_ text: inout PrometheusText) {
    text.add(.gauge("novation_height", "Height of the last final, executed block."), Double(height))
    text.add(.gauge("novation_view", "Current view."), Double(view))
    text.add(.gauge("novation_certified_height", "Latest height whose state a quorum signed."), Double(provenHeight))
    text.add(.gauge("novation_stored_height", "Height up to which the ledger is durable."), Double(storedHeight))
    text.add(.gauge("novation_validator", "1 on a validator of the committee, 0 on an observer."), isValidator ? 1 : 0)
    text.add(.gauge("novation_syncing", "1 while the node catches up."), isBehind ? 1 : 0)
    text.add(
      .gauge("novation_amnesiac", "1 while votes are withheld because the journal was lost."), isAmnesiac ? 1 : 0)
    text.add(.gauge("novation_protocol_version", "Active protocol version."), Double(protocolVersion))
    text.add(
      .gauge("novation_outdated", "1 while this program is too old for a scheduled upgrade."), isOutdated ? 1 : 0
    )
    text.add(.gauge("novation_timer_delay_seconds", "Estimated network delay."), Double(delay) / 1e9)
    text.add(.counter("novation_views_entered_total", "Views entered since start."), Double(consensus.viewsEntered))
    text.add(.counter("novation_views_skipped_total", "Nullified views."), Double(consensus.viewsNullified))
    text.add(
      .counter("novation_blocks_final_total", "Blocks that became final since start."), Double(consensus.blocksFinal))
    text.add(
      .counter("novation_fast_final_total", "Finality certificates from the fast path (two message delays)."),
      Double(consensus.fastFinals))
    text.add(
      .counter("novation_slow_final_total", "Finality certificates from the slow path (three message delays)."),
      Double(consensus.slowFinals))
    text.add(.counter("novation_proposals_total", "Blocks this node proposed."), Double(consensus.proposalsMade))
    text.add(
      .counter("novation_standstills_total", "Retransmissions triggered by a stall."),
      Double(consensus.standstills))
    text.add(.counter("novation_rollbacks_total", "Speculative blocks rolled back."), Double(counters.rollbacks))
    text.add(
      .counter("novation_caught_up_blocks_total", "Blocks fetched from peers during catch-up."),
      Double(counters.caughtUpBlocks))
  }

  private func renderNetwork(_ text: inout PrometheusText) {
    text.add(.gauge("novation_peers", "Validators connected."), Double(connected.count { $0 }))
    text.add(
      .gauge("novation_peer_connected", "1 while connected, by `validator`; 0 for this node itself."),
      connected.enumerated().map { ([("validator", "\($0)")], $1 ? 1 : 0) })
    renderTraffic(
      .counter("novation_peer_messages_total", "Messages, by `validator`, `direction` and `kind`."),
      { Double($0.messages) },
      &text)
    renderTraffic(
      .counter("novation_peer_bytes_total", "Bytes before encryption, by `validator`, `direction` and `kind`."),
      { Double($0.bytes) }, &text)
    text.add(
      .counter("novation_malformed_messages_total", "Messages that could not be decoded."),
      Double(counters.malformedMessages)
    )
    text.add(.gauge("novation_observers", "Observers connected to this node."), Double(observers))
    text.add(
      .gauge(
        "novation_follows_observer", "1 while this node receives blocks from an observer and from no validator."),
      followsObserver ? 1 : 0)
    text.add(
      .counter("novation_observer_bytes_total", "Bytes of all observers' messages before encryption, by `direction`."),
      [
        ([("direction", "sent")], Double(observerTraffic.sent.reduce(0) { $0 + $1.bytes })),
        ([("direction", "received")], Double(observerTraffic.received.reduce(0) { $0 + $1.bytes })),
      ])
    text.add(
      .counter(
        "novation_observer_messages_refused_total", "Observer messages refused as forbidden or over the rate limit."),
      Double(counters.observerMessagesRefused))
    text.add(
      .counter(
        "novation_observer_transactions_total", "Transactions from observers, by `event`: accepted or refused."),
      [
        ([("event", "accepted")], Double(counters.observerTransactions)),
        ([("event", "refused")], Double(counters.observerTransactionsRefused)),
      ])
    text.add(
      .counter(
        "novation_observers_dismissed_total", "Observers disconnected for misbehaving or reading too slowly."),
      Double(counters.observersDismissed))
    text.add(
      .gauge("novation_gateway_allowance", "Transactions a second that the connected validators grant this observer."),
      Double(gatewayAllowance))
    text.add(.gauge("novation_streams", "Open event streams."), Double(streams))
  }

  /// Kinds that were never seen are left out.
  private func renderTraffic(
    _ family: MetricFamily, _ value: (PeerTraffic.Count) -> Double, _ text: inout PrometheusText
  ) {
    text.begin(family)
    for (validator, traffic) in traffic.enumerated() {
      for (direction, counts) in [("sent", traffic.sent), ("received", traffic.received)] {
        for (kind, count) in zip(MessageKind.allCases, counts) where count.messages > 0 {
          let labels = MetricLabels([
            ("validator", "\(validator)"), ("direction", direction), ("kind", kind.name),
          ])
          text.sample(family.name, labels.text, value(count))
        }
      }
    }
  }

  private func renderLanes(_ text: inout PrometheusText) {
    let batches: [(String, UInt64)] = [
      ("sealed", lanes.sealed), ("received", lanes.received), ("duplicate", lanes.duplicates),
      ("dropped", lanes.dropped), ("fetched", lanes.fetched),
    ]
    text.add(
      .counter("novation_lane_batches_total", "Lane batches, by `event`."),
      batches.map { ([("event", $0)], Double($1)) })
    text.add(.counter("novation_lane_acks_total", "Batch acknowledgements sent."), Double(lanes.acks))
    text.add(.counter("novation_lane_proofs_total", "Availability proofs created."), Double(lanes.proofs))
    text.add(
      .counter("novation_lane_forks_total", "Lane forks detected: the owner signed conflicting batches."),
      Double(lanes.forks))
  }

  private func renderEngine(_ text: inout PrometheusText) {
    text.add(.counter("novation_transactions_total", "Transactions since genesis."), Double(totals.transactions))
    text.add(.counter("novation_actions_total", "Actions since genesis."), Double(totals.actions))
    text.add(.counter("novation_trades_total", "Trades since genesis."), Double(totals.trades))
    text.add(.counter("novation_volume_contracts_total", "Contracts traded."), Double(totals.volume) / 1000)
    text.add(.counter("novation_turnover_usd_total", "Premium turnover in whole USD."), Double(totals.turnover))
    text.add(.gauge("novation_accounts", "Accounts."), Double(sizes.accounts))
    text.add(.gauge("novation_instruments", "Instruments."), Double(sizes.instruments))
    text.add(.gauge("novation_open_orders", "Resting orders."), Double(sizes.openOrders))
    text.add(.gauge("novation_open_interest_contracts", "Open interest in contracts."), Double(openInterest) / 1000)
    text.add(
      .gauge("novation_books", "Order books, by `sides`: how many have orders."),
      books.enumerated().map { ([("sides", "\($0)")], Double($1)) })
    text.add(.counter("novation_margin_calls_total", "Margin calls since genesis."), Double(totals.marginCalls))
    text.add(
      .counter("novation_liquidations_total", "Accounts liquidated, in whole or part."), Double(totals.liquidations))
    text.add(.gauge("novation_accounts_in_liquidation", "Accounts in liquidation now."), Double(inLiquidation))
    text.add(.gauge("novation_waiting_deposits", "Deposits that wait for their credit."), Double(waitingDeposits))
    text.add(
      .counter("novation_settled_instruments_total", "Instruments settled."), Double(totals.settledInstruments))
    text.add(
      .gauge("novation_oracle_age_seconds", "Age of the last complete round of an index, by `underlying`."),
      feeds.map { ([("underlying", $0.underlying)], Double(max(0, now - $0.time)) / 1e9) })
    text.add(
      .gauge("novation_index_usd", "Index prices, by `underlying`."),
      feeds.map { ([("underlying", $0.underlying)], Double($0.price) / 1e6) })
  }

  private func renderUnderlyings(_ text: inout PrometheusText) {
    let family = MetricFamily.gauge(
      "novation_underlying_condition",
      "1 for the present condition and 0 for the others, by `underlying` and `condition`.")
    text.begin(family)
    for underlying in underlyings {
      for condition in UnderlyingStatus.Condition.allCases {
        let labels = MetricLabels([("underlying", underlying.name), ("condition", condition.rawValue)])
        text.sample(family.name, labels.text, condition == underlying.condition ? 1 : 0)
      }
    }
    text.add(
      .gauge("novation_unconfirmed_measures", "The risk manager's measures that await a quorum, by `underlying`."),
      underlyings.map { underlying in
        let count = underlying.measures.count { $0.source == "riskManager" }
        return ([("underlying", underlying.name)], Double(count))
      })
  }

  private func renderMoney(_ text: inout PrometheusText) {
    text.add(.gauge("novation_insurance_fund_usd", "Insurance fund."), Double(funds.insurance) / 1e6)
    text.add(
      .gauge("novation_house_capital_usd", "The clearing house's own capital."), Double(funds.houseCapital) / 1e6)
    text.add(.gauge("novation_default_fund_usd", "The members' default fund."), Double(funds.defaultFund) / 1e6)
    text.add(
      .gauge(
        "novation_default_fund_required_usd", "Required default fund, based on the two largest stress losses."),
      Double(funds.required) / 1e6)
    text.add(
      .gauge("novation_claims_usd", "Haircuts of gains that are not yet repaid."), Double(funds.claims) / 1e6)
    text.add(
      .gauge("novation_backstop_missing", "1 while leveraged positions have no backstop provider with spare margin."),
      lacksBackstop ? 1 : 0)
    text.add(.gauge("novation_journal_bytes", "Size of the vote journal."), Double(journalBytes))
  }
}

extension APIServer {
  func metrics() async throws -> Response {
    let files: DiskFigures = await disk.current()
    let (figures, interchain): (NodeFigures, InterchainStatus) = try await host.readSpeculative {
      [host, info, publisher] replica in
      (
        NodeFigures(host, &replica, publisher: publisher, firstHeight: files.firstHeight),
        InterchainStatus(replica, genesis: info.genesis)
      )
    }
    var text = PrometheusText()
    figures.render(into: &text)
    interchain.render(into: &text)
    try await reliabilityMetrics().render(into: &text)
    text.add(
      .gauge("novation_disk_stuck", "1 while the disk does not answer. `status` and the log name the directory."),
      DiskWatch.stall == nil ? 0 : 1)
    text.add(
      .counter("novation_log_lines_dropped_total", "Log lines that standard error did not accept, since start."),
      Double(ProcessLog.droppedLines))
    remoteClients?.render(into: &text)
    metrics.render(into: &text)
    let uptime = Double(Clock.monotonic - info.startedAt) / 1e9
    ProcessMetrics().render(uptimeSeconds: uptime, into: &text)
    text.add(
      .gauge("novation_build_info", "Always 1, by `version`."), [([("version", NodeProcess.version)], 1)])
    return APIResponse.text(text.text + files.metrics, .ok, type: "text/plain; version=0.0.4; charset=utf-8")
  }
}
