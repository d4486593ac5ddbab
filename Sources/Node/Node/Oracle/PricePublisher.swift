// What this validator publishes as prices: each round one signed observation through its own lane. The prices come from
// a feeder, from a replay, or on a test network from the synthetic market.

public import APIModel
import Clearing
public import Execution
import Ledger
public import Logging
import NIOCore
import Platform
import Primitives
import Replica
public import Sodium
import Wire

/// Why an observation was refused, for the one who sent it.
public struct ObservationFault: Error, CustomStringConvertible {
  public var description: String
}

/// Confined to the host's loop.
public final class PricePublisher: @unchecked Sendable {
  private let host: ReplicaHost
  private let identity: SigningKey
  private let genesis: Genesis
  private let chain: Digest
  private let synthetic: SyntheticMarket?
  private let metrics: NodeMetrics
  private let log: Logger
  /// A replay's prices: as they are, until others come.
  private var given: (prices: [IndexQuote], surfaces: [SurfaceQuote])?
  private var feeder = FeedJudge()
  /// Of the feeder's lines.
  private var verdicts: [ObservationVerdict: UInt64] = [:]
  private var refusals = LogLimit()
  private var lastRound: Round = 0
  private static let tickLength: Timestamp = Limits.roundLength / 10

  public init(
    host: ReplicaHost, identity: SigningKey, genesis: Genesis, syntheticSeed: UInt64?,
    metrics: NodeMetrics, log: Logger
  ) {
    self.host = host
    self.identity = identity
    self.genesis = genesis
    chain = genesis.chain
    self.metrics = metrics
    self.log = log
    synthetic = syntheticSeed.map { SyntheticMarket(seed: $0, start: genesis.market.clockStart) }
  }

  /// Begins to publish once a round; a node that is no validator publishes nothing.
  public func start() {
    // SHARD-2: a shard's prices come from its anchor.
    guard genesis.market.anchor == nil else { return }
    host.loop.execute { [self] in tick() }
  }

  /// PACE-1: every validator wakes at the start of a round, so that the observations arrive together. In between it looks
  /// for prices that came late.
  private func tick() {
    publish()
    let elapsed: Timestamp = max(0, host.clock.wall - genesis.market.time) % Self.tickLength
    host.loop.scheduleTask(in: .nanoseconds(Self.tickLength - elapsed)) { [self] in tick() }
  }

  private func publish() {
    guard host.replica.index != nil else { return }
    let market = genesis.market
    let now = host.clock.wall
    guard now > market.time else { return }
    let round = Round((now - market.time) / Limits.roundLength)
    guard round > lastRound else { return }
    guard let observation = observation(round: round, now: now) else { return }
    lastRound = round
    let transaction = sign(observation, now: now)
    let bytes = transaction.wireBytes
    let input = TransactionInput(
      hash: TransactionCheck.hash(of: bytes), transaction: transaction, signatureValid: true, rules: host.rules)
    host.submitOwn(bytes, input)
  }

  private func observation(round: Round, now: Timestamp) -> Observation? {
    if let given { return Observation(round: round, prices: given.prices, surfaces: given.surfaces) }
    return host.withReplica { observation(round: round, now: now, in: &$0) }
  }

  /// It runs just before each round's block, and so borrows the replica instead of copying it.
  @inline(never) private func observation(round: Round, now: Timestamp, in replica: inout Replica) -> Observation? {
    let marketTime = replica.clearing.marketTime(at: now)
    feeder.forget(expiredAt: marketTime)
    var observation = Observation(round: round, prices: [], surfaces: [])
    if let synthetic {
      let underlyings = replica.clearing.terms.underlyings
      let expiries = replica.clearing.openExpiries(at: marketTime)
      observation = synthetic.covering(underlyings).observation(
        validator: Int(replica.index ?? 0), round: round, at: marketTime, expiries: expiries)
    }
    // Only what is fresh: an old price said again would pass for a new one.
    observation.put(feeder.fresh(now: now))
    return observation.prices.isEmpty && observation.surfaces.isEmpty ? nil : observation
  }

  /// The prices that this node would publish now, with or without a seat. On the loop.
  var offeredPrices: Set<PriceNeed> {
    guard let observation = observation(round: lastRound, now: host.clock.wall) else { return [] }
    return Set(
      observation.prices.map { PriceNeed($0.underlying) }
        + observation.surfaces.map { PriceNeed($0.underlying, isSurface: true) })
  }

  private func sign(_ observation: Observation, now: Timestamp) -> Transaction {
    var transaction = Transaction(
      chain: chain, signer: identity.publicKey, nonce: Nonce.make(time: now, random: SecureRandom.uint64()),
      expiry: now + 5 * Duration64.second, mode: .bestEffort, actions: [.observe(observation)])
    transaction.signature = identity.sign(transaction.signingBytes)
    return transaction
  }

  /// Judges a feeder's lines. What is accepted is published from the next round on, in place of all else.
  public func take(_ lines: [[UInt8]]) async throws -> FeedDocument {
    let underlyings = host.underlyings.all
    let parsed = lines.map { line -> Result<TimedQuote, ObservationRefusal> in
      do throws(ObservationRefusal) {
        return .success(try ObservationLine.parse(line, underlyings: underlyings))
      } catch { return .failure(error) }
    }
    return try await host.loop.submit { [self] in judge(parsed) }.get()
  }

  /// On the loop.
  private func judge(_ lines: [Result<TimedQuote, ObservationRefusal>]) -> FeedDocument {
    let now = host.clock.wall
    let market = host.replica.clearing.marketTime(at: now)
    let listed = Set(host.replica.clearing.openExpiries(at: market).map { FeedKey($0.underlying, $0.expiry) })
    var document = FeedDocument(accepted: 0, refused: [], totals: [:])
    for (place, line) in lines.enumerated() {
      do throws(ObservationRefusal) {
        let quote = try line.get()
        let reference = host.replica.clearing.market.oracle.tables.feeds[quote.feed]
        try feeder.take(
          quote, reference: reference, observedAt: reference.map(observationTime),
          isListed: quote.feed.expiry == 0 || listed.contains(quote.feed), now: now)
        note(.accepted)
        document.accepted += 1
      } catch {
        note(error.verdict)
        document.refused.append(
          .init(line: place + 1, reason: error.verdict.rawValue, message: error.message))
      }
    }
    if document.accepted > 0 { given = nil }
    warn(document)
    for verdict in ObservationVerdict.allCases { document.totals[verdict.rawValue] = verdicts[verdict] ?? 0 }
    return document
  }

  /// A carried record has the time of the index, but the round in which it was last observed (CARRY-2).
  private func observationTime(of record: FeedRecord) -> Timestamp {
    min(record.time, genesis.market.time + Timestamp(record.round) * Limits.roundLength)
  }

  /// The feeder's lines that this validator would publish now. On the loop.
  public var freshQuotes: [TimedQuote] { feeder.fresh(now: host.clock.wall) }

  private func note(_ verdict: ObservationVerdict) {
    verdicts[verdict, default: 0] += 1
    metrics.judged(verdict)
  }

  private func warn(_ document: FeedDocument) {
    guard let first = document.refused.first, let unsaid = refusals.next(at: Clock.monotonic) else { return }
    log.warning(
      "refused a line from the price feeder",
      metadata: [
        "reason": "\(first.reason)", "detail": "\(first.message)", "others": "\(document.refused.count - 1)",
        "unsaid": "\(unsaid)",
      ])
  }

  /// Publishes these prices from the next round on, in place of what was published before.
  public func use(_ document: ObservationDocument) async throws {
    let prices = try document.prices.map { entry in
      try quote(entry.price, "price", of: entry.underlying)
    }
    let surfaces = try document.surfaces.map { entry in
      guard let expiry = ISO8601.parse(entry.expiry) else {
        throw ObservationFault(description: "expiry \"\(entry.expiry.prefix(40))\" is not ISO 8601")
      }
      guard entry.volatilities.count == SurfaceQuote.pillars.count else {
        throw ObservationFault(
          description: "a surface needs \(SurfaceQuote.pillars.count) volatilities, found \(entry.volatilities.count)")
      }
      let volatilities = try entry.volatilities.map { try decimal($0, "volatility") }
      let forward = try quote(entry.forward, "forward", of: entry.underlying, volatilities)
      return SurfaceQuote(
        underlying: forward.underlying, expiry: expiry, forward: forward.price, volatilities: volatilities)
    }
    guard surfaces.count <= Limits.maxSurfacesPerObservation, prices.count <= Limits.maxUnderlyings else {
      throw ObservationFault(
        description: "too many prices (\(prices.count), limit \(Limits.maxUnderlyings)) or surfaces "
          + "(\(surfaces.count), limit \(Limits.maxSurfacesPerObservation))")
    }
    try await host.loop.submit { [self] in given = (prices, surfaces) }.get()
  }

  private func quote(_ text: String, _ what: String, of symbol: String, _ volatilities: [Int64] = []) throws
    -> IndexQuote
  {
    guard let subject = PriceSubject(symbol, underlyings: host.underlyings.all) else {
      throw ObservationFault(description: "underlying \"\(symbol.prefix(16))\" is not listed")
    }
    guard let price = try? subject.price(text), price > 0 else { throw Self.notPositive(text, what) }
    if let fault = FeedJudge.rangeFault(price, volatilities) {
      throw ObservationFault(description: "\(symbol.prefix(16)): \(fault)")
    }
    return IndexQuote(underlying: subject.underlying, price: price)
  }

  private static func notPositive(_ text: String, _ what: String) -> ObservationFault {
    ObservationFault(description: "\(what) \"\(text.prefix(40))\" is not a positive decimal number at six decimals")
  }

  private func decimal(_ text: String, _ what: String) throws -> Int64 {
    guard let value = try? TypedDecimal.parse(text, scale: Decimal.moneyScale, rounding: .nearest), value > 0 else {
      throw Self.notPositive(text, what)
    }
    return value
  }
}

extension Observation {
  /// Feeds in the place of what is there of them.
  fileprivate mutating func put(_ quotes: [TimedQuote]) {
    for quote in quotes {
      let feed = quote.feed
      if feed.expiry == 0 {
        prices.removeAll { $0.underlying == feed.underlying }
        prices.append(IndexQuote(underlying: feed.underlying, price: quote.price))
      } else {
        surfaces.removeAll { $0.underlying == feed.underlying && $0.expiry == feed.expiry }
        surfaces.append(
          SurfaceQuote(
            underlying: feed.underlying, expiry: feed.expiry, forward: quote.price, volatilities: quote.volatilities))
      }
    }
    // Those that expire first, where there are more than the engine takes at once.
    guard surfaces.count > Limits.maxSurfacesPerObservation else { return }
    surfaces.sort { ($0.expiry, $0.underlying) < ($1.expiry, $1.underlying) }
    surfaces.removeLast(surfaces.count - Limits.maxSurfacesPerObservation)
  }
}
