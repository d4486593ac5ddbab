// A flood of blocks does not shorten the phases of a routine resharing (TSS-14).

import Primitives
import Testing
import Threshold

@Suite struct CeremonyPaceTests {
  /// Runs into the second epoch's first block. Member 3 is silent, and from then on a block takes a millisecond.
  private func flooded(minimumPhase: Int64?) throws -> HandoverChain {
    var chain = try HandoverChain(4)
    chain.minimumPhase = minimumPhase
    chain.silent[3] = 0
    try chain.run(through: HandoverChain.epoch)
    chain.blockTime = Duration64.millisecond
    return chain
  }

  @Test(arguments: [nil, 500 * Duration64.millisecond])
  func `TSS-14: a validator that answers after 300 blocks is heard only with a minimum time`(minimum: Int64?) throws {
    var chain = try flooded(minimumPhase: minimum)
    try chain.run(through: HandoverChain.epoch + 298)
    chain.restarts = true
    try chain.run(through: HandoverChain.epoch + 300)
    chain.silent = [:]
    try chain.run(through: HandoverChain.epoch + 310)
    #expect((chain.schedule.pending != nil) == (minimum != nil))
    #expect(chain.schedule.failuresInARow == (minimum == nil ? 1 : 0))
  }

  @Test func `TSS-14: a phase ends once both its window and its time are over`() throws {
    var chain = try flooded(minimumPhase: 500 * Duration64.millisecond)
    try chain.run(through: HandoverChain.epoch + 499)
    #expect(chain.schedule.running != nil)
    try chain.run(through: HandoverChain.epoch + 508)
    #expect(chain.schedule.lastFailure == .tooFewKeys && chain.schedule.pace == nil)
  }

  @Test func `TSS-14: an epoch waits for a resharing that was prolonged`() throws {
    var chain = try flooded(minimumPhase: 500 * Duration64.millisecond)
    try chain.run(through: HandoverChain.epoch + 148)
    // The flood stops, so the epoch's minimum time has passed in the block that decides its end.
    chain.blockTime = 5 * Duration64.second
    chain.silent[3] = 1
    try chain.run(through: HandoverChain.epoch + 150)
    #expect(chain.schedule.running != nil && chain.schedule.clock.isExtended)
  }
}
