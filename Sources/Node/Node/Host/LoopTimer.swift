// A reusable timer on an event loop.

import NIOCore
import Platform
import Primitives

/// Calls `action` no later than the earliest time asked for. Asking for a later time than the pending one costs nothing, so the
/// action may run early and must then ask again. Confined to its loop.
final class LoopTimer: NIOScheduledCallbackHandler, @unchecked Sendable {
  private let loop: any EventLoop
  private var pending: (at: Instant, callback: NIOScheduledCallback)?
  var action: () -> Void = {}

  init(loop: any EventLoop) { self.loop = loop }

  func fire(by time: Instant) {
    if let pending, pending.at <= time { return }
    cancel()
    let delay: TimeAmount = .nanoseconds(max(0, time - Clock.monotonic))
    // It throws only when the loop has shut down.
    pending = (try? loop.scheduleCallback(in: delay, handler: self)).map { (time, $0) }
  }

  func cancel() {
    pending?.callback.cancel()
    pending = nil
  }

  func handleScheduledCallback(eventLoop: some EventLoop) {
    pending = nil
    action()
  }
}
