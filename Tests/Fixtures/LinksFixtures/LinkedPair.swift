import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Testing
import Wire

/// Networks `a` and `b` with one link. Alice sends from `a`, and Bob receives on `b`.
final class LinkedPair {
  static let terms = LinkTerms(outbound: dollars(200_000), inbound: dollars(200_000))
  static let capital = dollars(500_000)
  static let cent: Amount = 10_000

  let clock = VirtualClock()
  let a: SimulatedNetwork
  let b: SimulatedNetwork
  private(set) var id: LinkID = .zero

  var sponsor: Signer { a.traders[0] }
  var alice: Signer { a.traders[1] }
  var bob: Signer { a.traders[2] }
  var relayer: Signer { a.traders[3] }
  var dealer: Signer { a.traders[4] }
  /// The link account, on both networks.
  var desk: AccountID { AccountID(subAccount: 1, of: sponsor.account) }

  init(
    terms: LinkTerms = LinkedPair.terms, symbolsOfB: [String] = ["BTC", "ETH"], connects: Bool = true,
    version: ProtocolVersion = ProtocolRules.newest.version, versionOfB: ProtocolVersion? = nil
  ) {
    a = SimulatedNetwork("a", clock: clock) { $0.version = version }
    b = SimulatedNetwork("b", clock: clock, symbols: symbolsOfB) { $0.version = versionOfB ?? version }
    id = open(subAccount: 1, terms: terms)
    if connects { relayAll() }
  }

  func open(subAccount: SubAccountNumber, terms: LinkTerms = LinkedPair.terms) -> LinkID {
    let account = AccountID(subAccount: subAccount, of: sponsor.account)
    for (network, peer) in [(a, b), (b, a)] {
      #expect(network.send(.openSubAccount(subAccount), by: sponsor) == nil)
      if subAccount == 1 { #expect(network.send(.transfer(to: account, amount: Self.capital), by: sponsor) == nil) }
      #expect(network.run(.open(account: account, peer: peer.end(account), terms: terms), by: sponsor) == nil)
    }
    return a.end(account).linkID(to: b.end(account))
  }

  func link(on network: SimulatedNetwork) throws -> Link { try #require(network.links.link(id)) }

  func transfer(_ amount: Amount, _ positions: [MovedPosition] = []) -> LinkTransfer {
    LinkTransfer(
      link: id, peerChain: b.chain, peerKey: b.groupKey, recipient: bob.account, amount: amount, positions: positions,
      feeMax: dollars(10_000))
  }

  @discardableResult func send(
    _ amount: Amount, _ positions: [MovedPosition] = [], adjust: (inout LinkTransfer) -> Void = { _ in }
  ) -> RejectionCode? {
    var transfer = transfer(amount, positions)
    adjust(&transfer)
    return a.run(.send(transfer), by: alice)
  }

  @discardableResult func accept(_ positions: [MovedPosition], netCashMin: Amount = .min) -> RejectionCode? {
    let terms = LinkAcceptance(
      link: id, sender: alice.account, positions: positions, netCashMin: netCashMin, until: clock.now + Duration64.hour)
    return b.run(.accept(terms), by: bob)
  }

  /// Alice trades with the dealer on `a` until she holds these positions.
  func acquire(_ positions: [MovedPosition]) {
    for position in positions {
      let (buyer, seller) = position.quantity > 0 ? (alice, dealer) : (dealer, alice)
      #expect(a.trade(position.instrument, lots: abs(position.quantity), buyer: buyer, seller: seller) == nil)
    }
  }

  func plan(from source: SimulatedNetwork, to target: SimulatedNetwork) -> RelayRound.Outcome {
    guard let record = target.links.link(id) else { return .idle }
    var round = RelayRound(link: id, recordAtTarget: record, under: target.house.rules)
    while let names = round.wanted { round.receive(source.certified(names)) }
    if let generation = round.wantedProof, let proof = source.committeeProof(generation) { round.receive(proof) }
    return round.outcome
  }

  /// Returns the number of actions.
  @discardableResult func relay(from source: SimulatedNetwork, to target: SimulatedNetwork) -> Int {
    for count in 0..<20 {
      guard case .submit(let action) = plan(from: source, to: target) else { return count }
      #expect(target.run(action, by: relayer) == nil)
    }
    Issue.record("the relayer never rests")
    return 20
  }

  func relayAll() {
    relay(from: a, to: b)
    relay(from: b, to: a)
  }

  func packets(_ numbers: UInt64...) -> CertifiedRecords { a.certified(numbers.map { .packet($0, of: id) }) }
  func answers(_ numbers: UInt64...) -> CertifiedRecords { b.certified(numbers.map { .answer($0, of: id) }) }

  @discardableResult func deliver(_ records: CertifiedRecords, to target: SimulatedNetwork) -> RejectionCode? {
    target.run(.relay(id, records), by: relayer)
  }

  /// Why `b` refused a packet; nil if it accepted it.
  func refusal(_ number: UInt64) throws -> RejectionCode? { try #require(b.links.answer(number, of: id)).reason }

  /// Lets time pass without blocks, then brings fresh prices.
  func skip(_ span: Timestamp) {
    clock.now += span
    clock.advance(by: 2 * VirtualClock.stride, [a, b])
  }

  /// As if `a` had run for so long since its sponsor asked for a raise.
  func ageRaise(by span: Timestamp) throws {
    var link = try link(on: a)
    link.limits.postponeRaise(by: -span)
    a.overwrite([RecordChange(.link(id), link.wireBytes)])
    a.makeBlock()
  }

  /// Writes a link's counters, as if so many packets had passed.
  func setCounters(on network: SimulatedNetwork, sent: UInt64 = 0, settled: UInt64 = 0, received: UInt64 = 0) throws {
    var writer = WireWriter()
    for counter in [sent, settled, 0, received, 0, 0] { writer.write(counter) }
    network.overwrite([RecordChange(.link(id), try link(on: network).wireBytes.dropLast(writer.count) + writer.bytes)])
    network.makeBlock()
  }

  /// The engine's invariants include the conservation of cash and lots, and the sum of the escrow.
  func expectSound(sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(a.violations() + b.violations() == [], sourceLocation: sourceLocation)
  }
}

extension SimulatedNetwork {
  var links: LinkRegistry { interchain.links }

  func end(_ account: AccountID) -> LinkEnd { LinkEnd(chain: chain, groupKey: groupKey, account: account) }

  @discardableResult func run(_ action: LinkAction, by signer: Signer, account: AccountID? = nil) -> RejectionCode? {
    send(action.request, by: signer, account: account)
  }

  /// What an account has gained since the genesis.
  func gain(_ signer: Signer) -> Amount { cash(signer.account) - dollars(1_000_000) }
}

extension RecordChange {
  init(_ name: RecordName, _ value: [UInt8]?) { self.init(table: name.table, key: name.key, value: value) }
}

func lots(_ quantity: Quantity, _ instrument: InstrumentID) -> MovedPosition {
  MovedPosition(instrument: instrument, quantity: quantity)
}
