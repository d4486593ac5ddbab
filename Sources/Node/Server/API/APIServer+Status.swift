// What operators and their machines look at: status.

import APIModel
import Clearing
import Consensus
import Execution
import Governance
import Hummingbird
import NIOCore
import Networking
import Node
import Platform
import Primitives
import Replica
import StateSync
import Threshold
import Wire

extension APIServer {
  private static let backstopWarning: String =
    "leveraged positions have no backstop provider with spare margin, so a crash would tear up what the book does not take; "
    + "a funded account can register with `novation liquidation backstop`"

  func status() async throws -> StatusDocument {
    var status: StatusDocument = try await operatorStatus()
    if isPublic {
      // These name the node's files, and tell an attacker when it is weakest.
      (status.shares, status.safeToStop, status.ledger, status.warnings) = (nil, nil, nil, [])
      status.sealing.ownShare = nil
      status.fallback.ownShare = nil
    }
    return status
  }

  private func operatorStatus() async throws -> StatusDocument {
    let files: DiskFigures = isPublic ? disk.latest : await disk.current()
    let listeners = isPublic ? [] : waitingListeners.warnings
    return try await host.readSpeculative { [host, info, publisher, isPublic] replica in
      let totals = replica.clearing.statistics
      let sizes = replica.clearing.sizes
      let statistics = replica.consensus.statistics
      let behind = replica.isBehind || !host.isStarted
      let troubles = TroubleReport(replica, host)
      let shares: ShareReport = ShareReport(replica, host)
      let sealing: SealingReport = SealingReport(replica, host)
      let fallback: FallbackReport = FallbackReport(replica, host)
      let interchain: InterchainStatus = InterchainStatus(replica, genesis: info.genesis)
      let market = host.market.report(replica, host)
      // Whoever knows that one venue is left knows which one to manipulate.
      let prices = PriceReport(market.underlyings, quotes: isPublic ? [] : publisher.freshQuotes, now: host.clock.wall)
      let allowances = AllowanceWarnings.sentences(
        behind ? [] : replica.clearing.gapExposures(), underlyings: replica.clearing.terms.underlyings)
      // These promise renewals, which take blocks.
      let goesOn = troubles.chainEnd == nil
      let warnings: [String] = [
        troubles.warnings, NodeWarnings.all(replica, host, info), goesOn ? fallback.warnings : [], shares.warnings,
        goesOn ? sealing.warnings : [],
        files.warnings, host.stuckHolds(first: files.firstHeight), behind ? [] : interchain.warnings,
        behind ? [] : AnchorGuard(host, info)?.warnings(replica) ?? [],
        behind ? [] : ConcentrationReport(of: replica.clearing).warnings(in: replica.clearing),
        host.changeLog.warnings(at: host.clock.wall), listeners,
      ].flatMap { $0 }
      let priceWarnings = (isPublic ? [] : troubles.prices) + prices.warnings
      let survey = isPublic ? nil : SeatSurvey(replica, host)
      var status = StatusDocument(
        chainId: replica.chain.hex, name: info.genesis.name, network: info.genesis.market.network,
        height: replica.finalHeight, view: replica.consensus.view, epoch: replica.keyEpoch ?? 0,
        stateRoot: replica.finalRoot.hex,
        groupKey: replica.groupKey?.hex, groupKeyGeneration: replica.keySchedule.generation,
        role: replica.index == nil ? "observer" : "validator",
        index: replica.index.map(Int.init),
        standby: replica.standby.map {
          .init(state: $0.stateName, restEpochs: $0.restEpochs, rejoins: replica.rejoinsByItself)
        },
        syncing: behind, sync: behind ? Self.sync(host, replica) : nil,
        peers: host.connectedPeers, observers: replica.observers, validators: replica.committee.n,
        quorum: replica.committee.quorum,
        finality: .init(
          p50Milliseconds: host.finality.percentile(500).map(milliseconds),
          p99Milliseconds: host.finality.percentile(990).map(milliseconds), samples: host.finality.count),
        certifiedHeight: host.provenHeight, storedHeight: replica.committedHeight,
        totals: .init(
          transactions: replica.counters.transactions, actions: totals.actions, trades: totals.trades,
          accounts: sizes.accounts, openOrders: sizes.openOrders, instruments: sizes.instruments,
          marginCalls: totals.marginCalls, fastFinal: statistics.fastFinals, slowFinal: statistics.slowFinals,
          viewsSkipped: statistics.viewsNullified, rollbacks: replica.counters.rollbacks),
        marketTime: ISO8601.format(
          replica.clearing.marketTime(at: host.clock.wall) / Duration64.second * Duration64.second),
        clockRate: UInt64(info.genesis.market.clockRate),
        uptimeSeconds: (Clock.monotonic - info.startedAt) / Duration64.second, version: NodeProcess.version,
        build: BuildKind.current.rawValue,
        protocolVersion: replica.clearing.protocolVersion, newestProtocolVersion: host.newestVersion,
        upgrade: replica.clearing.upgrade.map { .init(version: $0.version, from: $0.from) },
        marginNoticeEnd: replica.clearing.marginNoticeEnd.map { ISO8601.format($0) }, notices: Self.notices(replica),
        shares: shares.document, safeToStop: survey?.safeToStop(shares), ledger: files.forecast,
        sealing: sealing.document,
        fallback: fallback.document, interchain: interchain.isEmpty ? nil : interchain,
        underlyings: prices.underlyings, marketWarnings: market.warnings,
        allowanceWarnings: allowances.isEmpty ? nil : allowances,
        priceWarnings: priceWarnings.isEmpty ? nil : priceWarnings, warnings: warnings, consistency: "local")
      status.halt = troubles.halt
      status.timedUpgrade = TimedUpgradeReport(of: replica.clearing)?.document
      status.healing = survey?.healing
      if !behind, replica.lacksBackstop() { status.backstopWarning = Self.backstopWarning }
      if let warning = JoiningWarnings.unconfirmed(replica) {
        let own = [DiskWatch.stall?.warning, warning].compactMap(\.self) + files.warnings + listeners
        UnconfirmedAPI.withhold(from: &status, warnings: own)
      }
      return status
    }
  }

  func genesis(_ request: Request) async throws -> Response {
    let wantsProof: Bool = try request.uri.queryParameters.flag("proof")
    var (point, terms) = try await host.readSpeculative {
      (ReadPoint(height: $0.finalHeight, stateRoot: $0.finalRoot.hex, consistency: "local"), $0.clearing.terms)
    }
    // Clients sign with these numbers, so they must be final.
    terms.underlyings = underlyings
    var document = GenesisDocument(genesis: info.genesis, terms: terms, at: point)
    if wantsProof { document.bytes = Hex.encode(info.genesis.wireBytes) }
    return APIResponse.json(document)
  }

  private static func notices(_ replica: Replica) -> [MarketChangeDocument]? {
    let found = MarketChangeDocument.notices(
      in: replica.clearing.amendments, under: replica.clearing.terms, height: replica.finalHeight)
    return found.isEmpty ? nil : found
  }

  /// Nil for what never ends: what is missing is a peer's word.
  private static func seconds(for missing: UInt64, at rate: Double) -> Int64? {
    rate > 0 ? Int64(exactly: (Double(missing) / rate).rounded(.up)) : nil
  }

  private static func sync(_ host: ReplicaHost, _ replica: Replica) -> StatusDocument.Sync {
    if let state = replica.stateProgress, let height = state.height {
      let rate = host.stateProgress.rate(height: Height(state.kept), at: Clock.monotonic)
      let left = rate.flatMap { seconds(for: UInt64(max(0, state.total - state.kept)), at: $0) }
      return .init(
        target: replica.networkHeight, blocksPerSecond: nil, secondsLeft: left, stateHeight: height,
        statePercent: (1000 * Double(state.kept) / Double(max(1, state.total))).rounded() / 10)
    }
    let height = replica.finalHeight
    let rate = host.progress.rate(height: height, at: Clock.monotonic)
    let missing = replica.networkHeight - min(height, replica.networkHeight)
    let left = rate.flatMap { seconds(for: missing, at: $0) }
    return .init(
      target: replica.networkHeight, blocksPerSecond: rate.map { ($0 * 10).rounded() / 10 }, secondsLeft: left,
      stateHeight: nil, statePercent: nil)
  }
}
