import TestSupport
import Testing

/// Checks the rules of docs/contributing.md against the imports and the code in Sources and Tests/Lab.
@Suite struct ArchitectureTests {
  private static let engines = ["Trading", "Clearing", "Interchain", "Shards", "Books", "Execution"]

  @Test func everyFolderOfSourcesIsInTheManifestAndHasItsAreaInTests() {
    #expect(Module.areas.first == "Base" && Module.folders(in: "Sources") == Module.productAreas.sorted())
    #expect(Module.all.map(\.name).filter { !Module.manifest.contains("\"\($0)\"") } == [])
    #expect(Set(Module.folders(in: "Tests/Unit")).isSubset(of: Module.areas))
  }

  /// The product is compiled without `-enable-testing`, so that the executable and the tests share its object files.
  @Test func onlyFixturesAreImportedAsTestable() {
    let lines = PackageRoot.swiftFiles(under: "Tests").flatMap { file in
      file.text.utf8.split(separator: UInt8(ascii: "\n")).filter { $0.starts(with: "@testable ".utf8) }
    }
    let imported = Set(lines.map { String(decoding: $0, as: UTF8.self) })
    #expect(imported == Set(Module.folders(in: "Tests/Fixtures").map { "@testable import \($0)" }))
  }

  @Test(arguments: Module.all.map(\.name)) func aModuleKeepsTheRulesOfItsArea(name: String) throws {
    #expect(violations(in: try #require(Module.named(name))) == [])
  }

  private static let exclusions: [(String, [String])] = [
    // The library products compile neither an engine nor a node, and the verifier no networking.
    ("NovationVerifier", engines + ["Storage", "CLMDB", "CZlib", "CZstd", "Client", "Networking", "NIOCore"]),
    ("NovationClient", engines + ["Storage", "CLMDB", "CZlib", "CZstd", "Hummingbird"]),
    // The model of private books is independent of their rules and proofs.
    ("Reference", ["Books", "ChainModel", "ZeroKnowledge"]),
    // Ordering knows nothing of what it orders, and the market nothing of keys or signatures.
    ("Consensus", ["ClearingModel", "Ledger", "Gossip"]),
    ("Gossip", ["ClearingModel", "Ledger", "Consensus"]),
    ("Clearing", ["Curve", "Channel"]),
    // The node reaches other networks only through separate processes.
    ("Server", ["Client"]),
  ]

  @Test(arguments: exclusions) func aModuleDoesNotReach(name: String, forbidden: [String]) {
    let reach = Module.reach(of: name)
    #expect(reach.contains("Primitives"))
    #expect(reach.intersection(forbidden) == [])
  }

  /// A module's members are visible only where it is imported, so these parts cannot call the oracle's operations.
  @Test(arguments: ["Trading", "Defaults", "Custody"]) func aPartThatOnlyReadsPricesDoesNotImportTheOracle(name: String)
    throws
  {
    let imported = try #require(Module.named(name)).files.flatMap { _, source in source.imports.map(\.module) }
    #expect(imported.contains("MarketState") && !imported.contains("Oracle"))
  }

  @Test func reachFollowsIndirectImports() {
    #expect(Module.reach(of: "novation").isSuperset(of: Self.engines + ["NIOSSL", "CLMDB"]))
    #expect(Module.reach(of: "novation-lab").isSuperset(of: ["Reference", "Simulator"]))
  }

  @Test(arguments: ["Reference", "BlockSimulator"]) func theLaboratorysModelsAreCheckedAsCores(name: String) throws {
    let module = try #require(Module.named(name))
    #expect(module.isCore && !module.files.isEmpty)
  }

  /// What the suite must object to, it objects to; what only looks like it, it lets pass.
  @Test func theCheckBites() {
    let forbidden = [
      "import Foundation", "public import Storage", "@preconcurrency internal import struct Replica.Effect",
      "let x = 1; import Node", "let a = try! f()", "let a = b as! C", "fatalError(\"no\")", "var rate: Double",
      "func f() async {}", "let now = Date()", "var g = SystemRandomNumberGenerator()", "let s = \"\\(try! f())\"",
      "let n = Int.random(in: 0..<9)", "/* a */ import Glibc", "let q = #\"\"\"\n\"\"#\n\"\"\"#; let d = Float(1)",
      "import Synchronization",
    ]
    for text in forbidden { #expect(violations(planting: text, in: "Ordering").count == 1, "\(text)") }
    let allowed = [
      "import Wire", "public import Primitives", "// import Foundation", "/* try! /* nested */ as! */ let x = 1",
      "let s = \"fatalError( and Double\"", "let DoubleVote = 1", "let m = \"\"\"\n  import Node\n  \"\"\"",
      "let r = #\"\\(try!)\"#", "let n = Int.random(in: 0..<9, using: &generator)", "let asynchronous = 1",
    ]
    for text in allowed { #expect(violations(planting: text, in: "Ordering") == [], "\(text)") }
    #expect(violations(planting: "import Simulator", in: "Node").count == 1)
    #expect(violations(planting: "import Reference", in: "CLI").count == 1)
    #expect(violations(planting: "import Platform", in: "Analytics").count == 1)
    #expect(violations(planting: "import Logging", in: "Analytics").count == 1)
    #expect(violations(planting: "import Logging; import Replica; let x = 0.5 as Double", in: "Node") == [])
  }

  private func violations(planting text: String, in area: String) -> [String] {
    violations(in: Module(area: area, name: "Planted", texts: [("planted", text)]))
  }

  /// "file:line: what is wrong", for each wrong import and, in a core, for each forbidden construct.
  private func violations(in module: Module) -> [String] {
    module.files.flatMap { path, source in
      let imports = source.imports.filter { !mayImport($0.module, into: module) }
        .map { "\(path):\($0.line): \(module.name) imports \($0.module)" }
      guard module.isCore else { return imports }
      // The one place where a core stops on purpose.
      let exempt = path == "Sources/Base/Primitives/Assertions.swift" ? "fatalError" : nil
      let constructs = source.lines.enumerated().flatMap { index, line in
        ForbiddenConstruct.found(in: line).filter { $0.name != exempt }.map {
          "\(path):\(index + 1): \($0.name) in a core"
        }
      }
      return imports + constructs
    }
  }

  private func mayImport(_ name: String, into module: Module) -> Bool {
    if let target = Module.named(name) {
      let isEarlier = Module.areas.prefix { $0 != module.area }.contains(target.area)
      return (isEarlier || target.area == module.area) && (target.isCore || !module.isCore)
    }
    // The pool of protected memory and the in-memory store are shared between threads, and need a lock.
    if module.isCore { return name == "Synchronization" && ["Sodium", "Ledger"].contains(module.name) }
    // These compute without input or output, and take only mathematical functions from the C library.
    if module.area == "Analytics" { return name == "Glibc" }
    if module.name == "Simulator" { return ["HeapModule", "Synchronization"].contains(name) }
    return true
  }
}
