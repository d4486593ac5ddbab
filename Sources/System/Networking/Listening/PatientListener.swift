// Binds a server's address as soon as that is possible, however long it takes.

import Logging
import NIOConcurrencyHelpers
public import NIOCore
import NIOPosix
public import Platform

/// Resolves the host off the event loop, starts a server on it, and tries again for as long as either step fails.
///
///     try await PatientListener(setting: "api.listen", address: address, loop: loop).run(onFault: report) { host, bound in
///       try await server(on: host, onRunning: bound).run()
///     }
public final class PatientListener: Sendable {
  private struct State {
    var isBound: Bool = false
    var isStopped: Bool = false
    var pause: Scheduled<Void>?
  }

  private let setting: String
  private let address: SocketAddressText
  private let loop: any EventLoop
  private let resolver: HostResolver
  private let state: NIOLockedValueBox<State> = NIOLockedValueBox(State())

  /// `setting`: where the address came from. Without a `loop` it uses one of those that the process shares.
  public init(setting: String, address: SocketAddressText, loop: (any EventLoop)? = nil) {
    self.setting = setting
    self.address = address
    self.loop = loop ?? MultiThreadedEventLoopGroup.singleton.next()
    // A process reports its start only after the first attempt, so that must be short.
    resolver = HostResolver(
      loop: self.loop, log: Logger(label: "listener") { _ in SwiftLogNoOpLogHandler() }, waitSecondsMax: 1)
  }

  /// Runs until the server ends, the task is cancelled, or `stopWaiting` is called while there is no server.
  /// - Parameters:
  ///   - onFault: told of every attempt that fails.
  ///   - serve: runs a server on a numeric host, and calls `bound` once it listens.
  /// - Throws: a `CommandFailure` if the first attempt meets a fault that `endsStart`, and the errors of a bound server.
  public func run(
    onFault: (ListenFault) -> Void,
    serve: (_ host: String, _ bound: @escaping @Sendable () -> Void) async throws -> Void
  ) async throws {
    defer { stopWaiting() }
    var isFirstAttempt = true
    while isWanted {
      do {
        let host = try await interruptibly(resolve()).ipAddress ?? address.host
        return try await serve(host) { [state] in state.withLockedValue { $0.isBound = true } }
      } catch  where !state.withLockedValue({ $0.isBound }) {
        guard isWanted else { return }
        let fault = ListenFault(error, setting: setting, address: address)
        if isFirstAttempt, fault.endsStart { throw CommandFailure(.failed, "\(fault)") }
        isFirstAttempt = false
        onFault(fault)
        await pause(for: fault.retryDelay)
      }
    }
  }

  /// What would keep the listener waiting if it started now. It binds a free port instead of the real one, so that it can be
  /// asked beside the running process. It therefore cannot tell whether the real port is taken.
  public func probe() async -> ListenFault? {
    defer { stopWaiting() }
    do {
      let found = try await resolve().get()
      try await ServerBootstrap(group: loop).bind(to: found).flatMap { $0.close() }.get()
      return nil
    } catch {
      return ListenFault(error, setting: setting, address: address)
    }
  }

  /// Makes no further attempt. A server that runs is not affected.
  public func stopWaiting() {
    state.withLockedValue { state in
      guard !state.isStopped else { return }
      state.isStopped = true
      loop.execute { [resolver, pause = state.pause] in
        resolver.stop()
        pause?.cancel()
      }
    }
  }

  private var isWanted: Bool { !Task.isCancelled && !state.withLockedValue { $0.isStopped } }

  /// The best address of the host, with port 0.
  private func resolve() -> EventLoopFuture<SocketAddress> {
    loop.flatSubmit { [resolver, address] in resolver.resolve(address.host, port: 0) }.map { $0[0] }
  }

  private func pause(for delay: TimeAmount) async {
    let timer: Scheduled<Void>? = state.withLockedValue { state in
      state.pause = state.isStopped ? nil : loop.scheduleTask(in: delay) {}
      return state.pause
    }
    if let timer { try? await interruptibly(timer.futureResult) }
  }

  private func interruptibly<Value: Sendable>(_ future: EventLoopFuture<Value>) async throws -> Value {
    try await withTaskCancellationHandler {
      try await future.get()
    } onCancel: {
      stopWaiting()
    }
  }
}
