import TestSupport
import Testing

/// Today's rules must read straight: each part of the market keeps its past in `Earlier`, and elsewhere only a function's
/// opening guard asks for a version (docs/contributing.md).
@Suite struct EarlierRulesTests {
  private static let market = Module.all.filter { $0.area == "Market" }

  /// One defines the questions. The other stores and activates versions, so a version is its data.
  private static let aboutVersions = [
    "Sources/Market/ClearingModel/Era.swift", "Sources/Market/Governance/Protocol/ProtocolState.swift",
  ]

  @Test(arguments: market.map(\.name)) func onlyOpeningGuardsAskForAVersion(name: String) throws {
    let files = try #require(Module.named(name)).files.filter { path, _ in
      !path.hasPrefix("Sources/Market/\(name)/Earlier/") && !Self.aboutVersions.contains(path)
    }
    let found = files.flatMap { path, source in VersionQuestions(source).misplaced.map { "\(path):\($0): \($1)" } }
    #expect(found == [])
  }

  @Test func noOtherFolderOrFileIsNamedForAVersion() {
    let misnamed = Self.market.flatMap(\.files).map(\.path).filter { path in
      let names = path.split(separator: "/").dropFirst(3)
      return names.first != "Earlier" && names.contains { $0.contains(/Earlier$|Versions?\d|AllVersions|Released/) }
    }
    #expect(misnamed == [])
  }

  /// `ProtocolRules` has these flags as well, but there they are true before the rules have begun.
  @Test func rulesThatBeginLateAreAskedOfTheEra() {
    let early = [
      "marginsBetweenScenarios", "hasOneSolvencyCheck", "curesAtStopLevel", "protectsBystanders", "marginsSmileShapes",
      "boundsExposureByFees", "restoresFormerRisk", "prefersExits", "retriesStops",
    ]
    #expect(VersionQuestions.flags.isSuperset(of: early))
    for (path, source) in Self.market.flatMap(\.files) where !path.contains("/Earlier/") {
      guard !path.hasSuffix("/Era.swift") else { continue }
      let code = source.lines.filter { $0.contains("rules.") }.joined()
      #expect(early.filter { code.contains("rules.\($0)") } == [], "\(path)")
    }
  }

  @Test(arguments: [
    "let fee = era.protectsBystanders ? 0 : 1",
    "if market.era.rules.governsMarket { act() }",
    "act()\nguard era.checksSolvency else { return }",
    "guard !era.checksSolvency else { return }",
    "guard era.checksSolvency, amount > 0 else { return }",
    "guard era.checksSolvency else {\n  act()\n  return\n}",
    "for item in items {\n  guard era.checksSolvency else { return }\n}",
    "items.forEach { item in\n  guard era.checksSolvency else { return }\n}",
    "if rules.version >= 5 { act() }",
    "if 5 <= protocolVersion { act() }",
    "if rules.includes(4) { act() }",
    "if EarlierRules.applies(in: market) { act() }",
    "let fee =\n  EarlierRules.fee(in: market)",
  ])
  func theCheckFinds(body: String) { #expect(misplaced(in: body).count == 1) }

  @Test(arguments: [
    "guard era.checksSolvency else { return EarlierRules.act(in: &self) }\nact()",
    "// Why.\nguard market.era.rules.pausesPeriods, !Mutant.has(.periodsRunInOutage) else {\n  return\n}",
    "guard era.checksSolvency else { return }\nguard era.protectsBystanders else { throw Rejection(.badTerms) }",
    "guard rules.includes(table.since) else { return }",
    "switch step {\ncase .old:\n  EarlierRules.act()\n}",
    "act()\nEarlierRules.windUp(in: &market)",
    "let version = record.version // era.checksSolvency",
  ])
  func theCheckAllows(body: String) { #expect(misplaced(in: body) == []) }

  private func misplaced(in body: String) -> [String] {
    let heads = ["public mutating func act() {", "func act(\n  in market: MarketState\n) {", "func act()\n  throws\n{"]
    let statements = body.split(separator: "\n").map { "  \($0)\n" }.joined()
    let found = heads.map { VersionQuestions(SwiftSource("\($0)\n\(statements)}\n")).misplaced.map(\.code) }
    #expect(Set(found).count == 1)
    return found[0]
  }
}
