// The kinds of work that take a node's processor time, and their prices.

public import Primitives

/// A unit of work. The journal, the ledger and large checks have their own threads; the rest runs on the event loop.
public enum Work: Int, CaseIterable, Sendable {
  /// An iteration of the event loop that steps the replica, with its wake-ups.
  case turn
  /// A system call on one peer's socket, with the encryption's fixed part. Messages to one peer share a write.
  case socketRead, socketWrite
  case messageReceived, messageSent
  /// A byte sent or received.
  case byte
  case signatureMade
  /// A validator's signature in a received message. The price is an average, since redundant votes are not verified.
  case signatureReceived
  /// Over HTTP, from and to a client.
  case request, response
  /// The fixed part of checking a batch, or one turn's submissions, and each transaction's part.
  case check, transactionChecked
  /// Executing a block, a transaction and an action. An execution after a rollback counts again.
  case block, transactionExecuted, action
  /// One validator's part in the threshold signature of a block, for each member of the committee.
  case thresholdSigner
  case journalWrite
  case commit, blockCommitted, transactionCommitted
}

/// How often each kind of work was done.
public struct WorkCounts: Sendable, Hashable {
  private var counts: [Int64] = Array(repeating: 0, count: Work.allCases.count)

  public init() {}

  public subscript(work: Work) -> Int64 {
    get { counts[work.rawValue] }
    set { counts[work.rawValue] = newValue }
  }
}

/// Nanoseconds of processor time for one unit of each kind of work.
public struct ProcessorCosts: Sendable, Hashable {
  private var prices: [Instant] = Array(repeating: 0, count: Work.allCases.count)

  /// Work that is not listed is free.
  public init(_ prices: [Work: Instant]) {
    for (work, price) in prices { self[work] = price }
  }

  public subscript(work: Work) -> Instant {
    get { prices[work.rawValue] }
    set { prices[work.rawValue] = max(0, newValue) }
  }
}
