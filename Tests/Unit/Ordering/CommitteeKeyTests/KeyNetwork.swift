// A chain with one schedule and a real holder for each node. What a node says after a block is in the next one.

import CommitteeKey
import Ledger
import Primitives
import Sodium
import Threshold

final class KeyNetwork {
  final class Node {
    let signer: Signer
    private(set) var keeper = ShareKeeper()
    var holder: CommitteeKeyHolder
    let seeds: SeedSource
    /// The keeper's contents when it last asked for them to be made durable.
    var file: SecretBytes?
    var isUp = true
    /// Blocks by which its lane is late.
    var delay: UInt64 = 0

    init(_ number: Int, purpose: KeyPurpose) {
      let bytes = [UInt8](repeating: UInt8(number + 1), count: 32)
      signer = .standIn(PublicKey(words: (UInt64(number + 1), 7, 7, 7)))
      seeds = SeedSource(SecretBytes(copying: bytes))
      holder = CommitteeKeyHolder(purpose: purpose, signer: signer, keeper: keeper)
    }

    func restart(losingFile: Bool = false) {
      if losingFile { file = nil }
      keeper = file.flatMap { ShareKeeper(contents: $0) } ?? ShareKeeper()
      holder = CommitteeKeyHolder(purpose: holder.purpose, signer: signer, keeper: keeper)
    }

    var stored: [CeremonySecrets.Label] { file.flatMap { ShareKeeper(contents: $0) }?.committee.labels ?? [] }
  }

  static let chain = Digest(words: (1, 2, 3, 4))
  static let millisecond = Duration64.millisecond

  let nodes: [Node]
  var schedule: CommitteeKeySchedule
  private(set) var tables = CommitteeKeyTables()
  /// The stored records by table and key.
  private(set) var records: [[UInt8]: RecordChange] = [:]
  private(set) var lastChanges: [RecordChange] = []
  private(set) var now = ChainMoment(height: 0, time: 1_767_600_000 * Duration64.second)
  var blockInterval = 100 * millisecond
  var members: [Int]?
  var successors: [Int]?
  var lockedKey: PublicKey?
  /// What a node's lane carries in place of its message.
  var tamper: (Int, KeyGenerationMessage) -> [KeyGenerationMessage] = { [$1] }
  private var messages: [(due: Height, said: LaneKeyMessage)] = []
  var reports: [(sender: PublicKey, report: LostShareReport)] = []

  init(members: Int, nodes: Int? = nil, purpose: KeyPurpose = .sealing) {
    schedule = CommitteeKeySchedule(purpose: purpose, chain: Self.chain, scheme: .standIn)
    self.nodes = (0..<(nodes ?? members)).map { Node($0, purpose: purpose) }
    self.members = Array(0..<members)
  }

  func identity(_ node: Int) -> PublicKey { nodes[node].signer.publicKey }

  func committee(_ places: [Int]?) -> KeyMembers? {
    guard let places else { return nil }
    let (n, f) = (places.count, (places.count - 1) / 3)
    return KeyMembers(keys: places.map(identity), threshold: f + 1, quorum: n < 4 ? n : (n + f) / 2 + 1)
  }

  func holds(_ node: Int, _ key: ThresholdKey) -> Bool { nodes[node].holder.share(of: key) != nil }

  /// Puts a report in the node's lane, true or not.
  func report(_ key: ThresholdKey, by node: Int) {
    reports.append(
      (identity(node), LostShareReport(purpose: schedule.purpose, key: key.publicKey, signedBy: nodes[node].signer)))
  }

  func step() {
    now = ChainMoment(height: now.height + 1, time: now.time + blockInterval)
    var block = CommitteeKeyBlock(
      moment: now, members: committee(members), successors: committee(successors), lockedKey: lockedKey)
    block.messages = messages.filter { $0.due <= now.height }.map(\.said)
    messages.removeAll { $0.due <= now.height }
    (block.reports, reports) = (reports, [])
    schedule.advance(block)
    tables.store(schedule)
    lastChanges = []
    tables.sealBlock(into: &lastChanges)
    tables.releaseBlock()
    for change in lastChanges { records[[change.table.rawValue] + change.key] = change.value == nil ? nil : change }
    for (place, node) in nodes.enumerated() where node.isUp {
      if node.holder.follow(schedule, seeds: node.seeds) { node.file = node.keeper.contents }
      for message in node.holder.messages(in: schedule, at: now).flatMap({ tamper(place, $0) }) {
        messages.append((now.height + 1 + node.delay, LaneKeyMessage(lane: ValidatorIndex(place), message: message)))
      }
      reports += node.holder.reports(in: schedule, at: now).map { (identity(place), $0) }
    }
  }

  func run(blocks: Int) { for _ in 0..<blocks { step() } }

  /// One block after a long pause.
  func skip(_ nanoseconds: Int64) {
    now.time += nanoseconds
    step()
  }

  /// Runs until a key of a later generation is active.
  @discardableResult func nextKey(within blocks: Int = 200) -> ThresholdKey? {
    let generation = schedule.generation
    for _ in 0..<blocks where schedule.generation == generation { step() }
    return schedule.generation > generation ? schedule.active : nil
  }

  /// The schedule of a node that starts from the stored records.
  func reloaded() -> CommitteeKeySchedule {
    var tables = CommitteeKeyTables()
    for record in records.values {
      var loader = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      tables.visit(&loader)
      precondition(loader.isTaken && loader.error == nil)
    }
    var schedule = CommitteeKeySchedule(purpose: self.schedule.purpose, chain: Self.chain, scheme: .standIn)
    tables.load(into: &schedule)
    return schedule
  }
}
