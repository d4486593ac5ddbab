// `limits.idle_timeout` for one connection. Hummingbird's own timer would not see the requests that `DirectHandler`
// answers.

import NIOCore

/// Keeps one task scheduled, however many requests there are. Confined to the channel's event loop.
final class IdleTimer {
  let timeout: TimeAmount
  private var lastActivity: NIODeadline = .now()
  private var task: Scheduled<Void>?

  init(timeout: TimeAmount) { self.timeout = timeout }

  func noteActivity() { lastActivity = .now() }

  /// Closes the connection once it has been inactive for the timeout, unless the client is waiting for the node.
  func start(_ context: ChannelHandlerContext, isClientWaiting: @escaping () -> Bool) {
    task = context.eventLoop.assumeIsolated().scheduleTask(deadline: lastActivity + timeout) { [self] in
      if isClientWaiting() { noteActivity() }
      guard NIODeadline.now() < lastActivity + timeout else { return context.close(promise: nil) }
      start(context, isClientWaiting: isClientWaiting)
    }
  }

  func stop() {
    task?.cancel()
    task = nil
  }
}
