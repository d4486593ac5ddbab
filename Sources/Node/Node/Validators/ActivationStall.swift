// Recognises a chain that stands still because too few validators run the protocol version that begins at its next block (V14).
//
// An outdated node stops at that block, so the others see only that their connections have closed.

public import Clearing
import Governance
public import Primitives

public enum ActivationStall {
  /// Outdated nodes stop after the block before the activation, and may have voted for the one with it.
  private static let blocksAround: Height = 2

  /// The cause and the remedy; nil unless the chain is at an activation without a quorum that is known to run its version.
  ///
  /// - Parameter validators: Each with the newest version that its node runs, or nil if it is not connected.
  public static func warning(
    in clearing: ClearingHouse, finalHeight: Height, validators: [(name: String, newest: ProtocolVersion?)]
  ) -> String? {
    // A chain that was founded at its version has it from block 0.
    guard let upgrade = clearing.upgrade ?? clearing.upgrade(beyond: clearing.protocolVersion &- 1), upgrade.from > 0,
      max(upgrade.from, finalHeight) - min(upgrade.from, finalHeight) <= blocksAround
    else { return nil }
    let missing = validators.filter { $0.newest ?? 0 < upgrade.version }.map(\.name)
    let ready = validators.count - missing.count
    let quorum = clearing.voters.quorum
    guard ready < quorum else { return nil }
    return """
      the network stalls at the activation of protocol version \(upgrade.version) in block \(upgrade.from), because \(quorum) \
      validators must run it and only \(ready) \(ready == 1 ? "is" : "are") known to. A node with an older release stops \
      there: install the new release on \(missing.joined(separator: ", ")), and start each node
      """
  }
}
