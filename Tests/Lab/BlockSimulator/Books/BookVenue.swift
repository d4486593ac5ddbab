// The private books of one network beside their model. Every block goes through both, and they are compared afterwards.

import Books
import Clearing
import Execution
import Primitives
import Reference
import Sodium
import Wire
import ZeroKnowledge

final class BookVenue {
  let site: Site
  let run: Run
  let options: BookOptions
  /// A future, a call and a put with the near expiry, and the same with the far one.
  let terms: (near: [InstrumentID], far: [InstrumentID])
  var dice: Dice
  var proofsLeft: Int
  /// Prices have moved, or time has passed, by more than margin covers.
  var hasGapped: Bool = false
  var observer: ((PrivateBookEvent) -> Void)?
  private(set) var model: BookModel
  /// As the books left it in the latest block, before the pools' turns.
  private(set) var unsold: PlainMarket = PlainMarket()
  /// By book.
  private(set) var losses: [PoolLosses]
  private var chain: Digest
  /// The request that has no outcome yet, and the model's answer to the last one that has.
  private var awaited: (hash: Digest, sent: SentRequest)?
  private var refusal: RejectionCode?

  init(_ options: BookOptions, on site: Site, run: Run) {
    (self.options, self.site, self.run) = (options, site, run)
    let (network, market) = (site.network, site.network.market)
    terms = ([market.nearFuture, market.nearCall, market.nearPut], [market.future, market.call, market.put])
    dice = Dice(SeededRandom(seed: run.options.seed).stream(3))
    (proofsLeft, chain) = (options.provenBatches, network.chain)
    losses = options.members.map { _ in PoolLosses() }
    model = BookModel(
      market: PlainMarket(network.house, listed: terms.near + terms.far), authority: network.authority.account)
    site.watch(witness)
  }

  var network: SimulatedNetwork { site.network }
  var clients: [Signer] { site.users }
  /// They also sponsor links and watch shards.
  var members: [Signer] { site.sponsors + [site.watcher] }
  var step: Int { run.step }
  var isCalm: Bool { run.isCalm }
  var now: Timestamp { network.clock.now }

  // MARK: Requests

  /// Makes blocks until this request has an outcome. A part of a batch comes with the whole batch in plain text. After a
  /// violation it does nothing, and reports a refusal.
  @discardableResult func send(_ action: BookAction, by signer: Signer, batch: PlainBatch? = nil) -> RejectionCode? {
    guard run.violations.isEmpty else { return .limitReached }
    let bytes = network.transaction([.port(action.request)], by: signer).wireBytes
    if dice.chance(3) {
      site.rollBack {
        network.submit(bytes: bytes)
        makeBlock()
      }
    }
    awaited = (network.submit(bytes: bytes), (PlainRequest(action, batch: batch), action.book, signer.account))
    if network.isLocked, run.has(.waitingBlocks), dice.chance(30) { makeBlock(bundles: 0) }
    makeBlock()
    require(awaited == nil, "engine", "a request to book \(action.book) has no outcome")
    return run.violations.isEmpty ? refusal : .limitReached
  }

  /// The model takes a request on the prices that its block ends with, so these blocks bring none.
  func makeBlock(bundles: Int = .max) {
    network.publishesPrices = false
    network.makeBlock(bundles: bundles)
    network.publishesPrices = true
  }

  // MARK: Blocks

  private func witness(_ block: SimulatedBlock, before executor: BlockExecutor) {
    guard run.violations.isEmpty, !block.isWaiting else { return }
    let (hash, sent) = (awaited?.hash, awaited?.sent)
    awaited = nil
    let (events, before) = (block.bookEvents, model)
    let turns = poolTurns(in: block)
    var market: PlainMarket
    if sent == nil, events.isEmpty, !turns.contains(where: \.kind.movesPositions) {
      market = PlainMarket(network.house, listed: terms.near + terms.far)
    } else {
      let parties = members.map(\.account) + (sent.map { [$0.sender] } ?? [])
      market = PlainMarket(withoutBooksIn: block, after: executor, of: self, asking: parties, about: sent)
      site.books.exempt(parties + events.map(\.account))
    }
    market.settlementPrices = model.market.settlementPrices
    for event in block.events {
      if case .price = event.kind { market.completedRound = true }
      if case .expirySettled(0, let expiry, let price, _, _) = event.kind { market.settlementPrices[expiry] = price }
    }
    if chain != network.chain { model.resume() }
    chain = network.chain
    refusal = model.run(on: market, after: block.isWaiting ? 0 : block.step, sent)
    if let hash, let sent {
      same(block.rejection(of: hash), refusal, "the refusal of \(sent.request) in book \(sent.book)")
      if let refusal { count("refusedAs", refusal) }
    }
    unsold = model.market
    for event in turns {
      if case .liquidation(let turn) = event.kind { check(turn, in: block) }
      model.follow(event.kind)
    }
    if run.violations.isEmpty { compare() }
    for number in model.books.indices {
      losses[number].follow(book: number, in: block, before: before, market: market, unsold: unsold, after: model)
    }
    checkSales(in: block, before: before, market: market)
    if run.violations.isEmpty { for event in events { observer?(event) } }
  }

  /// The events from the first turn of a pool on. None before version 4, where they precede the books' work.
  private func poolTurns(in block: SimulatedBlock) -> ArraySlice<Event> {
    let turns = block.events.drop {
      guard case .liquidation(let turn) = $0.kind else { return true }
      return !turn.account.isPool || turn.stage == .insolvent || turn.stage == .debt
    }
    return turns.isEmpty || network.house.curesAtStopLevel ? turns : []
  }

  // MARK: Findings

  func count(_ mark: BookMark) { count("", mark) }

  func count(_ prefix: String, _ value: Any) { run.count(named: BookMark.name(prefix, value)) }

  func require(_ condition: Bool, _ rule: String, _ detail: @autoclosure () -> String) {
    run.require(condition, rule, detail())
  }

  func same<Value: Equatable>(_ actual: Value, _ expected: Value, _ name: @autoclosure () -> String) {
    require(actual == expected, "model", "\(name()) is \(actual), but \(expected) in the model")
  }

  func same<Value: Equatable>(_ actual: Value?, _ expected: Value?, _ name: @autoclosure () -> String) {
    guard actual != expected else { return }
    same(actual.map { "\($0)" } ?? "none", expected.map { "\($0)" } ?? "none", name())
  }
}

extension EventKind {
  fileprivate var movesPositions: Bool {
    switch self {
    case .trade, .positionMoved: true
    default: false
    }
  }
}

extension BatchJudge {
  static let openingsTag: [UInt8] = Array("openings".utf8)

  /// Verifies real proofs, and also takes the seats' openings in their place, which costs a thousandth as much to make.
  static let ofOpenings: BatchJudge = BatchJudge { batch, scheme in
    batch.verdict(scheme: scheme) { statement, proof in
      guard proof.starts(with: openingsTag) else { return statement.verify(proof: proof) }
      let list: OpeningsList? = try? WireReader.decode(OpeningsList.self, from: Array(proof[openingsTag.count...]))
      return statement.verify(openings: list?.openings ?? [])
    }
  }
}

struct OpeningsList: WireCodable {
  let openings: [SeatOpenings]

  init(_ openings: [SeatOpenings]) { self.openings = openings }
  func encode(to writer: inout WireWriter) { writer.write(openings) }
  init(from reader: inout WireReader) throws(WireError) { openings = try reader.readArray(limit: BookLimits.seats) }
}
