// The host's services for tasks on any thread. Each call crosses to the loop once and back once.

import NIOCore
public import Clearing
public import Replica

extension ReplicaHost {
  /// Hands a checked transaction to the replica and waits for finality at most `timeout` nanoseconds.
  public func submit(_ bytes: [UInt8], _ input: TransactionInput, timeout: Int64) async -> SubmitOutcome {
    let outcome: SubmitOutcome? = try? await loop.waitUnlessCancelled { [self] in
      let promise: EventLoopPromise<SubmitOutcome> = loop.makePromise()
      submit(bytes, input, timeout: timeout) { promise.succeed($0) }
      return promise.futureResult
    }
    return outcome ?? .unknown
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
    try await loop.waitUnlessCancelled { [self] in
      let promise: EventLoopPromise<R> = loop.makePromise()
      whenLinearizable(timeout: timeout) { [self] failure in
        if let failure { promise.fail(failure) } else { promise.completeWith(Result { try withReplica(body) }) }
      }
      return promise.futureResult
    }
  }

  /// Runs `body` on this node's own final state.
  public func readLocal<R: Sendable>(_ body: @escaping @Sendable (inout Replica) throws -> R) async throws -> R {
    try await withUnsafeThrowingContinuation { caller in
      loop.execute { [self] in whenFinal { [self] in caller.resume(with: Result { try withReplica(body) }) } }
    }
  }

  /// Runs `body` on what is executed, final or not: it may be undone. What a replica says of itself, its height and how far
  /// behind it is, is that of the last final block here as well.
  public func readSpeculative<R: Sendable>(_ body: @escaping @Sendable (inout Replica) throws -> R) async throws -> R {
    try await withUnsafeThrowingContinuation { caller in
      loop.execute { [self] in caller.resume(with: Result { try withReplica(body) }) }
    }
  }
}
