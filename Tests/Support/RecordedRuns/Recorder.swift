// Turns the blocks of a run into a trail. What it hashes must never change, because every committed digest depends on it.

import Audits
import Clearing
import Ledger
import Primitives
import Sodium
import Wire

final class Recorder {
  /// What is known of one chain from its earlier blocks. A run can have several chains.
  private struct Chain {
    var tree: StateTree = StateTree()
    var version: ProtocolVersion?
    var isLocked: Bool = false
    var blockCount: Int = 0
    var views: ViewSampler = ViewSampler()
  }

  private static let blocksPerView: Int = 5
  private static let blocksPerReload: Int = 40

  private(set) var trail: Trail = Trail()
  /// Whether a block has left the expected trail. Nothing more is recorded then, so a driver may stop.
  private(set) var hasDiverged: Bool = false
  private let expected: Trail?
  private var chains: [Digest: Chain] = [:]

  init(expecting expected: Trail? = nil) { self.expected = expected }

  /// `house` is the engine after the block. Without a `root`, the recorder keeps a state tree of the blocks' changes.
  /// `answers` are those of further views, which the driver has asked itself.
  func record(_ result: BlockResult, after house: ClearingHouse, root: Digest? = nil, answers: [UInt8] = []) {
    guard !hasDiverged else { return }
    // The views fill caches, so they get a copy.
    var house = house
    var chain = chains.removeValue(forKey: house.chain) ?? Chain()
    if root == nil { chain.tree.update(result.changes) }
    let isActivation = chain.version != nil && chain.version != house.protocolVersion

    var situations = Situation.all(in: result.events, after: house)
    if isActivation { situations += Situation.ofActivation(in: &house, wasLocked: chain.isLocked) }
    let views = Blake2b.hash(read(&house, after: result, of: &chain, isActivation: isActivation) + answers)
    let block = Trail.Block(
      height: house.height, version: house.protocolVersion, state: root ?? chain.tree.root,
      events: Self.hash(result.events), receipts: Self.hash(result.outcomes), work: result.work, views: views,
      situations: situations)
    if let expected { hasDiverged = expected.blocks.dropFirst(trail.blocks.count).first != block }
    trail.append(block)

    chain.version = house.protocolVersion
    chain.isLocked = house.sealLock != nil
    chain.blockCount += 1
    chains[house.chain] = chain
  }

  /// The audits, the views and the loading of tables ask for versions too, although they change no state.
  private func read(_ house: inout ClearingHouse, after result: BlockResult, of chain: inout Chain, isActivation: Bool)
    -> [UInt8]
  {
    var writer = WireWriter()
    for violation in house.checkEvents(result.events) { writer.write(violation.invariant) }
    chain.views.noteAccounts(in: result.events)
    if isActivation || chain.blockCount.isMultiple(of: Self.blocksPerView) {
      chain.views.sample(&house, into: &writer)
    }
    if isActivation || chain.blockCount.isMultiple(of: Self.blocksPerReload) {
      for violation in house.checkInvariants() { writer.write(violation.invariant) }
      var reloaded = house.reloaded()
      chain.views.sample(&reloaded, into: &writer)
    }
    return writer.finish()
  }

  private static func hash(_ events: [Event]) -> Digest {
    var writer = WireWriter()
    for event in events { event.encode(to: &writer) }
    return Blake2b.hash(writer.finish())
  }

  /// The rule behind a refusal is not stored with a receipt, but its sender is told.
  private static func hash(_ outcomes: [TransactionOutcome]) -> Digest {
    var writer = WireWriter()
    for outcome in outcomes {
      outcome.encode(to: &writer)
      for error in outcome.errors { writer.write(error.note.rule?.rawValue ?? "") }
    }
    return Blake2b.hash(writer.finish())
  }
}
