// What an operator has chosen to trust about an exported state (RESUME-2 of docs/spec/protocol/validators.md).

public import Execution
import Ledger
import Node
import Platform
public import Primitives
import Replica
import Sodium
import Storage

/// Whoever writes a state file chooses everything in it, including its group key and its validators. So a state is checked only
/// against what comes from elsewhere, and against each part of that which is given.
public struct StateTrust: Sendable {
  /// The identity keys of its validators are trusted, even if they have left since.
  public var genesis: Genesis?
  public var groupKey: PublicKey?
  /// Of a stopped node, whose ledger is trusted.
  public var configurationPath: String?
  /// Values that the operator has from somebody who checked the state.
  public var named: (block: Digest, stateRoot: Digest)?

  public init(
    genesis: Genesis? = nil, groupKey: PublicKey?, configurationPath: String?,
    named: (block: Digest, stateRoot: Digest)?
  ) {
    self.genesis = genesis
    self.groupKey = groupKey
    self.configurationPath = configurationPath
    self.named = named
  }

  /// Throws unless something is trusted, and all of that vouches for `state`. `name` is that of the state's file.
  public func verify(_ state: ExportedState, name: String, chain: Digest) throws -> StateReport {
    guard state.chain == chain else {
      throw NodeError(
        "\(name): the state belongs to chain \(state.chain.hex), not \(chain.hex); check the file and the chain ID")
    }
    var checks: [(String, ExportedState.Anchor)] = []
    if let genesis { checks.append(("the genesis's validators", .genesis(genesis))) }
    if let groupKey { checks.append(("the group key", .groupKey(groupKey))) }
    let own = try configurationPath.map { try Self.anchor(for: state, name: name, inLedgerOf: $0) }
    if let own { checks.append(("the ledger", own.anchor)) }
    if let named {
      checks.append(("the given block and state root", .ledger(block: named.block, stateRoot: named.stateRoot)))
    }
    guard !checks.isEmpty else {
      let key = state.group == nil ? "" : "--group-key with the chain's group key, or "
      throw NodeError("nothing vouches for \(name): give \(key)\(ExportedState.otherAnchors)")
    }
    for (_, anchor) in checks {
      if let fault = state.fault(anchor: anchor, scheme: .ed25519) { throw NodeError("\(name): \(fault)") }
    }
    var report = StateReport(state, checkedBy: checks.map(\.0).joined(separator: ", "))
    if genesis != nil, checks.count == 1 {
      report.warnings.append(
        "only the genesis's validators vouch for this state, and they could have forged it after being replaced")
    }
    if let later = own?.finalHeight.subtracting(state.height), later > 0 {
      report.droppedBlocks = later
      report.warnings.append(
        """
        this node has final blocks after the state, up to height \(state.height + later): export its state instead, \
        unless you mean to drop them
        """)
    }
    if let finalHeight = own?.finalHeight, state.height > finalHeight {
      report.warnings.append(
        """
        this node voted for block \(state.height), but knows only the blocks up to \(finalHeight) to be final. The state \
        follows from that block, which may never have become final: confirm it on the node that exported it
        """)
    }
    return report
  }

  /// A block that the node only voted for vouches for its state too, since the node executes it (RESUME-11). It does not show that
  /// the block is final.
  private static func anchor(for state: ExportedState, name: String, inLedgerOf configurationPath: String) throws
    -> (anchor: ExportedState.Anchor, finalHeight: Height)
  {
    let node = try NodeSetup(configurationPath: configurationPath)
    guard node.genesis.chain == state.chain else {
      throw NodeError(
        "the genesis of \(configurationPath) is not that of \(name): give a configuration of the state's own chain")
    }
    let store = try StateFile.openLedger(of: node)
    defer { store.close() }
    // Nothing is executed for a state that the ledger has, and nothing after the state's block in any case.
    let ledger = try StoppedLedger(store, of: node, extent: .through(state.block))
    guard try store.block(at: state.height) == nil || store.vouchingBlock(at: state.height) != nil else {
      throw NodeError(
        "the ledger of \(configurationPath) has block \(state.height) only from an unsigned backup, so it cannot vouch for \(name)"
      )
    }
    guard let own = try ledger.withUndecided.block(at: state.height) else {
      if let omission = ledger.omissions.first {
        throw NodeError("the node of \(configurationPath) cannot vouch for \(name): \(omission)")
      }
      throw NodeError(
        """
        the ledger of \(configurationPath) has no block \(state.height) of this chain, which \(name) names: run the \
        node beside the other survivors until it has caught up, or give --block and --state-root instead, from \
        operators whom you trust
        """)
    }
    return (.ledger(block: own.hash, stateRoot: own.stateRoot), ledger.finalHeight)
  }
}
