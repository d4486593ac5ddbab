import Foundation
import TestSupport
import Testing

/// What the library products declare is documented, and exposes no internal module: docs/client-libraries.md.
@Suite struct LibraryAPITests {
  private static let modules = ["NovationTypes", "NovationClient", "NovationVerifier"]

  @Test(arguments: modules) func everyPublicDeclarationIsDocumented(module: String) {
    for (path, text) in files(of: module) {
      let bare = PublicDeclaration.all(in: text).filter { !$0.isDocumented && !$0.text.hasPrefix("case ") }
      #expect(bare.map(\.text) == [], "\(path)")
    }
  }

  /// The compiler refuses a public declaration that uses a type of a module which is not imported publicly.
  @Test(arguments: modules) func noInternalModuleIsExposed(module: String) {
    let exposed = files(of: module).flatMap { $0.text.matches(of: /public import (\w+)/).map { String($0.1) } }
    #expect(!exposed.isEmpty && Set(exposed).isSubset(of: ["NovationTypes", "FoundationEssentials"]))
  }

  @Test func declarationsAreFound() {
    let found = PublicDeclaration.all(
      in: """
        /// A.
        public enum A: Sendable {
          case b(Int)
          /// C.
          @discardableResult
          public func c(
            _ d: Int = 1
          ) -> Int {
            switch self {
            case .b: 1
            }
          }
          public static let e: A = .b(1)
          func hidden() {}
        }
        enum F {
          case g
        }
        """)
    #expect(found.map(\.text) == ["enum A: Sendable", "case b(Int)", "func c(_ d: Int = 1) -> Int", "static let e: A"])
    #expect(found.map(\.isDocumented) == [true, false, true, false])
  }

  private func files(of module: String) -> [(path: String, text: String)] {
    PackageRoot.swiftFiles(under: "Sources/SDK/\(module)")
  }
}

/// A public declaration or a case of a public enum, read from source in the project's format.
private struct PublicDeclaration {
  /// Without `public`, line breaks, body and initial value.
  let text: String
  let isDocumented: Bool

  static func all(in source: String) -> [PublicDeclaration] {
    let lines = source.split(separator: "\n")
    var found: [PublicDeclaration] = []
    // For each enclosing type, whether it is a public enum.
    var types: [Bool] = []
    for (index, line) in lines.enumerated() {
      let code = line.drop { $0 == " " }
      let depth = (line.count - code.count) / 2
      if code == "}" { types = Array(types.prefix(depth)) }
      let isCase = code.hasPrefix("case ") && depth == types.count && types.last == true
      if isCase || code.contains(/^(@\w+ )*public (?!import)/) {
        let before = lines[..<index].last { !$0.contains(/^ *@\w+$/) } ?? ""
        found.append(PublicDeclaration(text: signature(lines[index...]), isDocumented: before.contains("///")))
      }
      if code.contains(/^(?:\w+ )*?(?:struct|enum|class|actor|protocol|extension) \w/) {
        types.append(code.hasPrefix("public enum"))
      }
    }
    return found
  }

  private static func signature(_ lines: ArraySlice<Substring>) -> String {
    let first = lines.first ?? ""
    let head =
      first.contains(/\b(?:let|case)\s|\bvar\s[^{]*=/)
      ? String(first.prefix { $0 != "=" }) : String(lines.joined(separator: " ").prefix { $0 != "{" })
    return head.split(separator: " ").filter { $0 != "public" }.joined(separator: " ")
      .replacing("( ", with: "(").replacing(" )", with: ")")
  }
}
