import Node
import Primitives
import Testing

@Suite struct PruningWatchTests {
  @Test(arguments: PruningWatch.Holder.allCases) func scrub5_onlyAStuckHoldWarns(holder: PruningWatch.Holder) {
    var watch = PruningWatch()
    let late = 10 * Duration64.minute
    watch.note(holder, from: 100, head: 500, at: 0)
    #expect(watch.warnings(first: 100, at: Duration64.second).isEmpty)
    watch.note(holder, from: 100, head: 900, at: late)
    #expect(watch.warnings(first: 100, at: late).first?.contains("held back: blocks from 100") == true)
    #expect(watch.warnings(first: 99, at: late).isEmpty, "pruning has not reached it")
    watch.note(holder, from: 101, head: 900, at: late)
    #expect(watch.warnings(first: 101, at: late).isEmpty, "it has moved")
    watch.note(holder, from: 801, head: 900, at: late)
    #expect(watch.warnings(first: 801, at: 3 * late).isEmpty, "these blocks are kept anyway")
  }
}
