// The host's services for tasks on any thread. Each call crosses to the loop once and back once.

public import Clearing
import NIOCore
public import Primitives
public import Replica
public import Threshold

extension ReplicaHost {
  /// Hands a checked transaction to the replica and waits for finality at most `timeout` nanoseconds.
  ///
  /// `inspect` runs on the loop as the outcome is handed out, so it can look at the state without another crossing.
  public func submit<Finding: Sendable>(
    _ bytes: [UInt8], _ input: TransactionInput, timeout: Int64, untilQueued: Bool = false,
    inspect: @escaping @Sendable (SubmitOutcome) -> [Finding]
  ) async -> (outcome: SubmitOutcome, findings: [Finding]) {
    let result: (SubmitOutcome, [Finding])? = try? await loop.waitUnlessCancelled { [self] in
      let promise: EventLoopPromise<(SubmitOutcome, [Finding])> = loop.makePromise()
      submit(bytes, input, timeout: timeout, untilQueued: untilQueued, then: { promise.succeed(($0, inspect($0))) })
      return promise.futureResult
    }
    return result ?? (.unknown, [])
  }

  /// The same for a caller that needs only the outcome.
  public func submit(_ bytes: [UInt8], _ input: TransactionInput, timeout: Int64, untilQueued: Bool = false) async
    -> SubmitOutcome
  {
    await submit(bytes, input, timeout: timeout, untilQueued: untilQueued, inspect: { _ in [Never]() }).outcome
  }

  /// The same without waiting: the outcome if the replica has one at once, or nil when the transaction is on its way.
  public func hand(_ bytes: [UInt8], _ input: TransactionInput, timeout: Int64) async -> SubmitOutcome? {
    await withUnsafeContinuation { caller in
      loop.execute { [self] in hand(bytes, input, timeout: timeout) { caller.resume(returning: $0) } }
    }
  }

  /// Runs `body` on the state that a linearizable read may see.
  public func readLinearizable<R: Sendable>(
    timeout: Int64, _ body: @escaping @Sendable (inout Replica) throws -> R
  ) async throws -> R {
    let body: @Sendable (inout Replica) throws -> R = ReadBudget.metered(body)
    return try await loop.waitUnlessCancelled { [self] in
      let promise: EventLoopPromise<R> = loop.makePromise()
      whenLinearizable(timeout: timeout) { [self] failure in
        if let failure { promise.fail(failure) } else { promise.completeWith(Result { try withReplica(body) }) }
      }
      return promise.futureResult
    }
  }

  /// Runs `body` on this node's own final state.
  public func readLocal<R: Sendable>(_ body: @escaping @Sendable (inout Replica) throws -> R) async throws -> R {
    let body: @Sendable (inout Replica) throws -> R = ReadBudget.metered(body)
    return try await withUnsafeThrowingContinuation { caller in
      loop.execute { [self] in whenFinal { [self] in caller.resume(with: Result { try withReplica(body) }) } }
    }
  }

  /// Runs `body` on what is executed, final or not: it may be undone. What a replica says of itself, its height and how far
  /// behind it is, is that of the last final block here as well.
  public func readSpeculative<R: Sendable>(_ body: @escaping @Sendable (inout Replica) throws -> R) async throws -> R {
    let body: @Sendable (inout Replica) throws -> R = ReadBudget.metered(body)
    return try await withUnsafeThrowingContinuation { caller in
      loop.execute { [self] in caller.resume(with: Result { try withReplica(body) }) }
    }
  }

  /// A certificate that has just been made.
  public func recentCertificate(at height: Height) async -> GroupCertificate? {
    (try? await loop.submit { [self] in certificates[height] }.get()) ?? nil
  }

  /// TSS-13: has the leaders sign every block while `body` runs, because a client needs the certificate of a particular one.
  public func withCertificates<R>(_ body: () async throws -> R) async rethrows -> R {
    loop.execute { [self] in certificates.addReader() }
    defer { loop.execute { [self] in certificates.removeReader() } }
    return try await body()
  }

  /// Waits until `height` or a later one has a certificate, and asks for one meanwhile; false after `timeout` nanoseconds.
  public func waitProven(_ height: Height, timeout: Int64) async -> Bool {
    await succeeds { [self] in
      guard height > certificates.height else { return loop.makeSucceededVoidFuture() }
      let proven = certificates.waiters.wait(for: height, timeout: timeout)
      certificates.addReader()
      return proven.always { [self] _ in certificates.removeReader() }
    }
  }

  /// Waits until `height` is final; false after `timeout` nanoseconds.
  public func waitFinal(_ height: Height, timeout: Int64) async -> Bool {
    await succeeds { [self] in
      guard height > withReplica({ $0.finalHeight }) else { return loop.makeSucceededVoidFuture() }
      return finalityWaiters.wait(for: height, timeout: timeout)
    }
  }

  private func succeeds(_ wait: @escaping @Sendable () -> EventLoopFuture<Void>) async -> Bool {
    (try? await loop.waitUnlessCancelled(wait)) != nil
  }

  /// Calls `deliver` on the loop with everything that becomes final, until it returns false: after the blocks from `from`
  /// on, or after the state as `snapshot` finds it now. Nothing is ever called unless the stream is accepted.
  /// `speculates`: also with what is executed and not final.
  public func subscribe(
    limit: Int, from: Height?, speculates: Bool, snapshot: (@Sendable (Replica) -> StreamSnapshot)?,
    deliver: @escaping @Sendable (StreamItem) -> Bool
  ) async -> StreamStart {
    let accept: @Sendable (inout Replica) -> StreamStart = { [self] replica in
      hub.subscribe(
        limit: limit, from: from, speculates: speculates, height: replica.finalHeight,
        snapshot: { snapshot?(replica) }, deliver: deliver)
    }
    return (try? await snapshot == nil ? readSpeculative(accept) : readLocal(accept)) ?? .full
  }

  /// Counts a stream that reads the ledger before it subscribes; nil if too many are open.
  public func beginReading(limit: Int) async -> StreamSlot? {
    try? await loop.submit { [self] () -> StreamSlot? in hub.beginReading(limit: limit).map(slot(of:)) }.get()
  }

  /// The slot of a subscriber or reader; releasing it ends the deliveries.
  public func slot(of stream: UInt64) -> StreamSlot {
    StreamSlot { [self] in loop.execute { [self] in hub.release(stream) } }
  }
}
