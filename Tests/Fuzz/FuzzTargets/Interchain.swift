// Swaps, links and shards: their decoders, and the real engine under mutated requests, records and segments.

import Audits
import Books
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium
import Threshold
import Wire

extension FuzzTarget {
  private static var story: InterchainStory { .told }

  private static func bodies<Body: WireDecodable>(of system: PortRequest.System) -> [Body] {
    story.steps.map(\.request).filter { $0.system == system }.flatMap { [$0] + catchingUp($0) }
      .compactMap { try? $0.decode(Body.self) }
  }

  static let interchain: [FuzzTarget] = [
    decoder("swap-action", { bodies(of: .swap) as [SwapAction] }),
    decoder("link-action", { bodies(of: .link) as [LinkAction] }),
    decoder("shard-action", { bodies(of: .shard) as [ShardAction] }),
    decoder("shard-delivery", { bodies(of: .delivery) as [ShardDelivery] }),
    decoder("shard-checkpoint", { story.segments.map(\.checkpoint) }) { _ = ($0.id, $0.quorum) },
    decoder("segment", { story.segments.compactMap { try? WireReader.decode(Segment.self, from: $0.bytes) } }),
    certifiedRecords, requests, corruptPeer, segmentReplay, snapshot,
  ]

  private static let certifiedRecords: FuzzTarget = decoder(
    "certified-records", { story.steps.compactMap(\.request.records) }
  ) { records in
    _ = (records.time, records.split())
    let source: (chain: Digest, key: SigningKey) = story["deliver"].source
    guard (try? records.verify(chain: source.chain, groupKey: source.key.publicKey)) != nil else { return }
    let proven: [CertifiedRecords.Entry] = story.steps.compactMap(\.request.records)
      .filter { $0.certificate == records.certificate }.flatMap(\.entries)
    precondition(!proven.isEmpty, "certified-records: a forged certificate was believed")
    for entry in records.entries {
      precondition(
        proven.allSatisfy { $0.name != entry.name || $0.value == entry.value }, "certified-records: a lie was proven")
    }
  }

  /// Seeds that the engine refuses would fuzz nothing but its first check.
  private static func engine(
    _ name: String, seeds: @escaping @Sendable () -> [[UInt8]], run: @escaping @Sendable (inout Script) -> Bool
  ) -> FuzzTarget {
    @Sendable func isExecuted(_ bytes: [UInt8]) -> Bool {
      var script: Script = Script(bytes)
      return run(&script)
    }
    return FuzzTarget(
      name,
      seeds: {
        let all: [[UInt8]] = seeds()
        precondition(all.count { !isExecuted($0) } <= 1, "\(name): only the early collection may be refused")
        return all
      }, run: { _ = isExecuted($0) })
  }

  /// The step of the story whose state is used, the step whose signer and system are, and the body.
  private static let requests: FuzzTarget = engine(
    "interchain-request",
    seeds: {
      story.steps.enumerated().flatMap { place, step in
        ([step.request] + catchingUp(step.request)).map { [UInt8(place), UInt8(place)] + $0.body }
      }
    },
    run: { script in
      let (state, sender): (InterchainStory.Step, InterchainStory.Step) = (step(&script), step(&script))
      return execute(PortRequest(sender.request.system, body: script.remainder()), by: sender.signer, in: state)
    })

  /// A step, and records that the other network's key then certifies, whatever they say.
  private static let corruptPeer: FuzzTarget = engine(
    "corrupt-peer",
    seeds: {
      story.steps.enumerated().compactMap { place, step in
        step.request.records?.entries.reduce([UInt8(place)]) {
          $0 + [$1.name.table.rawValue] + [$1.name.key, $1.value ?? []].flatMap { Script.encode($0) ?? [] }
        }
      }
    },
    run: { script in
      let state: InterchainStory.Step = step(&script)
      guard let original: CertifiedRecords = state.request.records else { return false }
      var changes: [RecordChange] = []
      while !script.isAtEnd, changes.count < 32 {
        let table: TableID = TableID(script.byte())
        let key: [UInt8] = script.bytes()
        let value: [UInt8] = script.bytes()
        changes.removeAll { $0.table == table && $0.key == key }
        changes.append(RecordChange(table: table, key: key, value: value.isEmpty ? nil : value))
      }
      var tree: StateTree = StateTree()
      tree.update(changes.filter { $0.value != nil })
      var certificate: GroupCertificate = original.certificate
      certificate.stateRoot = tree.root
      certificate.signature = state.source.key.sign(certificate.statement(chain: state.source.chain).message)
      let entries: [CertifiedRecords.Entry] = changes.map {
        .init(
          name: RecordName(table: $0.table, key: $0.key), value: $0.value,
          proof: tree.proof(table: $0.table, key: $0.key))
      }
      let forged: CertifiedRecords = CertifiedRecords(certificate: certificate, entries: entries)
      // The records are the last field of every action that has them.
      let body: [UInt8] = state.request.body.dropLast(original.wireBytes.count) + forged.wireBytes
      return execute(PortRequest(state.request.system, body: body), by: state.signer, in: state)
    })

  private static func step(_ script: inout Script) -> InterchainStory.Step {
    story.steps[Int(script.byte()) % story.steps.count]
  }

  /// Runs the request in one block and an empty block after it, and returns whether it was executed. Cash and lots must add up.
  private static func execute(_ request: PortRequest, by signer: PublicKey, in state: InterchainStory.Step)
    -> Bool
  {
    var (house, system): (ClearingHouse, InterchainSystem) = (state.house, state.system)
    let transaction: Transaction = Transaction(
      chain: house.chain, signer: signer, nonce: Nonce.make(time: state.time, random: 0xf_ffff),
      expiry: state.time + Duration64.second, mode: .allOrNothing, actions: [.port(request)])
    let input: TransactionInput = TransactionInput(hash: .zero, transaction: transaction, signatureValid: true)
    var outcomes: [TransactionOutcome] = []
    for (time, inputs) in [(state.time, [input]), (state.time + 2 * Duration64.second, [])] {
      var result: BlockResult = BlockResult()
      house.apply(BlockInput(height: house.height + 1, timestamp: time, transactions: inputs), into: &result) {
        step, port throws(Rejection) in
        try system.perform(step, &port, groupKey: state.groupKey, scheme: .standIn, judge: .immediate)
      }
      precondition(house.checkEvents(result.events).isEmpty, "the events do not explain the block")
      outcomes += result.outcomes
    }
    precondition(house.checkInvariants().isEmpty, "\(house.checkInvariants())")
    let held: Amount = house.market.portfolios.tables.accounts[AccountKey(.escrow)]?.cash ?? 0
    precondition(system.escrowed == Int128(held), "the escrow account does not hold what is owed")
    return outcomes.allSatisfy { $0.rejection == nil && $0.errors.isEmpty }
  }

  private static let genesisRecords: ShardRecords? = try? ShardRecords(genesis: story.shard.genesis)

  /// A segment that a corrupt committee has signed. Only the true one may be found valid.
  private static let segmentReplay: FuzzTarget = FuzzTarget("segment-replay", seeds: { [story.segments[0].bytes] }) {
    bytes in
    var claimed: ShardCheckpoint = story.segments[0].checkpoint
    claimed.segment = Segment.hash(of: bytes)
    guard let records = genesisRecords, let terms = story.anchor.system.shards.shard(claimed.chain)?.terms else {
      preconditionFailure("the story has no shard")
    }
    _ = try? records.following(bytes, to: claimed)
    var replay: SegmentReplay = SegmentReplay(
      genesis: story.shard.genesis, records: records, after: terms.genesisCheckpoint, period: terms.periods.segment,
      scheme: .standIn)
    precondition(
      (replay.judge(bytes, against: claimed) == .valid) == (bytes == story.segments[0].bytes), "a wrong verdict")
  }

  /// An accepted state may hold anything, and its owners must still be paid out of the vault.
  private static let snapshot: FuzzTarget = FuzzTarget(
    "shard-snapshot",
    seeds: {
      [(try? genesisRecords?.following(story.segments[0].bytes, to: story.segments[0].checkpoint))?.snapshot ?? []]
    },
    run: { bytes in
      let shard: Digest = story.segments[0].checkpoint.chain
      guard let records = try? ShardRecords(snapshot: bytes), let marks = story.anchor.system.shards.closingMarks(shard)
      else { return }
      precondition(records.snapshot == bytes, "shard-snapshot: two byte strings stand for one state")
      let entered: Amount = 100_000_000_000
      let exit: ExitValuation = ExitValuation(
        shard: shard, records: records, marks: marks, unexecuted: [], entered: entered)
      precondition((0...entered).contains(exit.payouts.root.sum), "shard-snapshot: the payouts exceed the vault")
    })
}

extension PortRequest {
  /// Those that it carries.
  fileprivate var records: CertifiedRecords? {
    switch system {
    case .swap, .book: break
    case .link: if case .relay(_, let records) = try? decode(LinkAction.self) { return records }
    case .shard: if case .notice(_, _, let records) = try? decode(ShardAction.self) { return records }
    case .delivery: if case .records(let records) = try? decode(ShardDelivery.self) { return records }
    }
    return nil
  }
}
