// An anchor's prices and messages on their way to one of its shards. `DeliveryRound` decides what to carry.

import APIModel
import Clearing
import Client
import Interchain
import Ledger
import Platform
import Primitives
import Shards
import Wire

struct ShardCourier: Courier {
  /// How far the anchor's clock may be ahead of the shard's before that is reported.
  private static let skewMax: Int64 = 30 * Duration64.second

  private let anchor: RelayNode
  private let shard: RelayNode
  private var watch: SourceWatch = SourceWatch()
  private var isBlocked: Bool = false

  init(from anchor: RelayNode, to shard: RelayNode) {
    self.anchor = anchor
    self.shard = shard
  }

  var source: RelayNode { anchor }
  var target: RelayNode { shard }

  mutating func pass(waits: Bool) async throws(CommandFailure) -> RelayPass {
    if isBlocked, waits { try? await Task.sleep(for: .seconds(1)) }
    // The shard is read first, so that nothing stands between new prices and their delivery. It skips what it has.
    let (home, pin) = try await readShard()
    if waits { try await watch.waitForNews(at: anchor) }
    var (outcome, messagesSent) = try await plan(home: home, pin: pin, under: .newest)
    if case .submit(.follow) = outcome {
      let rules = try await shard.rules()
      if !rules.retiresGroupKeys { (outcome, messagesSent) = try await plan(home: home, pin: pin, under: rules) }
    }
    var pass: RelayPass = RelayPass()
    var obstacle: RejectionCode?
    switch outcome {
    case .idle: break
    case .blocked(let reason): obstacle = reason
    case .submit(let delivery):
      let answer = try await submit(delivery)
      var isMoved = false
      if answer == .rejected(.badProof) { isMoved = try await readShard().pin?.groupKey != pin?.groupKey }
      switch answer {
      case .overtaken: watch.hasten()
      // The round has checked the certificate, so another relayer may have moved the pin to a newer key since.
      case .rejected(.badProof) where isMoved: watch.hasten()
      // A shard of version 2 does not know LINK-12.
      case .rejected(.malformed) where tally(of: delivery).successions > 0: obstacle = .badSuccession
      case .rejected(let reason): obstacle = reason
      case .executed:
        pass.tally = tally(of: delivery)
        pass.hasBacklog =
          pass.tally.successions > 0 || (home?.messagesExecuted ?? 0) + UInt64(pass.tally.messages) < messagesSent
      }
    }
    isBlocked = obstacle != nil
    pass.subjects["shard \(shard.chain.hex.prefix(16))"] = RelayStanding(obstacle: obstacle)
    return pass
  }

  private func readShard() async throws(CommandFailure) -> (home: HomeRecord?, pin: PeerPin?) {
    let values: [[UInt8]?] = try await shard.api.records([.home, .anchorPin], timeout: RelayNode.timeout).values
    let home: HomeRecord? = values[0].flatMap { try? WireReader.decode(HomeRecord.self, from: $0) }
    // Before the first delivery the shard has only the key in its genesis, which may have been replaced since.
    let pin: PeerPin? =
      values[1].flatMap { try? WireReader.decode(PeerPin.self, from: $0) }
      ?? shard.anchorKey.map { PeerPin(chain: anchor.chain, groupKey: $0) }
    return (home, pin)
  }

  /// Also returns how many messages the anchor has sent.
  private mutating func plan(home: HomeRecord?, pin: PeerPin?, under rules: ProtocolRules)
    async throws(CommandFailure) -> (DeliveryRound.Outcome, UInt64)
  {
    var round = DeliveryRound(shard: shard.chain, home: home, pin: pin, under: rules)
    var messagesSent: UInt64 = 0
    while let names: [RecordName] = round.wanted {
      guard round.needsProofs else {
        round.receive(values: try await anchor.api.records(names, timeout: RelayNode.timeout).values)
        continue
      }
      let records: CertifiedRecords = try await anchor.api.certifiedRecords(names, timeout: RelayNode.timeout)
      // Only the survey has the shard's record. A later block may hold messages that this round does not ask for.
      if let entry: CertifiedRecords.Entry = records[.shard(shard.chain)] {
        watch.note(records)
        messagesSent = entry.decode(ShardRecord.self)?.messagesSent ?? 0
      }
      round.receive(records)
    }
    if let generation = round.wantedProof,
      let proof = try await anchor.api.committeeProof(generation, timeout: RelayNode.timeout)
    {
      round.receive(proof)
    }
    return (round.outcome, messagesSent)
  }

  /// A certificate from the shard's future is sent again until it is due, since a newer one would be too early as well.
  private func submit(_ delivery: ShardDelivery) async throws(CommandFailure) -> RelayNode.Answer {
    let deadline: Instant = Clock.monotonic + Self.skewMax
    while true {
      let answer: RelayNode.Answer = try await shard.submit(delivery.request)
      guard answer == .rejected(.tooEarly), Clock.monotonic < deadline,
        (try? await Task.sleep(for: .milliseconds(250))) != nil
      else { return answer }
    }
  }

  private func tally(of delivery: ShardDelivery) -> RelayTally {
    guard case .records(let records) = delivery else { return RelayTally(transactions: 1, successions: 1) }
    let table: TableID = RecordName.homeMessage(shard.chain, number: 0).table
    return RelayTally(transactions: 1, messages: records.entries.count { $0.name.table == table })
  }
}
