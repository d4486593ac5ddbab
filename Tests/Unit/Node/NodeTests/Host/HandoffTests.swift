// Work that passes from one event loop to another keeps its order, and waits for no more than the source's present task.

import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import Networking
import Testing

struct HandoffTests {
  private static let loops: [any EventLoop] = Array(group.makeIterator())
  private static let group: MultiThreadedEventLoopGroup = MultiThreadedEventLoopGroup(numberOfThreads: 2)
  private let source: any EventLoop = Self.loops[0]
  private let target: any EventLoop = Self.loops[1]
  private let done: NIOLockedValueBox<[Int]> = NIOLockedValueBox([])

  /// What has been done once both loops have finished the tasks that they have now.
  private func settled() async throws -> [Int] {
    try await source.submit {}.get()
    return try await target.submit { done.withLockedValue { $0 } }.get()
  }

  private func post(_ number: Int, to handoff: Handoff) {
    handoff.post { done.withLockedValue { $0.append(target.inEventLoop ? number : -1) } }
  }

  @Test func workArrivesInOrderWithOrWithoutAFlush() async throws {
    let handoff = Handoff(from: source, to: target)
    try await source.submit {
      for number in 0..<100 {
        post(number, to: handoff)
        if number % 7 == 0 { handoff.flush() }
      }
    }.get()
    #expect(try await settled() == Array(0..<100))
  }

  @Test func closingDeliversWhatWaitsAndDropsTheRest() async throws {
    let handoff = Handoff(from: source, to: target)
    try await source.submit {
      post(1, to: handoff)
      handoff.close()
      post(2, to: handoff)
    }.get()
    #expect(try await settled() == [1])
  }

  @Test func onOneLoopWorkRunsAtOnce() async throws {
    let seen = try await target.submit {
      post(1, to: Handoff(from: target, to: target))
      return done.withLockedValue { $0 }
    }.get()
    #expect(seen == [1])
  }
}
