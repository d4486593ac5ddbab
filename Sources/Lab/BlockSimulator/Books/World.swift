// The network and the model of one run. Every block goes through both, and they are compared afterwards.

import Books
import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Reference
import Sodium
import Wire
import ZeroKnowledge

final class World {
  typealias Sent = (request: PlainRequest, book: UInt8, sender: AccountID)

  let options: BookOptions
  let network: SimulatedNetwork
  let clients: [Signer]
  let buyer: Signer
  /// A future, a call and a put that expire after 45 seconds, and the same after 30 days of market time.
  let terms: (near: [InstrumentID], far: [InstrumentID])
  var dice: Dice
  var step: Int = 0
  var proofsLeft: Int
  var observer: ((PrivateBookEvent) -> Void)?
  private(set) var model: BookModel
  private(set) var violations: [BookViolation] = []
  private(set) var counts: [String: Int] = [:]

  init(_ options: BookOptions) {
    let start: Timestamp = VirtualClock.start
    func series(expiring expiry: Timestamp) -> [InstrumentID] {
      [(InstrumentKind.future, Int64(0)), (.call, 100_000), (.put, 90_000)].compactMap {
        InstrumentID(underlying: 0, kind: $0, expiry: expiry, strike: dollars($1))
      }
    }
    terms = (series(expiring: start + Duration64.hour), series(expiring: start + 30 * Duration64.day))
    let listed: [InstrumentID] = terms.near + terms.far
    let traders: Int = 6 + options.members.count
    network = SimulatedNetwork("books", clock: VirtualClock(), traders: traders, symbols: ["BTC"], judge: .ofOpenings) {
      $0.market.clockRate = 60
      $0.market.clockStart += 15 * Duration64.minute
      $0.market.listings = listed.map { Listing(instrument: $0, tick: SimulatedMarket.tick, lot: 1) }
      for rich in 5..<traders { $0.market.accounts[rich].amount = dollars(100_000_000) }
      $0.market.liquidation.grace = 2 * Duration64.second
      $0.market.liquidation.bookTurns = 2
      $0.market.liquidation.auctionTurns = 4
      $0.market.liquidation.lastTurns = 2
    }
    self.options = options
    (clients, buyer) = (Array(network.traders[..<5]), network.traders[5])
    dice = Dice(SeededRandom(seed: options.seed).stream(2))
    proofsLeft = options.provenBatches
    model = BookModel(market: PlainMarket(network.house, listed: listed), authority: network.authority.account)
  }

  var isCalm: Bool { step > BookOptions.busySteps }
  var now: Timestamp { network.clock.now }

  // MARK: Blocks

  /// Makes a block with this request. A part of a batch comes with the whole batch in plain text.
  @discardableResult func send(_ action: BookAction, by signer: Signer, batch: PlainBatch? = nil) -> RejectionCode? {
    makeBlock(
      [network.transaction([.port(action.request)], by: signer)],
      (PlainRequest(action, batch: batch), action.book, signer.account))
  }

  /// After a violation it does nothing, and reports a refusal.
  @discardableResult func makeBlock(_ transactions: [Transaction] = [], _ sent: Sent? = nil) -> RejectionCode? {
    guard violations.isEmpty else { return .limitReached }
    if dice.chance(3) { makeAndRollBack(transactions) }
    let (house, before): (ClearingHouse, BookModel) = (network.house, model)
    let hashes: [Digest] = transactions.map { network.submit(bytes: $0.wireBytes) }
    let block: SimulatedBlock = network.makeBlock()
    let market: PlainMarket = market(after: block, from: house)
    let expected: RejectionCode? = model.run(on: market, sent)
    count(.blocks)
    if let sent {
      same(block.rejection(of: hashes[0]), expected, "the refusal of \(sent.request) in book \(sent.book)")
      if let expected { count("refusedAs", expected) }
    }
    if violations.isEmpty { compare() }
    checkSales(in: block, before: before, market: market)
    if violations.isEmpty { for event in block.bookEvents { observer?(event) } }
    return violations.isEmpty ? expected : .limitReached
  }

  /// The model never hears of this block, so whatever survives it shows as a difference.
  private func makeAndRollBack(_ transactions: [Transaction]) {
    let root: Digest = network.root
    for transaction in transactions { network.submit(bytes: transaction.wireBytes) }
    network.makeBlock()
    network.rollBack()
    network.clock.now -= SimulatedNetwork.blockTime
    require(network.root == root, "engine", "a block that was rolled back has changed the root")
    count(.rollbacks)
  }

  /// Runs the block again on a copy of the engine whose port leads nowhere. So the model gets prices, settlements and
  /// liquidations from the engine, but none of the books' own work.
  private func market(after block: SimulatedBlock, from house: consuming ClearingHouse) -> PlainMarket {
    let inputs: [TransactionInput] = TransactionCheck.run(
      all: block.batches.flatMap(\.transactions), chain: network.chain, scheme: network.scheme, rules: .newest)
    var result: BlockResult = BlockResult()
    house.apply(
      BlockInput(height: block.header.height, timestamp: block.header.timestamp, transactions: inputs), into: &result
    ) { _, _ throws(Rejection) in }
    var market: PlainMarket = PlainMarket(house, listed: terms.near + terms.far)
    market.settlementPrices = model.market.settlementPrices
    for event in result.events {
      if case .price = event.kind { market.completedRound = true }
      if case .expirySettled(_, let expiry, let price, _, _) = event.kind { market.settlementPrices[expiry] = price }
    }
    return market
  }

  // MARK: Findings

  func audit() {
    guard violations.isEmpty else { return }
    for finding in network.violations() { require(false, "engine", finding) }
  }

  func count(_ mark: Mark) { count("", mark) }

  func count(_ prefix: String, _ value: Any) { counts[BookReport.name(prefix, value), default: 0] += 1 }

  func require(_ condition: Bool, _ rule: String, _ detail: @autoclosure () -> String) {
    if !condition { violations.append(BookViolation(rule: rule, step: step, detail: detail())) }
  }

  func same<Value: Equatable>(_ actual: Value, _ expected: Value, _ name: @autoclosure () -> String) {
    require(actual == expected, "model", "\(name()) is \(actual), but \(expected) in the model")
  }

  func same<Value: Equatable>(_ actual: Value?, _ expected: Value?, _ name: @autoclosure () -> String) {
    guard actual != expected else { return }
    same(actual.map { "\($0)" } ?? "none", expected.map { "\($0)" } ?? "none", name())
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
