// When a validator signs a proposed key succession.

import Execution
import Primitives
import Sodium
import Threshold

/// Decides when this validator submits its vote: once the proposal is final, and again until the chain has counted it.
struct SuccessionVoter {
  private var submitted: (generation: UInt32, at: Height)?

  /// `schedule` must be final, and `height` its last block.
  mutating func vote(in schedule: KeySchedule, as index: ValidatorIndex, signer: Signer, at height: Height)
    -> SuccessionVote?
  {
    guard let succession = schedule.proposedSuccession, !succession.isEndorsed(by: index) else { return nil }
    if let submitted, submitted.generation == succession.generation,
      height < submitted.at.saturatingAdding(Certifier.resendBlocks)
    {
      return nil
    }
    submitted = (succession.generation, height)
    return SuccessionVote(for: succession, chain: schedule.chain, signer: signer)
  }
}
