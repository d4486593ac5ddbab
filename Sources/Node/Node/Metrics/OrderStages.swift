// Where a client's transaction spends its time in this validator.

public import Primitives
public import Replica

/// The consecutive parts of the time from a request's arrival to its answer. Each is named for the event that ends it.
public enum OrderStage: String, CaseIterable, Sendable {
  case checked, sealed, sent, proposed, notarized, executed, final, answered
}

/// Keeps times per batch of the own lane rather than per transaction: all transactions of a batch move together from the moment
/// it is sealed.
public struct OrderStages: Sendable {
  private struct Batch: Sendable {
    let sequence: UInt64
    /// Its transactions have the tickets up to this one that no earlier batch has.
    let lastTicket: UInt64
    let sealed: Instant
    var sent: Instant?
    var proposed: Instant?
    var notarized: Instant?
    var executed: Instant?
  }

  /// More than a lane may seal ahead of finality. Beyond it the oldest batch goes unmeasured.
  private static let batchesMax: Int = 4096

  /// Oldest first.
  private var batches: [Batch] = []
  /// Tickets up to this one belong to forgotten batches.
  private var floorTicket: UInt64 = 0

  public init() {}

  public var isEmpty: Bool { batches.isEmpty }

  /// `lastTicket` is the newest ticket that the replica has been given.
  public mutating func sealed(_ sequence: UInt64, lastTicket: UInt64, at now: Instant) {
    // The lane of a new committee, or an abandoned branch, uses sequence numbers again.
    if let last = batches.last, last.sequence >= sequence { forget(first: batches.count) }
    if batches.count == Self.batchesMax { forget(first: 1) }
    batches.append(Batch(sequence: sequence, lastTicket: lastTicket, sealed: now))
  }

  public mutating func sent(_ sequence: UInt64, at now: Instant) {
    guard let place = batches.lastIndex(where: { $0.sequence == sequence }), batches[place].sent == nil else { return }
    batches[place].sent = now
  }

  public mutating func advance(to progress: LaneProgress, at now: Instant) {
    let reach: UInt64 = max(progress.proposed, progress.notarized, progress.executed)
    for place in batches.indices {
      let sequence: UInt64 = batches[place].sequence
      guard sequence <= reach else { return }
      if batches[place].proposed == nil { batches[place].proposed = now }
      if sequence <= progress.notarized, batches[place].notarized == nil { batches[place].notarized = now }
      if sequence <= progress.executed, batches[place].executed == nil { batches[place].executed = now }
    }
  }

  /// Forgets the batches up to `sequence`, once their clients are answered.
  public mutating func forget(through sequence: UInt64) {
    forget(first: batches.firstIndex { $0.sequence > sequence } ?? batches.count)
  }

  /// Reports one duration per stage, in the order of `OrderStage`; they add up to `answered - arrived`. Reports nothing for a
  /// transaction that was not executed as part of a known batch, such as a repeated one.
  public func measure(
    ticket: UInt64, arrived: Instant, checked: Instant, final: Instant, answered: Instant,
    _ report: (_ stage: Int, _ nanoseconds: Int64) -> Void
  ) {
    guard ticket > floorTicket, let batch = batches.first(where: { $0.lastTicket >= ticket }), batch.executed != nil
    else { return }
    var (stage, start): (Int, Instant) = (0, arrived)
    func end(at time: Instant?) {
      // A leader proposes its own batch before it is sent. The stage that was overtaken takes no time.
      let end: Instant = max(start, time ?? start)
      report(stage, end - start)
      (stage, start) = (stage + 1, end)
    }
    end(at: checked)
    end(at: batch.sealed)
    end(at: batch.sent)
    end(at: batch.proposed)
    end(at: batch.notarized)
    end(at: batch.executed)
    end(at: final)
    end(at: answered)
  }

  private mutating func forget(first count: Int) {
    guard count > 0 else { return }
    floorTicket = batches[count - 1].lastTicket
    batches.removeFirst(count)
  }
}
