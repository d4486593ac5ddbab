// Reports readiness and health to the service manager.

import Logging
import NIOConcurrencyHelpers
import Node
import Platform
import Primitives
import ServiceLifecycle

/// Counts the servers that run; whoever waits goes on when all do.
final class ServingSignal: Sendable {
  private let stream: AsyncStream<Void>
  private let continuation: AsyncStream<Void>.Continuation
  private let missing: NIOLockedValueBox<Int>

  init(servers: Int) {
    (stream, continuation) = AsyncStream.makeStream(of: Void.self)
    missing = NIOLockedValueBox(servers)
  }

  func note() {
    let left = missing.withLockedValue { missing in
      missing -= 1
      return missing
    }
    if left == 0 { continuation.finish() }
  }

  func wait() async { for await _ in stream {} }
}

/// Tells the service manager that the node serves and makes sense, and the log once a minute.
struct Heartbeat: Service {
  let host: ReplicaHost
  let loops: NodeLoops
  let notifier: SystemdNotifier
  let serving: ServingSignal
  let halted: HaltSignal
  let log: Logger

  func run() async throws {
    await cancelWhenGracefulShutdown {
      await serving.wait()
      guard !Task.isCancelled else { return }
      // A start in the place of a running node was given more time.
      let ready: String = "READY=1" + (notifier.watchdogMicroseconds.map { "\nWATCHDOG_USEC=\($0)" } ?? "")
      var isReadySent: Bool = false
      let interval = min((notifier.watchdogMicroseconds ?? .max) / 3, 2_000_000)
      var statusLines = LogLimit(interval: Duration64.minute, start: Clock.monotonic)
      var shareLog: ShareLog = ShareLog()
      var sealingLog: SealingLog = SealingLog()
      var fallbackLog: FallbackLog = FallbackLog()
      var marketLog = MarketLog()
      var troubleLog = TroubleLog(log: log)
      var portLines = LogLimit(interval: 10 * Duration64.minute)
      var trimmer: HeapTrimmer = HeapTrimmer()
      while !Task.isCancelled {
        if !isReadySent { isReadySent = notifier.send(ready, isRepeated: true) }
        if let report = try? await host.readSpeculative({ [host] in TroubleReport($0, host) }) {
          troubleLog.note(report, at: Clock.monotonic)
        }
        if let report = try? await host.readSpeculative({ [host] in ShareReport($0, host) }) {
          shareLog.note(report, in: log)
        }
        if let report = try? await host.readSpeculative({ [host] in SealingReport($0, host) }) {
          sealingLog.note(report, in: log)
        }
        if let report = try? await host.readSpeculative({ [host] in FallbackReport($0, host) }) {
          fallbackLog.note(report, in: log)
        }
        if let report = try? await host.readSpeculative({ [host] in host.market.report($0, host) }) {
          marketLog.note(report, in: log)
        }
        if let warning = try? await host.readSpeculative({ [host] in NodeWarnings.unpublishedPort($0, host) }),
          portLines.allows(at: Clock.monotonic)
        {
          log.warning("\(warning)")
        }
        try? await loops.waitUntilResponsive()
        if let vitality = try? await host.vitality() {
          notifier.send((vitality.makesSense ? "WATCHDOG=1\n" : "") + "STATUS=" + vitality.line, isRepeated: true)
          if statusLines.allows(at: Clock.monotonic) { log.info("\(vitality.line)") }
        }
        trimmer.trimIfDue()
        do { try await Task.sleep(for: .microseconds(interval)) } catch { return }
      }
    }
    if !halted.isForRestart { notifier.send("STOPPING=1") }
  }
}
