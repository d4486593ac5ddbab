// The committee that a state names, and the domain in which its lanes sign.

public import Clearing
public import Consensus
import Governance
public import Primitives
import Sodium
import Wire

extension Committee {
  /// The committee that orders the block after this state, with the rules that it runs (VER-3).
  public init(of state: ClearingHouse) {
    self.init(
      chain: state.chain, epoch: state.committeeNumber, keys: state.validators.map(\.key), protocolRules: state.rules)
  }

  /// What batches of a committee's lanes are signed for: those of another committee are not taken for them.
  public static func laneChain(_ chain: Digest, _ epoch: Epoch) -> Digest {
    guard epoch > 0 else { return chain }
    var writer = WireWriter()
    writer.write(chain)
    writer.write(epoch)
    return Blake2b.hash(domain: "novation/lanes/v1", writer.bytes)
  }
}
