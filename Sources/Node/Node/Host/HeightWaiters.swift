// Clients that wait until a height is final, or until it has a certificate.

import NIOCore
import Primitives

/// Confined to its loop. An object, since those who waited may come back to it.
final class HeightWaiters {
  private struct Waiter {
    let height: Height
    let number: UInt64
    let promise: EventLoopPromise<Void>
    let timer: Scheduled<Void>
  }

  private let loop: any EventLoop
  /// Ascending by height.
  private var waiters: [Waiter] = []
  private var lastNumber: UInt64 = 0

  init(loop: any EventLoop) { self.loop = loop }

  /// Succeeds when `release` is called with `height` or a later one, and fails after `timeout` nanoseconds.
  func wait(for height: Height, timeout: Int64) -> EventLoopFuture<Void> {
    lastNumber += 1
    let number = lastNumber
    let promise = loop.makePromise(of: Void.self)
    let timer = loop.assumeIsolated().scheduleTask(in: .nanoseconds(timeout)) { [self] in giveUp(number) }
    let place = waiters.lastIndex { $0.height <= height }.map { $0 + 1 } ?? 0
    waiters.insert(Waiter(height: height, number: number, promise: promise, timer: timer), at: place)
    return promise.futureResult
  }

  func release(through height: Height) {
    guard let first = waiters.first, first.height <= height else { return }
    let ready = Array(waiters.prefix { $0.height <= height })
    waiters.removeFirst(ready.count)
    for waiter in ready {
      waiter.timer.cancel()
      waiter.promise.succeed(())
    }
  }

  func giveUpAll() {
    for waiter in exchange(&waiters, with: []) {
      waiter.timer.cancel()
      waiter.promise.fail(ReadFailure.noQuorum)
    }
  }

  private func giveUp(_ number: UInt64) {
    guard let place = waiters.firstIndex(where: { $0.number == number }) else { return }
    waiters.remove(at: place).promise.fail(ReadFailure.noQuorum)
  }
}
