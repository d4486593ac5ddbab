// What a node says about operators with too many seats.

import APIModel
import Clearing
import Governance
import Node
import Primitives
import ServiceKit
import Testing

@testable import EngineFixtures

@Suite struct ConcentrationReportTests {
  private func warnings(_ chamber: Chamber) -> [String] {
    ConcentrationReport(of: chamber.house).warnings(in: chamber.house)
  }

  @Test(arguments: [1, 4, newestProtocolVersion])
  func `HEAL-2 An operator with more than f seats is a warning and a metric under every version`(
    version: ProtocolVersion
  ) throws {
    let chamber = Chamber(version: version)
    try chamber.declare(["Acme", "Bolt", "ACME"])
    #expect(
      warnings(chamber) == [
        "operator Acme has 2 of 4 seats (v0, v2), so it can halt the chain alone: spread the seats over more operators"
      ])
    var page = PrometheusText()
    ConcentrationReport(of: chamber.house).render(into: &page)
    #expect(page.text.contains("\nnovation_concentrated_operators 1\n"))
  }

  @Test func `HEAL-2 Two seats of six are too many, but cannot halt the chain`() throws {
    let chamber = Chamber(6)
    try chamber.declare(["Acme", "Acme"])
    let holding = OperatorSeatsDocument(operatorName: "Acme", validators: ["v0", "v1"], canHaltChain: false)
    #expect(ConcentrationReport(of: chamber.house).concentratedOperators == [holding])
    #expect(warnings(chamber).map { $0.contains("halt") } == [false])
  }

  @Test(arguments: [(4, []), (1, ["Acme"]), (3, ["Acme", "Bolt", "Core"]), (7, ["Acme", "Acme"])])
  func `HEAL-2 Undeclared operators, single seats and f seats are no warning`(count: Int, operators: [String]) throws {
    let chamber = Chamber(count)
    try chamber.declare(operators)
    #expect(warnings(chamber).isEmpty)
  }

  @Test(arguments: [4, newestProtocolVersion])
  func `HEAL-2 From version 5 a standby is told that it can take only its own operator's seat`(version: ProtocolVersion)
    throws
  {
    let chamber = Chamber(version: version)
    try chamber.declare(["Acme", "Bolt", "Core", "Dune"])
    let (own, foreign) = (chamber.standBy(7, of: "Acme"), chamber.standBy(8, of: "Echo"))
    let report = ConcentrationReport(of: chamber.house)
    #expect(report.restriction(of: foreign) == nil)
    #expect(
      report.restriction(of: own)?.contains("Acme would otherwise have 2 of 4 seats") == (version == 4 ? nil : true))
  }

  @Test func `HEAL-2 A faulty validator that no ready standby may replace is a warning until one may`() throws {
    let ward = Ward()
    try ward.chamber.declare(["Acme", "Bolt", "Core", "Dune"])
    ward.chamber.standBy(7, of: "Acme")
    ward.align()
    #expect(warnings(ward.chamber).isEmpty)
    for _ in 0..<4 { ward.epoch(down: [3]) }
    #expect(
      warnings(ward.chamber) == [
        "v3 is faulty, and is not replaced: every ready standby (new 7) would give its operator too many seats; nominate a "
          + "standby of another operator"
      ])
    ward.chamber.standBy(8, of: "Dune")
    #expect(!ward.faults(3).isEmpty && warnings(ward.chamber).isEmpty)
  }
}
