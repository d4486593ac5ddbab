import NIOCore
import NIOPosix
import Node
import Platform
import Primitives
import Testing

struct ParkedReadsTests {
  /// Nothing ever becomes final here. The last read arrives while the first hundred are served.
  @Test(.timeLimit(.minutes(1))) func readsShareARewindAndTheNextOneWaitsSevenTimesItsCost() async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let finished = loop.makePromise(of: (served: Int, rewinds: [Instant]).self)
    let cost = 5 * Duration64.millisecond
    loop.execute {
      let parked = ParkedReads(loop: loop)
      var (served, rewinds) = (0, [Instant]())
      parked.onDue = { [unowned parked] in
        rewinds.append(Clock.monotonic)
        parked.serve()
        return cost
      }
      for _ in 0..<100 { parked.park { served += 1 } }
      parked.park { parked.park { withExtendedLifetime(parked) { finished.succeed((served, rewinds)) } } }
    }
    let (served, rewinds) = try await finished.futureResult.get()
    try #require(served == 100 && rewinds.count == 2)
    #expect(rewinds[1] - rewinds[0] >= 7 * cost)
  }
}
