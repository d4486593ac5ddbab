// DSR-4 of docs/spec/operations/reliability.md.

import Governance
import Primitives
import Reliability
import Testing

@Suite struct ConcentrationTests {
  private func concentration(_ names: [String], by attribute: Concentration.Attribute = .operator) throws
    -> Concentration
  {
    let members = names.enumerated().map { index, name in
      Validator(
        name: "v\(index)", key: .zero, host: attribute == .host ? name : "h\(index)", port: 1,
        data: OperatorData(
          operatorName: attribute == .operator ? name : "", network: attribute == .network ? name : "",
          country: attribute == .country ? name : "", version: attribute == .version ? name : ""))
    }
    return try #require(Concentration.all(of: members).first { $0.by == attribute })
  }

  @Test(arguments: Concentration.Attribute.allCases)
  func `DSR-4: the largest groups count first`(attribute: Concentration.Attribute) throws {
    let found = try concentration(["a", "b", "b", "c", "d", "e", "f"], by: attribute)
    #expect((found.toStop, found.toBreak, found.undeclared) == (2, 2, 0))
    #expect(found.effectiveGroupsPpm == 5_444_444)
  }

  @Test func stoppingAndBreakingNeedDifferentNumbersOfSeats() throws {
    // Six validators: f = 1 and Q = 4.
    let found = try concentration(["a", "a", "b", "c", "d", "e"])
    #expect((found.toStop, found.toBreak) == (2, 1))
    let alone = try concentration(["a"])
    #expect((alone.toStop, alone.toBreak, alone.effectiveGroupsPpm) == (1, 1, 1_000_000))
    #expect(Concentration.all(of: []).isEmpty)
  }

  @Test func undeclaredValidatorsFormOneGroup() throws {
    let found = try concentration(["", " \t", "a", "b"])
    #expect((found.toStop, found.undeclared, found.effectiveGroupsPpm) == (1, 2, 2_666_666))
  }

  @Test func spellingsOfOneNameFormOneGroup() throws {
    let names = ["Café Straße", " CAFE\u{301}  STRASSE ", "café\u{a0}stra\u{200b}ße", "CaféStraße\n"]
    #expect(try concentration(names).effectiveGroupsPpm == 1_000_000)
    #expect(try concentration(["A.example.", "a.example"], by: .host).effectiveGroupsPpm == 1_000_000)
    #expect(try concentration(["1.11", "11.1"], by: .version).effectiveGroupsPpm == 2_000_000)
  }
}
