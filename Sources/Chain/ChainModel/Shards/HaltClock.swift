// SHARD-10: the deadlines by which a shard must have executed the messages that it was given notice of.

public import Primitives
public import Wire

/// Counts running time, except while the shard waits for the anchor to decide its checkpoints.
public struct HaltClock: Hashable, Sendable, WireCodable {
  public struct Notice: Hashable, Sendable, WireCodable {
    /// A posted checkpoint must have executed this many messages.
    public let messages: UInt64
    /// On the halt clock.
    fileprivate let deadline: Timestamp
    /// The running time after which pauses no longer help.
    fileprivate let cutoff: Timestamp

    fileprivate init(messages: UInt64, deadline: Timestamp, cutoff: Timestamp) {
      self.messages = messages
      self.deadline = deadline
      self.cutoff = cutoff
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(messages)
      writer.write(deadline)
      writer.write(cutoff)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      messages = try reader.readOrdinal()
      deadline = try reader.read()
      cutoff = try reader.read()
    }
  }

  /// Unanswered notices, ascending in messages and deadlines.
  public private(set) var notices: [Notice] = []
  public private(set) var isPaused: Bool = false
  /// While paused, the clock's reading; otherwise how far it is behind running time.
  private var offset: Timestamp = 0

  package init() {}

  private func reading(at runningTime: Timestamp) -> Timestamp { isPaused ? offset : runningTime - offset }

  /// Running time until the shard closes unless it answers; nil without a notice.
  public func timeLeft(at runningTime: Timestamp) -> Timestamp? {
    notices.first.map { max(0, min($0.deadline - reading(at: runningTime), $0.cutoff - runningTime)) }
  }

  package mutating func setPaused(_ paused: Bool, at runningTime: Timestamp) {
    guard paused != isPaused else { return }
    offset = runningTime - offset
    isPaused = paused
  }

  /// Deadlines and cutoffs are rounded up, and notices that agree in both merge, so that no flood of notices can keep a
  /// further one out. During a pause all deadlines are equal.
  package mutating func giveNotice(of messages: UInt64, at runningTime: Timestamp, periods: ShardPeriods) {
    let period = Mutant.has(.haltPeriodHalved) ? periods.halt / 2 : periods.halt
    let deadline: Timestamp = Self.end(of: period, from: reading(at: runningTime))
    // With the deadline's rounding, so that without a pause the deadline comes first.
    let longest: Timestamp = periods.halt + periods.halt / ShardLimits.noticeSteps + periods.verdict
    let cutoff: Timestamp = Self.end(of: longest, from: runningTime)
    if let last = notices.last, last.deadline == deadline, last.cutoff == cutoff { notices.removeLast() }
    notices.append(Notice(messages: messages, deadline: deadline, cutoff: cutoff))
  }

  private static func end(of period: Timestamp, from start: Timestamp) -> Timestamp {
    let step: Timestamp = period / ShardLimits.noticeSteps
    return start - start % step + step + period
  }

  package mutating func answer(messagesExecuted: UInt64) { notices.removeAll { $0.messages <= messagesExecuted } }

  /// Why the shard must close now, if it must.
  package func closure(at runningTime: Timestamp) -> ShardClosure? {
    guard let oldest = notices.first else { return nil }
    if reading(at: runningTime) >= oldest.deadline { return .halted }
    return runningTime >= oldest.cutoff ? .congested : nil
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(notices)
    writer.write(isPaused)
    writer.write(offset)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    // Unanswered notices have little more than `noticeSteps` different deadlines, and as many cutoffs.
    notices = try reader.readArray(limit: 4 * Int(ShardLimits.noticeSteps))
    isPaused = try reader.readBool()
    offset = try reader.read()
  }
}
