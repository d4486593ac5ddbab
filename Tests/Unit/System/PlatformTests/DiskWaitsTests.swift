// When a disk counts as not answering.

import Platform
import Primitives
import Testing

@Suite struct DiskWaitsTests {
  /// Looks twice a second at threads whose processor times the test sets.
  private struct Watch {
    var waits: DiskWaits = DiskWaits()
    var now: Instant = 0
    var processorTimes: [DiskWaits.Thread: Int64] = [:]

    mutating func begin(_ task: DiskWaits.Task, on thread: DiskWaits.Thread) {
      waits.begin(task, on: thread)
      look(after: 0)
    }

    mutating func look(after gap: Instant) {
      now += gap
      waits.look(at: now) { [processorTimes] in processorTimes[$0] ?? 0 }
    }

    mutating func pass(seconds: Int) {
      for _ in 0..<2 * seconds { look(after: Duration64.second / 2) }
    }

    mutating func writeJournal() {
      waits.begin(DiskWaitsTests.journal, on: 1)
      waits.end(on: 1)
    }
  }

  private static let journal: DiskWaits.Task = .init("a write of the journal", in: "/ledger", isJournalWrite: true)
  private static let commit: DiskWaits.Task = .init("a commit", in: "/ledger")
  private static let share: DiskWaits.Task = .init("a write of the share", in: "/home")

  @Test func aWaitOfFiveSecondsIsNamedUntilItsTaskEnds() {
    var watch = Watch()
    watch.begin(Self.journal, on: 1)
    watch.pass(seconds: 4)
    #expect(watch.waits.stall == nil && watch.waits.longestWait == 4 * Duration64.second)
    watch.pass(seconds: 1)
    #expect(watch.waits.stall?.text == "the disk does not answer: a write of the journal in /ledger has waited for 5 s")
    #expect(watch.waits.stall?.warning.hasSuffix("5 s; " + DiskStall.remedy) == true)
    watch.waits.end(on: 1)
    #expect(watch.waits.stall == nil && watch.waits.longestWait == 0)
  }

  @Test func aLongTaskThatGetsAnswersIsOnlySlow() {
    var watch = Watch()
    watch.begin(Self.commit, on: 2)
    for _ in 0..<100 {
      watch.pass(seconds: 4)
      #expect(watch.waits.stall == nil)
      watch.processorTimes[2, default: 0] += 1
    }
  }

  @Test func oneLargeRequestHasThirtySecondsWhileTheJournalIsWritten() {
    var watch = Watch()
    watch.begin(Self.commit, on: 2)
    for _ in 0..<30 {
      #expect(watch.waits.stall == nil)
      watch.writeJournal()
      watch.pass(seconds: 1)
    }
    #expect(watch.waits.stall?.waited == 30 * Duration64.second)
  }

  @Test func everyOverdueTaskIsNamedOnceTheJournalStandsStill() {
    var watch = Watch()
    watch.begin(Self.commit, on: 2)
    watch.pass(seconds: 2)
    watch.writeJournal()
    watch.begin(Self.journal, on: 1)
    watch.begin(Self.share, on: 3)
    watch.pass(seconds: 4)
    #expect(watch.waits.stall == nil)
    watch.pass(seconds: 1)
    #expect(
      watch.waits.stall?.text == DiskStall.prefix + "a commit in /ledger has waited for 7 s "
        + "(also waiting: a write of the journal, a write of the share in /home)")
  }

  @Test func aProcessThatWasPausedDoesNotBlameItsDisk() {
    var watch = Watch()
    watch.begin(Self.journal, on: 1)
    watch.look(after: Duration64.hour)
    #expect(watch.waits.stall == nil)
  }

  @Test func onlyTheInnermostTaskOfAThreadWaits() {
    var watch = Watch()
    watch.begin(Self.commit, on: 2)
    watch.begin(Self.share, on: 2)
    watch.pass(seconds: 6)
    #expect(watch.waits.stall?.text == DiskStall.prefix + "a write of the share in /home has waited for 6 s")
    watch.waits.end(on: 2)
    #expect(watch.waits.stall == nil)
  }

  @Test func aDirectoryCannotForgeALine() {
    var watch = Watch()
    watch.begin(.init("a commit", in: "/a\nerror\u{1b}"), on: 2)
    watch.pass(seconds: 5)
    #expect(watch.waits.stall?.text.utf8.allSatisfy { $0 >= 0x20 } == true)
  }
}
