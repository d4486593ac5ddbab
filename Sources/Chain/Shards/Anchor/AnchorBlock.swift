// The anchor's current block, as the parts of the registry see it.

import Clearing
import Interchain
import Primitives

struct AnchorBlock: ~Copyable {
  let context: InterchainContext
  var house: HousePort

  /// Lends the port to a block for the duration of `body`.
  static func lend<Failure: Error>(
    _ house: inout HousePort, in context: InterchainContext, to body: (inout AnchorBlock) throws(Failure) -> Void
  ) throws(Failure) {
    var block = AnchorBlock(context: context, house: consume house)
    do {
      try body(&block)
    } catch {
      house = consume block.house
      throw error
    }
    house = consume block.house
  }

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

  mutating func emit(
    _ kind: InterchainEvent.Kind, _ shard: ShardRecord, number: UInt64 = 0, account: AccountID = .zero,
    amount: Amount = 0, detail: Digest = .zero
  ) {
    house.emit(
      InterchainEvent(kind, subject: shard.id, number: number, account: account, amount: amount, detail: detail))
  }
}
