// Moves a validator's vote from its own proposal to an equal one that came first.

/// The two steps are separate transactions, and the approval goes first. So the vote is never lost, whichever step fails.
package struct VoteMove: Equatable, Sendable {
  /// What became of the approval.
  package enum Approval: Sendable {
    case accepted
    /// The first change takes no vote from this validator, because it has its quorum or has this vote already.
    case closed
    /// It was refused for another reason, or its outcome is unknown.
    case failed
  }

  /// False if the first change did not need the vote.
  package let hasApproved: Bool
  /// False if the validator's own proposal may still be open.
  package let hasWithdrawn: Bool

  /// Nil if the own proposal stands as it is. `withdraw` returns whether it has succeeded.
  package static func perform(approve: () async -> Approval, withdraw: () async -> Bool) async -> VoteMove? {
    let approval = await approve()
    guard approval != .failed else { return nil }
    let hasWithdrawn = await withdraw()
    return VoteMove(hasApproved: approval == .accepted, hasWithdrawn: hasWithdrawn)
  }
}
