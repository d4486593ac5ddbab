// How a validator's vote moves from its own proposal to an equal one.

import Client
import Testing

@Suite struct VoteMoveTests {
  @Test func `A proposal is not withdrawn if the approval of the other one fails`() async {
    var withdrawals = 0
    let move = await VoteMove.perform(
      approve: { .failed },
      withdraw: {
        withdrawals += 1
        return true
      })
    #expect(move == nil && withdrawals == 0)
  }

  @Test(arguments: [true, false]) func `A move reports only the steps that have happened`(isWithdrawn: Bool) async {
    let approved = await VoteMove.perform(approve: { .accepted }, withdraw: { isWithdrawn })
    #expect(approved?.hasApproved == true && approved?.hasWithdrawn == isWithdrawn)
    let late = await VoteMove.perform(approve: { .closed }, withdraw: { isWithdrawn })
    #expect(late?.hasApproved == false && late?.hasWithdrawn == isWithdrawn)
  }
}
