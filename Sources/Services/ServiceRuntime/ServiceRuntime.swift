// The life of a service from start to stop (docs/services.md): nodes, loops, log, metrics, readiness and the watchdog.

public import Logging
public import Platform
public import Primitives
public import ServiceKit
import Synchronization

public final class ServiceRuntime: Sendable {
  public struct Settings: Sendable {
    let logFormat: LogFormat
    let logLevel: LogLevel
    let metrics: SocketAddressText?
    let metricsOption: String

    /// `metricsOption`: where the address came from, for the log while it cannot be bound.
    public init(
      logFormat: LogFormat = .text, logLevel: LogLevel = .info, metrics: SocketAddressText? = nil,
      metricsOption: String = "--metrics-listen"
    ) {
      (self.logFormat, self.logLevel, self.metrics, self.metricsOption) = (logFormat, logLevel, metrics, metricsOption)
    }
  }

  /// What a pass returns.
  public enum Next: Sendable {
    case after(Instant)
    case finished
  }

  /// Thrown by a pass to end the service. Every other error is reported, and the pass is tried again.
  public struct Exit: Error, CustomStringConvertible {
    let failure: any Error

    public var description: String { "\(failure)" }

    public init(_ failure: any Error) { self.failure = failure }
  }

  private struct State {
    var status: String = "running"
    var metrics: String = ""
    /// When each running pass counts as stuck.
    var passDeadlines: [String: Instant] = [:]
  }

  private static let tick: Instant = 500 * Duration64.millisecond
  /// A longer gap between two ticks means that the process did not run.
  private static let pauseMin: Instant = 5 * Duration64.second
  private static let nodePoll: Duration = .milliseconds(20)

  public let health: ServiceHealth
  private let name: String
  private let pools: [NodePool]
  private let settings: Settings
  private let notifier: SystemdNotifier = SystemdNotifier()
  private let state: Mutex<State> = Mutex(State())

  public init(_ name: String, using pools: [NodePool], _ settings: Settings) {
    (self.name, self.pools, self.settings) = (name, pools, settings)
    let level = LogLevelSetting(settings.logLevel)
    health = ServiceHealth(
      log: Logger(label: "novation") { _ in LineLogHandler(format: settings.logFormat, level: level) })
  }

  public var log: Logger { health.log }

  /// Runs `work` until it ends or the task is cancelled. It calls `announceStart` once it has tried its own listeners.
  public func run(_ work: @escaping @Sendable () async throws -> Void) async throws {
    // A log that nobody reads must not hold up a duty.
    ProcessLog.start()
    let diskWatch: DiskWatch.Observation = health.watchDisk(notifier: notifier)
    defer { diskWatch.end() }
    try await withThrowingTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      let (tried, signal) = AsyncStream.makeStream(of: Void.self)
      if let address = settings.metrics {
        let listener = StatusListener(obstacle: { self.obstacle }, metrics: { self.metrics })
        group.addTask {
          try await listener.run(at: address, option: self.settings.metricsOption) { attempt in
            self.health.note(listener: self.settings.metricsOption, attempt)
            signal.finish()
          }
        }
      } else {
        signal.finish()
      }
      group.addTask { await self.supervise() }
      for pool in pools { group.addTask { await pool.monitor(self.health) } }
      group.addTask {
        for await _ in tried {}
        if !Task.isCancelled { try await work() }
      }
      try await group.next()
    }
    notifier.send("STOPPING=1", isRepeated: true)
    log.info("\(name) stopped")
  }

  /// Tells the service manager that the start has succeeded. No node needs to be up.
  public func announceStart(_ fields: Logger.Metadata) {
    notifier.send("READY=1")
    log.info("\(name) started", metadata: fields)
  }

  /// `status` is for the service manager, and `metrics` are the service's own.
  public func publish(status: String, metrics: PrometheusText = PrometheusText()) {
    state.withLock { ($0.status, $0.metrics) = (printable(status), metrics.text) }
  }

  /// Repeats `pass` until it has finished or the task is cancelled.
  /// - Parameters:
  ///   - needed: a pass begins only while a node of each answers.
  ///   - retries: the pauses after failures.
  ///   - stuckAfter: a longer pass stops the watchdog's signs of life.
  public func loop(
    _ subject: String, needing needed: [NodePool] = [],
    retries: ClosedRange<Instant> = (50 * Duration64.millisecond)...Duration64.second,
    stuckAfter: Instant = Duration64.minute, pass: () async throws -> Next
  ) async throws {
    var backoff = Backoff()
    while !Task.isCancelled {
      guard needed.allSatisfy(\.isAnswering) else {
        try? await Task.sleep(for: Self.nodePoll)
        continue
      }
      let pause: Instant
      do {
        state.withLock { $0.passDeadlines[subject] = Clock.monotonic + stuckAfter }
        defer { state.withLock { $0.passDeadlines[subject] = nil } }
        let next = try await pass()
        health.clear(subject)
        backoff.reset()
        guard case .after(let wanted) = next else { return }
        pause = wanted
      } catch let exit as Exit {
        throw exit.failure
      } catch {
        guard !Task.isCancelled else { return }
        health.report(subject, error)
        pause = backoff.next(in: retries)
      }
      if pause > 0 { try? await Task.sleep(for: .nanoseconds(pause)) }
    }
  }

  private func supervise() async {
    var last = Clock.sinceBoot
    while !Task.isCancelled {
      let now = Clock.sinceBoot
      if now - last >= Self.pauseMin {
        log.warning("\(name) was paused", metadata: ["for": "\(HumanText.duration(now - last))"])
      }
      last = now
      let (deadlines, status) = state.withLock { ($0.passDeadlines, $0.status) }
      let stuck = deadlines.filter { $0.value < Clock.monotonic }.keys.min()
      if let stuck {
        health.report("watchdog", .duty, "\(stuck) makes no progress", detail: "restart the service")
      } else {
        health.clear("watchdog")
      }
      health.logRecoveries()
      notifier.send((stuck == nil ? "WATCHDOG=1\n" : "") + "STATUS=" + (obstacle ?? status), isRepeated: true)
      try? await Task.sleep(for: .nanoseconds(Self.tick))
    }
  }

  /// Nil while the service is ready.
  private var obstacle: String? { health.obstacle ?? (pools.allSatisfy { $0.condition == .live } ? nil : "starting") }

  private var metrics: String {
    var text = PrometheusText()
    text.add(.gauge("novation_service_info", "Always 1, by `service`."), [([("service", name)], 1)])
    text.add(
      .gauge("novation_service_ready", "1 while /readyz answers 200: nothing keeps the service from its work."),
      obstacle == nil ? 1 : 0)
    health.render(into: &text)
    NodePool.render(pools, into: &text)
    return text.text + state.withLock { $0.metrics }
  }
}
