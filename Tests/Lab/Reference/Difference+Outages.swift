// Where the engine's reliability records and the model's disagree.

import Clearing
import Outage
import Primitives

extension Model {
  func outageDifference(_ engine: ClearingHouse) -> String? {
    for underlying in inForce.underlyings.indices.map(UnderlyingID.init) {
      let theirs: [String: [Int128]] = Self.outageFigures(of: underlying, in: engine)
      let mine: [String: [Int128]] = state.outages[underlying].map(outageFigures) ?? [:]
      if let difference = compare("underlying \(underlying), outage", theirs, mine) { return difference }
      let witnesses: [PublicKey] = engine.market.oracle.tables.outages.gaps(of: underlying)?.open?.witnesses ?? []
      guard witnesses != state.outages[underlying]?.witnesses ?? [] else { continue }
      return "witnesses of \(underlying): engine \(witnesses), model \(state.outages[underlying]?.witnesses ?? [])"
    }
    return nil
  }

  private static func outageFigures(of underlying: UnderlyingID, in engine: ClearingHouse) -> [String: [Int128]] {
    guard let report = engine.outageReport(of: underlying) else { return [:] }
    let schedule: AddOnSchedule = report.schedule
    return [
      "deadlines": report.deadlines.map { Int128($0.seconds) },
      "late": report.deadlines.map { Int128($0.lateSeconds) },
      "reliability": report.deadlines.compactMap { $0.reliabilityPpm.map { Int128($0) } },
      "observed": [Int128(report.observedSeconds)], "horizon": [Int128(report.horizonSeconds)],
      "target": [Int128(report.targetPpm(mostPpm: .max))],
      "schedule": [schedule.addOnPpm, schedule.nextAddOnPpm, schedule.nextAt].map { Int128($0) },
      "ranges": engine.market.oracle.tables.outages.addOn(of: underlying)?.ranges.map { Int128($0) } ?? [],
    ]
  }

  private func outageFigures(_ stored: OutageLog) -> [String: [Int128]] {
    let now: Round = currentRound
    var log: OutageLog = stored
    // DSR-5: a query treats an open gap as if it ended now.
    if now > log.last { log.count(now) }
    let late: [Int128] = OutageLog.deadlines.map { Int128(log.lateSeconds($0)) }
    let observed: Int128 = Int128(log.observedSeconds)
    return [
      "deadlines": OutageLog.deadlines.map { Int128($0) }, "late": late,
      "reliability": observed > 0 ? late.map { (observed - $0) * 1_000_000 / observed } : [],
      "observed": [observed], "horizon": [Int128(log.horizon)], "target": [Int128(log.target)],
      "schedule": [log.rate, log.announced, log.nextAt].map { Int128($0) },
      "ranges": log.ranges.suffix(7).map { Int128($0) },
    ]
  }
}
