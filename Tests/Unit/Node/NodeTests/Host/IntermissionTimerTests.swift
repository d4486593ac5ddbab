// When the host lets its loop read the sockets between two blocks. The turns' lengths are given, and not measured.

import NIOCore
import NIOPosix
import Node
import Primitives
import Testing

struct IntermissionTimerTests {
  private static let short: Instant = Duration64.millisecond
  private static let long: Instant = Duration64.second
  private let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()

  @Test func `PACE-10: no intermission follows the short turns of ordinary orders`() async throws {
    let isRunning = try await loop.submit { [loop] in
      IntermissionTimer(loop: loop).noteTurn(took: Self.short, isAskedFor: false)
    }.get()
    #expect(!isRunning)
  }

  @Test(.timeLimit(.minutes(1)), arguments: [3, Int.max])
  func `PACE-10: an intermission waits for validators and then for the journal, but not for ever`(polls: Int)
    async throws
  {
    let ended = loop.makePromise(of: [String].self)
    loop.execute { [loop] in
      let timer = IntermissionTimer(loop: loop)
      var steps: [String] = []
      func poll(_ name: String) -> Bool {
        steps.append(name)
        return steps.count { $0 == name } < polls
      }
      timer.awaitsSlowerValidator = { poll("validators") }
      timer.onLastCall = { steps.append("seal") }
      timer.hasUnsentMessages = { poll("journal") }
      timer.onEnd = { withExtendedLifetime(timer) { ended.succeed(steps) } }
      #expect(timer.noteTurn(took: Self.long, isAskedFor: true))
    }
    let steps = try await ended.futureResult.get()
    #expect(steps.split(separator: "seal").map(Set.init) == [["validators"], ["journal"]])
  }

  /// Every turn claims to be long, and queues the next at once, for as long as the intermission runs.
  @Test(.timeLimit(.minutes(1)), arguments: [false, true])
  func `PACE-10: an intermission ends however busy the loop is`(isAskedFor: Bool) async throws {
    let ended = loop.makePromise(of: Bool.self)
    loop.execute { [loop] in
      let timer = IntermissionTimer(loop: loop)
      let hasBegun = timer.noteTurn(took: isAskedFor ? Self.short : Self.long, isAskedFor: isAskedFor)
      var isOver = false
      timer.onEnd = { isOver = true }
      func turn() {
        guard !isOver else { return ended.succeed(hasBegun) }
        #expect(timer.noteTurn(took: Self.long, isAskedFor: true))
        loop.assumeIsolated().scheduleTask(in: .milliseconds(1)) { turn() }
      }
      turn()
    }
    #expect(try await ended.futureResult.get())
  }
}
