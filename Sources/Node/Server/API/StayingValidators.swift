// SERVICE-3: the validators that a shard can count on for its checkpoints once some changes have taken effect.

public import Clearing
public import Governance
public import Primitives

public struct StayingValidators {
  public let keys: [PublicKey]

  /// `changes` count as approved, beside those that are. `isBonded` says whether a key has a bond on the anchor.
  public init(after changes: [ValidatorChange], in clearing: ClearingHouse, isBonded: (PublicKey) -> Bool) {
    let changes = changes + clearing.changes.filter { $0.record.approvedAt != nil }.map(\.record.change)
    guard ProtocolRules(version: clearing.nextProtocolVersion).changesValidatorsPromptly else {
      // V6: all approved changes take effect together.
      keys = (clearing.nextValidators ?? clearing.validators).map(\.key).filter { !changes.contains(.remove($0)) }
      return
    }
    // CHANGE-5: each change can fail alone, and the others overtake it. At worst only the removals of bonded validators succeed,
    // and the additions that they need because a set cannot shrink below four.
    let staying = clearing.validators.map(\.key).filter { !isBonded($0) || !changes.contains(.remove($0)) }
    let additions = changes.filter { $0.leaver == nil }.compactMap(\.newcomer?.key)
    keys = staying + additions.prefix(max(0, GovernanceLimits.minValidators - staying.count))
  }
}
