// The smile that an expiry is marked on, and how it follows the medians of each round (SURF-3 to SURF-5).

public import Ledger
public import Pricing
import Primitives
public import Wire

/// The checked smile of one expiry.
public struct SmileRecord: TableRecord, Hashable {
  /// A repair that moves the smile by more than one part in this many of the middle volatility degrades the expiry.
  private static let tolerance: Int64 = 20

  /// What marks stand on.
  public private(set) var smile: Smile
  /// The time to expiry in the latest round, in nanoseconds.
  private var left: Int64
  /// The latest round's smile, while it waits for a second round to confirm its jump.
  public private(set) var pending: Smile?
  /// The check that the latest round's medians failed.
  public private(set) var repaired: SurfaceFault
  /// Why the expiry is degraded.
  public private(set) var fault: SurfaceFault

  /// The record after a round.
  ///
  /// - Parameters:
  ///   - previous: The record before it, if the expiry had one.
  ///   - jumpLimit: How far one round alone may move the smile, in 1e-6.
  package init(medians: Smile, previous: SmileRecord?, checks: ArbitrageChecks, jumpLimit: Int64) {
    let defect: SmileDefect? = checks.defect(of: medians)
    smile = defect == nil ? medians : checks.repaired(medians)
    (left, repaired) = (checks.nanoseconds, SurfaceFault(defect))
    let isFar: Bool = smile.distance(to: medians) > medians.middle / Self.tolerance
    fault = isFar || defect != nil && checks.defect(of: smile) != nil ? repaired : .none
    guard let previous else { return }
    if Mutant.has(.surfaceFrozenInCrash), defect != nil { smile = previous.smile }
    guard previous.isJump(to: smile, left: left, limit: jumpLimit) else { return }
    (pending, fault) = (smile, .jump)
    smile = checks.withoutCalendar.repaired(previous.confirmedPart(of: smile))
  }

  /// For a what-if query that moved a repaired smile: the medians behind it are as doubtful as before.
  package mutating func keepDegradation(of original: SmileRecord) {
    if fault == .none, original.fault != .jump { (repaired, fault) = (original.repaired, original.fault) }
  }

  /// SURF-4: whether `next` is further than `limit` from what the round before confirms, and also from the smile at which prices
  /// would not have decayed since then.
  private func isJump(to next: Smile, left now: Int64, limit: Int64) -> Bool {
    guard next.distance(to: confirmedPart(of: next)) > limit else { return false }
    let undecayed: Smile = Smile { pillar in
      let total: Int64 = Black76.totalVolatility(volatility: smile.volatilities[pillar] * 1_000, nanoseconds: left)
      return (Black76.volatility(totalVolatility: total, nanoseconds: now) ?? 0) / 1_000
    }
    return next.distance(to: undecayed) > limit
  }

  /// SURF-4: at each pillar, as much of the move to `next` as the round before reported too.
  private func confirmedPart(of next: Smile) -> Smile {
    Smile { pillar in
      let (used, reported): (Int64, Int64) = (smile.volatilities[pillar], (pending ?? smile).volatilities[pillar])
      return min(max(next.volatilities[pillar], min(used, reported)), max(used, reported))
    }
  }

  public func encode(to writer: inout WireWriter) {
    for value in smile.volatilities { writer.write(value) }
    writer.write(left)
    writer.write(repaired)
    writer.write(fault)
    for value in pending?.volatilities ?? [] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    smile = try Self.readSmile(from: &reader)
    left = try reader.read()
    repaired = try SurfaceFault(from: &reader)
    fault = try SurfaceFault(from: &reader)
    if fault == .jump { pending = try Self.readSmile(from: &reader) }
  }

  private static func readSmile(from reader: inout WireReader) throws(WireError) -> Smile {
    var volatilities: [Int64] = []
    for _ in Smile.pillars { volatilities.append(try reader.read()) }
    guard let smile = Smile(volatilities), smile.volatilities == volatilities else {
      throw reader.invalid("volatility")
    }
    return smile
  }
}

extension SurfaceFault {
  fileprivate init(_ defect: SmileDefect?) {
    switch defect {
    case nil: self = .none
    case .wings: self = .wings
    case .butterfly: self = .butterfly
    case .calendar: self = .calendar
    }
  }
}

// MARK: From an anchor

extension SmileRecord {
  /// SHARD-12: the record of medians that passed every check.
  package init?(accepting medians: [Int64], left: Int64) {
    guard let accepted = Smile(medians) else { return nil }
    self.init(sound: accepted, left: left)
  }

  /// The record of a smile that has no fault and needed no repair.
  init(sound smile: Smile, left: Int64) {
    self.smile = smile
    (self.left, repaired, fault) = (left, .none, .none)
  }

  /// Whether the record is that of `init(accepting:left:)`.
  package func accepts(_ medians: [Int64]) -> Bool { self == SmileRecord(accepting: medians, left: left) }

  /// The same smile at a shard's own time to expiry.
  package func at(left: Int64) -> SmileRecord {
    var record = self
    record.left = left
    return record
  }
}

// MARK: As an SVI slice

extension SmileRecord {
  /// The nearest SVI slice, for clients that read one. Nothing in the state depends on it.
  func approximation(round: Round) -> SurfaceRecord {
    let total: Int64 = Black76.totalVolatility(volatility: smile.middle * 1_000, nanoseconds: left)
    var record: SurfaceRecord = SurfaceRecord()
    record.slice = SliceFit.slice(smile.volatilities, middle: total) ?? SVISlice(flatTotalVolatility: total)
    (record.reference, record.round, record.fault, record.jump) = (left, round, fault, pending?.middle ?? 0)
    return record
  }
}
