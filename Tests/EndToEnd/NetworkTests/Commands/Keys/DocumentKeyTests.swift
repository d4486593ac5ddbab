// The commands read many documents by string keys, where a wrong key prints an empty cell. These tests make it a failure.

import Foundation
import Testing

@testable import NetworkFixtures

@Suite struct DocumentKeyTests {
  private let check: KeyCheck
  init() throws { check = try KeyCheck() }

  /// The files that show a document of the commands' own making, each with the file that builds it.
  private static let builders = [
    "TraderCommands/Trade/AccountCommand.swift": "TraderCommands/Trade/AccountCommand.swift",
    "TraderCommands/Trade/AgentKeyView.swift": "TraderCommands/Trade/AgentKeyView.swift",
    "TraderCommands/Query/OptionChainView.swift": "TraderCommands/Query/OptionChain.swift",
    "CommandKit/Views/ReceiptView.swift": "TraderCommands/Trade/OrderCommand+Legs.swift",
  ]

  private static let sources: [(path: String, text: String)] = {
    let names = FileManager.default.enumerator(atPath: Package.path("Sources/CLI"))?.compactMap { $0 as? String } ?? []
    return names.filter { $0.hasSuffix(".swift") }.sorted().map { ($0, Package.text("Sources/CLI/" + $0)) }
  }()

  @Test func theCommandsReadOnlyDescribedKeys() throws {
    try #require(!Self.sources.isEmpty)
    let source = KeyedReads(of: Self.sources)
    let faults = check.faults(in: source, builders: Self.builders)
    #expect(faults.isEmpty, "\(faults.joined(separator: "\n"))")
    for reader in Self.builders.keys {
      let others = Self.builders.filter { $0.key != reader }
      #expect(check.faults(in: source, builders: others) != faults, "\(reader) needs no builder any more")
    }
  }

  /// A plain search of the text, which shares nothing with the tracer, finds the keys to misspell.
  @Test func everyLiteralKeyOfTheCommandsIsReportedWhenMisspelt() throws {
    let pattern = try NSRegularExpression(pattern: #"((?<=[\w)\]?])\[|\.text\()"(\w+)"([)\]])(?! = )"#)
    var expected: [String] = []
    let misspelt = Self.sources.map { path, text in
      let lines = text.components(separatedBy: "\n").enumerated().map { number, line in
        let whole = NSRange(line.startIndex..., in: line)
        for match in pattern.matches(in: line, range: whole) {
          expected.append("\(path):\(number + 1): \(NSString(string: line).substring(with: match.range(at: 2)))Zz")
        }
        return pattern.stringByReplacingMatches(in: line, range: whole, withTemplate: #"$1"$2Zz"$3"#)
      }
      return (path: path, text: lines.joined(separator: "\n"))
    }
    let reported = check.faults(in: KeyedReads(of: misspelt), builders: Self.builders).map { fault in
      let words = fault.components(separatedBy: " ")
      return "\(words[0]) \(words[1].components(separatedBy: ".").last ?? "")"
    }
    try #require(!expected.isEmpty)
    #expect(Set(expected).subtracting(reported) == [])
  }

  /// Each reads `stateRoot` from a status.
  private static let forms = [
    #"_ = status["stateRoot"]"#,
    #"print("root \(status.text("stateRoot"))")"#,
    #"_ = status.keeping(["height", "stateRoot"])"#,
    #"for key in ["height", "stateRoot"] { _ = status[key] }"#,
    #"for (title, key) in [("state root", "stateRoot")] where status[key] != nil { print(title) }"#,
    #"_ = (["height"] + ["stateRoot"]).map { status.text($0) }"#,
    #"_ = [("stateRoot", "title")].filter { status[$0.0] != nil }"#,
    #"_ = [("title", "stateRoot")].map { status[$1] }"#,
    #"let rows: [(title: String, key: String)] = [("title", "stateRoot")]"# + "\n_ = rows.map { status[$0.key] }",
    #"_ = status.text(isShort ? "height" : "stateRoot")"#,
    #"func cell(_ key: String) -> String { status.text(key) }"# + "\n" + #"_ = ["stateRoot"].map(cell)"#,
    #"func cell(of: JSONValue, key: String) -> String { of.text(key) }"# + "\n"
      + #"cell(of: status, key: "stateRoot")"#,
    #"for part in ["Root"] { _ = status["state\(part)"] }"#,
    #"for part in ["Root"] { _ = status.text("state" + part) }"#,
  ]

  @Test(arguments: forms) func aMisspeltKeyFailsIn(form: String) {
    #expect(faults(form) == [])
    #expect(faults(form.replacing("Root", with: "Rot")).map { $0.contains("stateRot is not described") } == [true])
  }

  @Test(arguments: [
    // The key is described, but one level up.
    #"_ = status["totals"]?["quorum"]"#,
    #"for entry in status["underlyings"]?.array ?? [] { _ = entry.text("quorum") }"#,
    // No document has both keys.
    #"_ = (status["quorum"], status["bestBid"])"#,
    // The route's answer does not have it.
    #"_ = try await api.read(RequestPath("oracle"))["quorum"]"#,
    #"func show(_ document: JSONValue) { _ = document["quorum"] }"# + "\n"
      + #"query.print(try await query.read(RequestPath("oracle")), show)"#,
  ]) func aKeyOfAnotherDocumentFailsIn(form: String) {
    #expect(faults(form).map { $0.contains("is not described") } == [true])
  }

  @Test(arguments: [
    #"_ = status[name.lowercased()]"#, #"_ = status.text("\(prefix)Root")"#, #"_ = path.reduce(status) { $0?[$1] }"#,
    #"var keys = ["height"]"# + "\n_ = keys.map { status.text($0) }",
  ]) func aKeyThatCannotBeTracedFailsIn(form: String) {
    #expect(faults(form).map { $0.contains("write this key as a literal") } == [true])
  }

  @Test func aBuiltDocumentHasOnlyTheKeysThatItsBuilderWrites() {
    let builder = (path: "Builder", text: #"let made: JSONValue = ["colour": "red"]"#)
    for (key, builders, isRight) in [
      ("colour", ["View": "Builder"], true), ("color", ["View": "Builder"], false), ("colour", [:], false),
    ] {
      let source = KeyedReads(of: [builder, (path: "View", text: "_ = made[\"\(key)\"]")])
      #expect(check.faults(in: source, builders: builders).isEmpty == isRight, "\(key) with \(builders)")
    }
  }

  /// The faults of some statements, beside the commands' real helpers.
  private func faults(_ statements: String) -> [String] {
    let helpers = Package.text("Sources/CLI/CommandKit/Views/JSONValue+Members.swift")
    let uses = #"_ = (status.text("height"), status.keeping(["height"]))"#
    let text = "func view(_ status: JSONValue) {\n\(uses)\n\(statements)\n}"
    return check.faults(in: KeyedReads(of: [(path: "Helpers", text: helpers), (path: "View", text: text)]))
  }
}
