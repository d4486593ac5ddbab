// The files behind the digest tests. Each line has one word, a space and the description of a run, and "#" begins a comment.

import FoundationEssentials
import Glibc
import TestSupport

enum RecordedFiles {
  private static let digestsPath: String = PackageRoot.path("Tests/Compatibility/Digests/runs.txt")
  private static let witnessesPath: String = PackageRoot.path("Tests/Compatibility/Digests/flags.txt")

  static func digests() throws -> [(run: String, digest: String)] {
    try entries(in: digestsPath).map { (run: $0.run, digest: $0.word) }
  }

  /// For each flag, a run that depends on it.
  static func witnesses() throws -> [(flag: String, run: String)] {
    try entries(in: witnessesPath).map { (flag: $0.word, run: $0.run) }
  }

  static func append(run: String, digest: String) throws {
    try (text(at: digestsPath) + "\(digest) \(run)\n").write(toFile: digestsPath, atomically: true, encoding: .utf8)
  }

  /// The flags of `ProtocolRules` whose names occur in Sources/Market.
  static func flagsOfMarket() throws -> [String] {
    let rules = try text(at: PackageRoot.path("Sources/Base/Primitives/ProtocolRules.swift"))
    let flags = rules.matches(of: /var (\w+): Bool/).map { String($0.1) }
    let folder = PackageRoot.path("Sources/Market")
    let names = try FileManager.default.subpathsOfDirectory(atPath: folder).filter { $0.hasSuffix(".swift") }
    let sources = try names.map { try text(at: "\(folder)/\($0)") }.joined()
    // The standard library's search would take seconds without optimisation.
    return flags.filter { strstr(sources, $0) != nil }
  }

  private static func entries(in path: String) throws -> [(word: String, run: String)] {
    try text(at: path).split(separator: "\n").filter { !$0.hasPrefix("#") }.map { line in
      let word = line.prefix { $0 != " " }
      return (String(word), String(line.dropFirst(word.count + 1)))
    }
  }

  private static func text(at path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }
}
