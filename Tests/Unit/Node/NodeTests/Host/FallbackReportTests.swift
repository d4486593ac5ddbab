// What a node says about the asynchronous fallback: in the status line, in metrics and in the log.

import APIModel
import Logging
import Node
import Platform
import Server
import ServiceKit
import Testing

@Suite struct FallbackReportTests {
  private static let available = "notice the asynchronous fallback is available"
  private static let started = "warning \(FallbackReport.activeWarning)"

  private static func ended(_ elections: Int, _ finalised: Int) -> String {
    "notice the asynchronous fallback has ended elections=\(elections) finalised=\(finalised)"
  }

  private func report(
    active: Bool = false, _ elections: UInt64 = 0, _ finalised: UInt64 = 0, reason: FallbackDocument.Reason? = nil,
    share: FallbackDocument.Share? = nil, isCurrent: Bool = true
  ) -> FallbackReport {
    FallbackReport(
      FallbackDocument(
        available: reason == nil, active: active, elections: elections, finalised: finalised, reason: reason,
        ownShare: share), isCurrent: isCurrent, invalidMessages: 9)
  }

  private func logged(_ reports: FallbackReport...) -> [String] {
    let recorded = RecordedLog()
    var log = FallbackLog()
    for report in reports { log.note(report, in: recorded.logger) }
    return recorded.lines
  }

  /// The values, by the part of their names after `novation_fallback_`.
  private func metrics(_ report: FallbackReport) -> [String: Double] {
    var page = PrometheusText()
    report.render(into: &page)
    let samples = page.text.matches(of: /\nnovation_fallback_(\w+) (\S+)/)
    return Dictionary(uniqueKeysWithValues: samples.map { (String($0.1), Double($0.2) ?? .nan) })
  }

  @Test func theStatusLineGivesTheStateTheReasonAndTheCounts() {
    #expect(report(share: .held).document.summary == "available, not active")
    #expect(report(active: true, 5, 3).document.summary == "active; 5 elections, 3 elected blocks")
    #expect(report(active: true, 0, 1).document.summary == "active; 1 elected block")
    #expect(
      report(1, 0, share: .missing).document.summary
        == "available, not active; own coin share missing; 1 election, 0 elected blocks")
    #expect(report(reason: .notActive).document.summary == "unavailable: it needs protocol version 2")
    #expect(report(reason: .disabled).document.summary == "unavailable: the parameter fallback is 0")
    #expect(report(reason: .generating).document.summary == "unavailable: the validators have no coin key yet")
  }

  @Test func metricsCarryEveryFigure() {
    #expect(
      metrics(report(active: true, 5, 3, share: .missing)) == [
        "enabled": 1, "available": 1, "active": 1, "share_missing": 1, "elections_total": 5, "finalised_total": 3,
        "invalid_messages_total": 9,
      ])
    let reasons: [FallbackDocument.Reason] = [.notActive, .disabled, .noGroupKey, .generating]
    #expect(reasons.map { metrics(report(reason: $0))["enabled"] } == [0, 0, 0, 1])
    #expect(reasons.allSatisfy { metrics(report(reason: $0))["available"] == 0 })
  }

  @Test func aNodeThatCatchesUpReportsNothingOfThePast() {
    let behind = report(active: true, 0, 40, share: .missing, isCurrent: false)
    #expect(behind.warnings == [] && metrics(behind)["share_missing"] == 0)
    #expect(report(active: true).warnings == [FallbackReport.activeWarning] && report(3, 3).warnings == [])
    #expect(logged(report(), behind, report(0, 90), report(0, 90)) == [Self.available])
  }

  @Test func eachEpisodeIsLoggedOnceWithItsOwnCounts() {
    let lines = logged(
      report(), report(active: true, 1, 0), report(active: true, 4, 2), report(6, 3), report(6, 3), report(6, 3),
      report(active: true, 8, 4), report(8, 4))
    #expect(lines == [Self.available, Self.started, Self.ended(6, 3), Self.started, Self.ended(2, 1)])
  }

  @Test func anEpisodeBetweenTwoReportsIsLogged() {
    #expect(logged(report(), report(2, 1), report(2, 1)) == [Self.available, Self.started, Self.ended(2, 1)])
    #expect(logged(report(), report(0, 1), report(0, 1)) == [Self.available, Self.started, Self.ended(0, 1)])
  }

  @Test func changesOfTheKeyAndTheShareAreLoggedOnce() {
    let lines = logged(
      report(reason: .generating), report(share: .missing), report(share: .missing), report(reason: .generating),
      report(reason: .generating), report(share: .held), report(reason: .disabled))
    #expect(
      lines == [
        Self.available,
        "warning this validator has no share of the coin key: it is renewed within an hour if all other holders are up",
        "warning the asynchronous fallback is unavailable: the validators have no coin key yet", Self.available,
        "notice the asynchronous fallback is unavailable: the parameter fallback is 0",
      ])
  }

  @Test func aSlowElectionIsNotBlamedOnTheClock() {
    #expect(NodeWarnings.clock(lead: 7_000_000_000, isInFallback: true) == nil)
    #expect(NodeWarnings.clock(lead: -3_000_000_000, isInFallback: true)?.contains("behind") == true)
  }
}
