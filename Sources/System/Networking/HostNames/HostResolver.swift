// Resolves host names for one event loop without blocking it, and without one name waiting for another. SwiftNIO's own
// resolver runs all lookups of a loop on one serial queue and counts them against the connect timeout.

import Glibc
public import Logging
import NIOConcurrencyHelpers
public import NIOCore
import Platform
import Primitives

/// Each name has at most one lookup in flight, on a thread of its own. A lookup cannot be interrupted, so a caller gives up
/// on it instead; an answer that comes later serves the next caller.
///
/// Every call starts or joins a lookup, so a changed address is picked up at once. The last answer is used only while the
/// name servers are slow or failing. That is safe because peers are authenticated by their keys or certificates.
///
/// Confined to `loop`: every method must be called there.
public final class HostResolver: @unchecked Sendable {
  private struct Entry {
    /// The last answer; empty if there was none or the name has ceased to exist.
    var addresses: [SocketAddress] = []
    /// Of the last lookup that ended.
    var failure: HostLookupError?
    var startedAt: Instant = 0
    var isInFlight: Bool = false
    var waiters: [UInt64: Waiter] = [:]
    var warnings: LogLimit = LogLimit(interval: HostResolver.warningInterval)
  }

  private struct Waiter {
    let promise: EventLoopPromise<[SocketAddress]>
    let timeout: Scheduled<Void>
  }

  /// How long a lookup may run before the last answer is used instead.
  private static let refreshWaitMax: Int64 = 250 * Duration64.millisecond
  private static let warningInterval: Int64 = 10 * Duration64.minute
  /// Beyond this many names, the one that was looked up longest ago is forgotten.
  private static let namesMax: Int = 1024

  private let loop: any EventLoop
  private let log: Logger
  private let waitSecondsMax: Int64
  /// Shared with the lookup threads, which may outlive the loop and must not hand it work after `stop`.
  private let isStopped: NIOLockedValueBox<Bool> = NIOLockedValueBox(false)
  private var entries: [String: Entry] = [:]
  private var waiterCount: UInt64 = 0

  /// `waitSecondsMax`: how long a caller waits for a name without a known address. The default is just over the 5 s after
  /// which the C library normally tries the next name server.
  public init(loop: any EventLoop, log: Logger, waitSecondsMax: Int64 = 6) {
    self.waitSecondsMax = waitSecondsMax
    self.loop = loop
    self.log = log
  }

  /// The addresses of `host`, best first and at least one. A numeric address needs no lookup and is ready at once.
  /// Fails with `HostLookupError`, or with `CancellationError` after `stop`.
  public func resolve(_ host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    if let numeric = try? SocketAddress(ipAddress: host, port: port) { return loop.makeSucceededFuture([numeric]) }
    guard !isStopped.withLockedValue({ $0 }) else { return loop.makeFailedFuture(CancellationError()) }
    return wait(for: host.lowercased()).map { addresses in
      addresses.map { found in
        var address: SocketAddress = found
        address.port = port
        return address
      }
    }
  }

  /// Fails all callers that wait. Lookups in flight are abandoned.
  public func stop() {
    isStopped.withLockedValue { $0 = true }
    let waiters: [Waiter] = entries.values.flatMap(\.waiters.values)
    entries = [:]
    for waiter in waiters {
      waiter.timeout.cancel()
      waiter.promise.fail(CancellationError())
    }
  }

  private func wait(for name: String) -> EventLoopFuture<[SocketAddress]> {
    let now: Instant = Clock.monotonic
    if entries[name] == nil { makeRoom() }
    var entry: Entry = entries[name] ?? Entry()
    if !entry.isInFlight {
      (entry.isInFlight, entry.startedAt) = (true, now)
      startLookup(of: name)
    }
    let patience: TimeAmount =
      entry.addresses.isEmpty
      ? .seconds(waitSecondsMax) : .nanoseconds(max(0, entry.startedAt + Self.refreshWaitMax - now))
    waiterCount += 1
    let id: UInt64 = waiterCount
    let waiter: Waiter = Waiter(
      promise: loop.makePromise(), timeout: loop.scheduleTask(in: patience) { [self] in giveUp(id, on: name) })
    entry.waiters[id] = waiter
    entries[name] = entry
    return waiter.promise.futureResult
  }

  private func makeRoom() {
    guard entries.count >= Self.namesMax else { return }
    let oldest: String? = entries.filter { !$0.value.isInFlight }.min { $0.value.startedAt < $1.value.startedAt }?.key
    if let oldest { entries[oldest] = nil }
  }

  private func giveUp(_ id: UInt64, on name: String) {
    guard let waiter = entries[name]?.waiters.removeValue(forKey: id), let entry = entries[name] else { return }
    guard entry.addresses.isEmpty else { return waiter.promise.succeed(entry.addresses) }
    let cause: String = "the name servers in /etc/resolv.conf did not answer within \(waitSecondsMax) s"
    waiter.promise.fail(entry.failure ?? HostLookupError(host: name, cause: cause, isTemporary: true))
  }

  private func startLookup(of name: String) {
    let code: Int32 = DetachedThread.start { [self] in deliver(HostLookup.run(name), for: name) }
    guard code != 0 else { return }
    let cause: String = "cannot start a thread for the lookup (\(String(cString: strerror(code))))"
    deliver(.failure(HostLookupError(host: name, cause: cause, isTemporary: true)), for: name)
  }

  /// From any thread.
  private func deliver(_ outcome: HostLookup.Outcome, for name: String) {
    isStopped.withLockedValue { isStopped in
      if !isStopped { loop.execute { [self] in finishLookup(of: name, outcome) } }
    }
  }

  private func finishLookup(of name: String, _ outcome: HostLookup.Outcome) {
    guard var entry = entries[name] else { return }
    var result: HostLookup.Outcome = outcome
    switch outcome {
    case .success(let addresses):
      (entry.addresses, entry.failure) = (addresses, nil)
    case .failure(let failure) where failure.isTemporary && !entry.addresses.isEmpty:
      warnOfOldAnswer(failure, &entry)
      result = .success(entry.addresses)
    case .failure(let failure):
      (entry.addresses, entry.failure) = ([], failure)
    }
    let waiters: [Waiter] = Array(entry.waiters.values)
    (entry.isInFlight, entry.waiters) = (false, [:])
    entries[name] = entry
    for waiter in waiters {
      waiter.timeout.cancel()
      waiter.promise.completeWith(result.mapError { $0 })
    }
  }

  /// The caller gets addresses in this case, so nobody else would report the failure.
  private func warnOfOldAnswer(_ failure: HostLookupError, _ entry: inout Entry) {
    guard entry.warnings.allows(at: Clock.monotonic) else { return }
    log.warning(
      "name lookup failed; using the last known address",
      metadata: ["host": "\(failure.host)", "reason": "\(failure.cause)"])
  }
}
