// CLOCK-1: which jumps of the system clock a running node follows.

import Consensus
import Primitives
import Testing

@testable import ConsensusFixtures

/// A machine whose node has just started.
private struct Machine {
  static let start: Timestamp = 1_767_600_000 * Duration64.second

  /// How far the system clock is ahead of true time.
  var error: Int64
  private(set) var trueTime: Timestamp = start
  private var sinceBoot: Instant = Duration64.hour
  private var clock: ClockGuard

  /// `downtime`: true time since its last block.
  init(error: Int64 = 0, downtime: Int64 = Duration64.second) {
    self.error = error
    clock = ClockGuard(system: Self.start + error, sinceBoot: Duration64.hour, blockTime: Self.start - downtime)
  }

  mutating func run(for time: Int64) {
    trueTime += time
    sinceBoot += time
  }

  /// As a paused virtual machine, whose system clock is set afterwards.
  mutating func pause(for time: Int64) { trueTime += time }

  mutating func seeBlock(ahead: Int64 = 0) { clock.noteFinalBlock(at: trueTime + ahead) }

  /// The monotonic clock stands still, as it does during a suspend.
  mutating func read() -> Moment { clock.read(system: trueTime + error, sinceBoot: sinceBoot, monotonic: 0) }

  /// How far the node's time is ahead of true time.
  mutating func lead() -> Int64 { read().wall - trueTime }
}

@Suite struct ClockGuardTests {
  private static let twoDays: Int64 = 2 * Duration64.day

  @Test(arguments: [twoDays, -twoDays, 2 * Duration64.minute, -2 * Duration64.minute])
  func clock1_aLargeJumpIsIgnoredAndReported(jump: Int64) {
    var machine = Machine()
    machine.run(for: Duration64.day)
    machine.seeBlock()
    machine.error = jump
    for _ in 0..<10 {
      let moment = machine.read()
      #expect(moment.wall == machine.trueTime && moment.ignoredJump == jump)
      machine.run(for: Duration64.second)
      machine.seeBlock()
    }
    machine.error = 0
    let moment = machine.read()
    #expect(moment.wall == machine.trueTime && moment.ignoredJump == 0)
  }

  @Test(arguments: [ClockGuard.jumpMax, -ClockGuard.jumpMax, Duration64.millisecond])
  func clock1_aSmallJumpIsFollowed(jump: Int64) {
    var machine = Machine()
    machine.error = jump
    #expect(machine.lead() == jump)
  }

  @Test func clock1_downtimeAndSuspendAreNoJumps() {
    var machine = Machine(downtime: 365 * Duration64.day)
    #expect(machine.lead() == 0)
    machine.run(for: Self.twoDays)
    #expect(machine.lead() == 0)
  }

  @Test func clock1_aPausedMachineFollowsWithTheNextFinalBlock() {
    var machine = Machine()
    machine.pause(for: Self.twoDays)
    #expect(machine.lead() == -Self.twoDays)
    machine.seeBlock()
    #expect(machine.lead() == 0)
  }

  @Test func clock1_aPausedNetworkFollowsWhenTheJumpHasLasted() {
    var machine = Machine()
    machine.pause(for: Duration64.hour)
    #expect(machine.lead() == -Duration64.hour)
    machine.run(for: Duration64.hour - 1)
    machine.seeBlock(ahead: -Duration64.hour)
    #expect(machine.lead() == -Duration64.hour)
    machine.run(for: 1)
    #expect(machine.lead() == 0)
  }

  @Test func clock1_shortJumpsDoNotAddUpToALastingOne() {
    var machine = Machine()
    for _ in 0..<3 {
      machine.error = Duration64.hour
      #expect(machine.lead() == 0)
      machine.run(for: 40 * Duration64.minute)
      #expect(machine.lead() == 0)
      machine.error = 0
      #expect(machine.lead() == 0)
    }
  }

  @Test func clock1_aSecondJumpStartsItsOwnWait() {
    var machine = Machine()
    machine.error = Self.twoDays
    #expect(machine.lead() == 0)
    machine.run(for: 3 * Duration64.hour)
    machine.error = 2 * Duration64.hour
    #expect(machine.lead() == 0)
  }

  /// Also where the whole network started with that clock, and has made blocks by it.
  @Test(arguments: [0, twoDays]) func clock1_aClockThatWasAheadAtTheStartCanBeCorrected(chainAhead: Int64) {
    var machine = Machine(error: Self.twoDays)
    machine.run(for: Duration64.hour)
    machine.seeBlock(ahead: chainAhead)
    #expect(machine.lead() == Self.twoDays)
    machine.error = 0
    #expect(machine.lead() == 0)
  }

  @Test func clock1_aClockThatStartedIn1970CanBeCorrectedWithoutAnyNewBlock() {
    var machine = Machine(error: -Machine.start, downtime: Self.twoDays)
    machine.run(for: Duration64.minute)
    machine.error = 0
    #expect(machine.lead() == 0)
  }
}
