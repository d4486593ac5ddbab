// An anchor and one shard on the real engine, with the duties of relayers, signers and attesters as single steps.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Testing
import Wire

func seconds(_ count: Int64) -> Timestamp { count * Duration64.second }

final class World {
  static let bond = dollars(10_000)
  static let stake = dollars(1_000)
  static let periods = ShardPeriods(
    segment: seconds(1), challenge: seconds(6), tick: seconds(1_000), halt: seconds(16), verdict: seconds(12))

  enum Stage { case founded, admitted, open }

  let clock = VirtualClock()
  let anchor: SimulatedNetwork
  let shard: SimulatedNetwork
  var terms: ShardTerms
  /// The shard's founding validators.
  let committee: [Signer]

  var id: Digest { terms.chain }
  var alice: Signer { anchor.traders[0] }
  var bob: Signer { anchor.traders[1] }
  var watcher: Signer { anchor.traders[2] }
  var registry: ShardRegistry { anchor.interchain.shards }
  var record: ShardRecord {
    guard let record = registry.shard(id) else { preconditionFailure("the shard is not admitted") }
    return record
  }
  var home: HomeLink { shard.interchain.home }
  var insurance: Amount { anchor.cash(SystemAccount.insurance.id) }
  var bonds: [Amount] { committee.map { registry.bond(id, key: $0.publicKey)?.amount ?? 0 } }

  init(
    _ stage: Stage = .open, network: String = "test", version: ProtocolVersion = newestProtocolVersion,
    surfaceMove: Int64 = 0, adjust: (inout ShardTerms) -> Void = { _ in }
  ) {
    let keys = SimulatedNetwork.validatorAccounts(of: "s")
    anchor = SimulatedNetwork("a", clock: clock, traders: 3, symbols: ["BTC"]) {
      $0.version = version
      $0.market.network = network
      $0.market.risk.surfaceMove = surfaceMove
      $0.market.accounts += keys.map { FundedAccount(account: $0, amount: 2 * Self.bond) }
    }
    shard = SimulatedNetwork("s", shardOf: anchor) { $0.market.risk.surfaceMove = surfaceMove }
    committee = shard.validators
    terms = ShardTerms(
      name: "east", chain: shard.chain, genesisRoot: shard.genesisRoot, committee: committee.map(\.publicKey),
      periods: Self.periods, bond: Self.bond, stake: Self.stake)
    adjust(&terms)
    guard stage != .founded else { return }
    expect(vote(.register(terms)), is: nil)
    guard stage != .admitted else { return }
    expect(send(.bond(shard: id), byAll: committee), is: nil)
    deliver()
  }

  // MARK: Requests to the anchor

  @discardableResult func send(_ action: ShardAction, by signer: Signer) -> RejectionCode? {
    anchor.send(action.request, by: signer)
  }

  /// In one block. Returns the first refusal.
  @discardableResult func send(_ action: ShardAction, byAll signers: some Collection<Signer>) -> RejectionCode? {
    let sent = signers.map { anchor.submit(action.request, by: $0) }
    return sent.compactMap(anchor.makeBlock().rejection(of:)).first
  }

  /// By a quorum of the anchor's validators.
  @discardableResult func vote(_ action: ShardAction) -> RejectionCode? {
    send(action, byAll: anchor.validators.prefix(3))
  }

  /// Deposits and delivers.
  func fund(_ trader: Signer, _ amount: Amount) {
    expect(send(.deposit(shard: id, amount: amount), by: trader), is: nil)
    deliver()
  }

  // MARK: Deliveries

  func plan() -> DeliveryRound.Outcome {
    var round = DeliveryRound(shard: id, home: home.record, pin: home.pin, under: shard.house.rules)
    while let names = round.wanted { round.receive(anchor.certified(names)) }
    if let generation = round.wantedProof, let proof = anchor.committeeProof(generation) { round.receive(proof) }
    return round.outcome
  }

  @discardableResult func send(_ delivery: ShardDelivery) -> RejectionCode? {
    shard.send(delivery.request, by: committee[0])
  }

  /// Until the planner has nothing more.
  func deliver(sourceLocation: SourceLocation = #_sourceLocation) {
    while case .submit(let delivery) = plan() {
      if let refusal = send(delivery) {
        Issue.record("a planned delivery was refused: \(refusal)", sourceLocation: sourceLocation)
        return
      }
    }
  }

  func names(_ messages: some Sequence<UInt64>) -> [RecordName] {
    [.totals, .priceBulletin, .priceHistory] + messages.map { .homeMessage(id, number: $0) }
  }

  // MARK: Checkpoints

  func checkpoint(_ number: UInt64) -> CheckpointRecord? { registry.checkpoint(id, number: number) }

  /// Of the shard's state after one more block. The anchor never reads a segment, so its hash is arbitrary.
  func cut() -> ShardCheckpoint {
    let block = shard.makeBlock()
    let last = checkpoint(record.signed.number)?.checkpoint ?? terms.genesisCheckpoint
    return ShardCheckpoint(
      chain: id, number: last.number + 1, predecessor: last.hash, header: block.hash, height: shard.height,
      time: shard.house.timestamp, stateRoot: shard.root, messagesExecuted: home.record.messagesExecuted,
      committee: last.committee, segment: block.hash)
  }

  /// Three validators sign it, and three attest it.
  @discardableResult func post(_ given: ShardCheckpoint? = nil) -> ShardCheckpoint {
    let checkpoint = given ?? cut()
    for signer in committee.prefix(3) { anchor.submit(ShardAction.sign(checkpoint).request, by: signer) }
    anchor.makeBlock()
    expect(vote(.attest(checkpoint.id)), is: nil)
    return checkpoint
  }

  @discardableResult func accept(_ given: ShardCheckpoint? = nil) -> ShardCheckpoint {
    let checkpoint = post(given)
    anchor.advance(by: terms.periods.challenge)
    expect(record.accepted.number, is: checkpoint.number)
    return checkpoint
  }

  /// Challenges it and decides against it.
  func revert(_ checkpoint: ShardCheckpoint) {
    expect(send(.challenge(checkpoint.id), by: watcher), is: nil)
    expect(vote(.verdict(checkpoint.id, isValid: false)), is: nil)
  }

  func claim(_ owner: Signer, under checkpoint: ShardCheckpoint) -> HomeClaim {
    let entry = shard.certified([.sentHome(by: owner.account)], at: checkpoint.height).entries[0]
    return HomeClaim(
      shard: id, checkpoint: checkpoint.number, owner: owner.account,
      sentHome: entry.decode(TotalRecord.self)?.amount ?? 0, path: entry.proof)
  }

  // MARK: Closure

  /// Of the newest message.
  func notice() -> ShardAction {
    let number = record.messagesSent - 1
    return .notice(shard: id, number: number, anchor.certified([.homeMessage(id, number: number)]))
  }

  func wait(for status: ShardStatus, sourceLocation: SourceLocation = #_sourceLocation) {
    for _ in 0..<40 where record.status.rawValue < status.rawValue { anchor.advance(by: seconds(2)) }
    #expect(record.status == status, sourceLocation: sourceLocation)
  }

  /// Lets a notice go unanswered, and waits for the closing marks.
  func halt() {
    expect(send(.force(shard: id, subAccount: 0, .cancelOrders), by: alice), is: nil)
    expect(send(notice(), by: watcher), is: nil)
    wait(for: .valuing)
  }

  /// Invariants and escrow sums hold on both networks, also after loading their records anew.
  func audit(sourceLocation: SourceLocation = #_sourceLocation) {
    for network in [anchor, shard] {
      let before = (network.interchain.shards.shard(id), network.interchain.home.record)
      network.restart()
      #expect(network.violations() == [], sourceLocation: sourceLocation)
      #expect(
        before == (network.interchain.shards.shard(id), network.interchain.home.record), sourceLocation: sourceLocation)
    }
  }
}

extension SimulatedNetwork {
  fileprivate static func validatorAccounts(of name: String) -> [AccountID] {
    (0..<4).map { AccountID(key("\(name) validator \($0)").publicKey) }
  }

  /// Why the newest block's messages failed, in order.
  var messageFailures: [RejectionCode?] {
    lastBlock.interchainEvents.filter { $0.kind == .shardMessageExecuted }.map(\.reason)
  }
}

func digest(_ number: Int) -> Digest { Digest(words: (1, 2, 3, UInt64(number))) }

/// `#expect(actual == expected)`, which these tests need hundreds of times, without the macro's compile time.
func expect<Value: Equatable>(
  _ actual: Value, is expected: Value, fileID: String = #fileID, path: String = #filePath, line: Int = #line
) {
  #expect(actual == expected, sourceLocation: SourceLocation(fileID: fileID, filePath: path, line: line, column: 1))
}
