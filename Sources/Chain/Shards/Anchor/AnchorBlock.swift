// The anchor's current block, as the parts of the registry see it.

import Clearing
import Interchain
import Primitives

struct AnchorBlock {
  let context: InterchainContext
  let house: HousePort

  /// Running time.
  var now: Timestamp { context.runningTime }

  /// Only the current validators' votes count, whenever they were cast.
  var electorate: Set<PublicKey> { Set(house.validators) }

  /// OPERATOR-1: admitting a shard is a decision, and no duty of a server. Returns the voting keys.
  func requireVoter(_ key: PublicKey) throws(Rejection) -> Set<PublicKey> {
    let voters = Set(house.voters)
    guard voters.contains(key) else { throw Rejection(.notAuthorized) }
    return voters
  }

  func isApproved(_ proposal: ShardProposal) -> Bool {
    proposal.approvals.count(for: Ballot.yes, electorate: Set(house.voters)) >= house.quorum
  }

  /// Returns the electorate.
  func requireValidator(_ key: PublicKey) throws(Rejection) -> Set<PublicKey> {
    let electorate: Set<PublicKey> = electorate
    guard electorate.contains(key) else { throw Rejection(.notAuthorized) }
    return electorate
  }

  func hasQuorum(_ ballot: Ballot, for choice: Digest) -> Bool {
    !ballot.votes.isEmpty && ballot.count(for: choice, electorate: electorate) >= house.quorum
  }

  func emit(
    _ kind: InterchainEvent.Kind, _ shard: ShardRecord, number: UInt64 = 0, account: AccountID = .zero,
    amount: Amount = 0, detail: Digest = .zero
  ) {
    house.emit(
      InterchainEvent(kind, subject: shard.id, number: number, account: account, amount: amount, detail: detail))
  }
}
