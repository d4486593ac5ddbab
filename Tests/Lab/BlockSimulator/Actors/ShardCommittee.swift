// A shard's validators: they deliver the anchor's messages, build segments and sign them, honestly or not.

import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium
import Wire

final class ShardCommittee {
  private let checker: ShardChecker
  private let run: Run
  private var builder: SegmentBuilder
  /// The checkpoints that the committee signs, from number 0, and the records that the newest one names.
  private var checkpoints: [ShardCheckpoint]
  private var claimed: ShardRecords
  private var hasForged: Bool = false
  private(set) var members: [Signer]
  var relayerDownUntil: Int = 0

  private var site: Site { checker.site }
  private var shard: SimulatedNetwork { checker.site.network }
  private var anchor: Site { checker.anchor }
  private var conduct: ShardConduct {
    checker.isRetired ? .halts : checker.hasTurned ? checker.options.conduct : .honest
  }

  /// Registers the shard and posts the bonds.
  init(_ checker: ShardChecker, run: Run) throws(SegmentFault) {
    (self.checker, self.run) = (checker, run)
    let shard: SimulatedNetwork = checker.site.network
    members = shard.validators
    checkpoints = [checker.terms.genesisCheckpoint]
    claimed = try ShardRecords(genesis: shard.genesis)
    builder = try SegmentBuilder(
      genesis: shard.genesis, records: claimed, after: checkpoints[0], parent: nil,
      period: checker.terms.periods.segment,
      scheme: shard.scheme)
    for validator in anchor.network.validators.dropLast() {
      anchor.network.submit(ShardAction.register(checker.terms).request, by: validator)
    }
    for member in members { bond(member) }
  }

  private func bond(_ member: Signer) {
    anchor.network.fund(member.account, 2 * checker.terms.bond)
    anchor.network.drainEnvelopes()
    anchor.network.send(ShardAction.bond(shard: checker.id).request, by: member)
  }

  func act() {
    guard let record = checker.record else { return }
    // A founder may try at any time. A newcomer that left before its first checkpoint would stop the shard.
    if record.status == .finished { unbond(members) } else if run.sometimes(10) { unbond(Array(members.prefix(4))) }
    guard record.status == .open, conduct != .halts else { return site.haltedUntil = .max }
    if checker.options.changesCommittee, run.step == 6 {
      members.append(shard.replaceValidator(at: 2))
      bond(members[members.count - 1])
    }
    if conduct != .censors { deliver() }
    if !checker.isCorrupt, !site.isHalted { corruptExecution() }
    if run.isPrompt() { sign(after: record.signed.number) }
  }

  private func unbond(_ members: [Signer]) {
    for member in members where checker.registry.bond(checker.id, key: member.publicKey) != nil {
      anchor.send(ShardAction.unbond(shard: checker.id).request, by: member)
    }
  }

  private func deliver() {
    if run.step >= relayerDownUntil + 5, run.sometimes(3) {
      relayerDownUntil = run.step + run.dice.number(in: 1...3)
      run.count(.relayersKilled)
    }
    guard run.step >= relayerDownUntil, !site.isHalted else { return }
    let home: HomeLink = shard.executor.system.tables.interchain.home
    var round: DeliveryRound = DeliveryRound(
      shard: checker.id, home: home.record, pin: home.pin, under: shard.house.rules)
    while let names = round.wanted { round.receive(anchor.network.certified(names)) }
    if let proof = anchor.network.committeeProof(round.wantedProof, for: shard) { round.receive(proof) }
    switch round.outcome {
    case .submit(let delivery): site.relay(delivery.request, by: members[0])
    case .idle: break
    case .blocked: relayerDownUntil = run.step + 10
    }
  }

  // MARK: Building

  /// Follows a final block of the shard, as a signer does.
  func follow(_ block: SimulatedBlock) {
    do throws(SegmentFault) {
      let sealed: SealedSegment? = try builder.append(SegmentBlock(block.proposal, batches: block.batches))
      run.require(
        checker.isCorrupt || builder.root == block.executed.stateRoot, "SEG-4",
        "the builder's root differs from the shard's at height \(block.header.height)")
      guard let sealed else { return }
      try publish(sealed)
      guard run.sometimes(15) else { return }
      builder = try SegmentBuilder(
        genesis: shard.genesis, records: try ShardRecords(snapshot: builder.records.snapshot), after: sealed.checkpoint,
        parent: block.proposal, period: checker.terms.periods.segment, scheme: shard.scheme)
    } catch { run.violate("SEG-4", "the builder refused height \(block.header.height): \(error)") }
  }

  private func publish(_ honest: SealedSegment) throws(SegmentFault) {
    var sealed: SealedSegment = honest
    sealed.checkpoint.predecessor = checkpoints[checkpoints.count - 1].hash
    if checker.isCorrupt {
      sealed = try withOwnState(sealed)
    } else if let forged = hasForged ? sealed.altering([], over: claimed) : forgery(of: sealed) {
      sealed = forged
    }
    // Under a replay that skips signatures, the builder would agree with a forgery.
    hasForged = hasForged || sealed != honest || checker.isCorrupt && conduct == .forgesSignatures
    claimed = hasForged ? try claimed.following(sealed.bytes, to: sealed.checkpoint) : builder.records
    checkpoints.append(sealed.checkpoint)
    checker.publications[sealed.checkpoint.hash] = ShardChecker.Publication(
      checkpoint: sealed.checkpoint, isValid: !hasForged, segment: conduct == .withholdsData ? nil : sealed.bytes)
  }

  // MARK: Fraud

  /// Makes the shard itself execute something against the rules.
  private func corruptExecution() {
    let (victim, thief): (Signer, Signer) = (site.users[0], site.users[1])
    switch conduct {
    case .forgesSignatures where shard.cash(victim.account) != 0:
      var theft: Transaction = shard.transaction([.transfer(to: thief.account, amount: dollars(1_000))], by: victim)
      theft.signature = thief.sign(theft.signingBytes)
      let hash: Digest = shard.submit(bytes: theft.wireBytes, asValid: true)
      // A theft that fails may leave the state as it would be without the fraud, and the checkpoint valid.
      guard shard.makeBlock().rejection(of: hash) == nil else { return shard.rollBack() }
      site.books.exempt([victim.account, thief.account])
      checker.isCorrupt = true
      return
    case .skipsBestOrder:
      // The best offer vanishes, and the next buyer trades behind it.
      guard let best = shard.executor.clearing.book(shard.market.put, depth: 1)?.asks.first,
        let order = best.orders.first
      else { return }
      let table: TableID = shard.executor.clearing.trading.tables.orders.id
      shard.overwrite([RecordChange(table: table, key: OrderKey(order.id).wireBytes, value: nil)])
      let purchase: PlaceOrder = PlaceOrder(
        instrument: shard.market.put, side: .buy, quantity: 1, price: 2 * best.price, timeInForce: .ioc)
      shard.submit(.place(purchase), by: site.users[3])
    default: return
    }
    checker.isCorrupt = true
    shard.makeBlock()
  }

  /// The same blocks, with the changes and the root that the corrupt shard arrived at.
  private func withOwnState(_ sealed: SealedSegment) throws(SegmentFault) -> SealedSegment {
    guard var segment = try? WireReader.decode(Segment.self, from: sealed.bytes) else { throw .malformed }
    var checkpoint: ShardCheckpoint = sealed.checkpoint
    let before: Set<RecordChange> = Set(shard.records(at: segment.parent.header.height))
    let after: [RecordChange] = shard.records(at: checkpoint.height)
    let names: Set<RecordName> = Set(after.map { RecordName(table: $0.table, key: $0.key) })
    let deleted: [RecordChange] = before.filter { !names.contains(RecordName(table: $0.table, key: $0.key)) }
      .map { RecordChange(table: $0.table, key: $0.key, value: nil) }
    segment.changes = (after.filter { !before.contains($0) } + deleted).sorted {
      $0.table != $1.table ? $0.table < $1.table : bytesPrecede($0.key, $1.key)
    }
    checkpoint.stateRoot = shard.block(at: checkpoint.height).executed.stateRoot
    return SealedSegment(checkpoint: checkpoint, segment: segment)
  }

  /// A checkpoint that misstates what honest blocks did; nil if the committee forges none, or cannot yet.
  private func forgery(of sealed: SealedSegment) -> SealedSegment? {
    switch conduct {
    case .mints, .crashesReplay:
      // A user whose deposit was lost on its way to the anchor has no account here.
      guard let thief = site.users.dropFirst().map(\.account).first(where: { shard.cash($0) != 0 }) else { return nil }
      let name: RecordName = .sentHome(by: thief)
      let loot: RecordChange = RecordChange(
        table: name.table, key: name.key, value: TotalRecord(dollars(400_000)).wireBytes)
      return sealed.minting(dollars(1_000_000), for: thief, over: claimed)?.altering([loot], over: claimed)
    case .forgesPrices:
      let (table, key): (TableID, [UInt8]) = (
        shard.executor.clearing.market.oracle.tables.feeds.id, FeedKey(0).wireBytes
      )
      guard let value = builder.records.value(table: table, key: key),
        var feed = try? WireReader.decode(FeedRecord.self, from: value)
      else { return nil }
      feed.price /= 2
      return sealed.altering([RecordChange(table: table, key: key, value: feed.wireBytes)], over: claimed)
    case .skipsDeposits:
      // The anchor would forget messages that the shard never executed.
      guard let sent = checker.record?.messagesSent, sent > sealed.checkpoint.messagesExecuted else { return nil }
      var forged: SealedSegment = sealed
      forged.checkpoint.messagesExecuted = sent
      return forged
    default: return nil
    }
  }

  // MARK: Signing

  private func sign(after signed: UInt64) {
    for number in (Int(signed) + 1)..<checkpoints.count {
      let ballot: Ballot? = checker.registry.checkpoint(checker.id, number: UInt64(number))?.signatures
      for (seat, key) in checkpoints[number - 1].committee.enumerated().reversed() {
        guard let signer = shard.signer(of: key), checker.registry.bond(checker.id, key: key) != nil else { continue }
        if conduct == .equivocates && seat >= 2 || checker.options.hasTraitor && seat == 3 {
          betray(checkpoints[number], by: signer, earlier: ballot?.choice(of: key))
        } else if ballot?.choice(of: key) == nil {
          checker.cast(.signature, on: checkpoints[number], by: signer)
        }
      }
    }
  }

  /// Signs a checkpoint of its own, and sooner or later the committee's too.
  private func betray(_ checkpoint: ShardCheckpoint, by signer: Signer, earlier: Digest?) {
    var own: ShardCheckpoint = checkpoint
    own.stateRoot = Digest(words: signer.publicKey.words)
    if earlier == nil { checker.cast(.signature, on: own, by: signer) }
    guard conduct == .equivocates || run.sometimes(10) else { return }
    checker.offenders.insert(signer.publicKey)
    checker.cast(.signature, on: checkpoint, by: signer)
  }
}
