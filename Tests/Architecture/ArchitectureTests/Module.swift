import Foundation
import TestSupport

/// A folder `Sources/<area>/<name>` or `Tests/Lab/<name>`, with what its files import.
struct Module {
  /// The areas of `Sources`, in the order of the manifest.
  static let productAreas = manifest.matches(of: /area\("(\w+)"\)/).map { String($0.1) }
  /// The laboratory comes last, so it may import the product, and the product may not import it.
  static let areas = productAreas + ["Lab"]
  static let all = areas.flatMap { area in folders(in: folder(of: area)).map { Module(area: area, name: $0) } }
  static let manifest = (try? String(contentsOfFile: PackageRoot.path("Package.swift"), encoding: .utf8)) ?? ""

  let area: String
  let name: String
  let files: [(path: String, source: SwiftSource)]
  let imports: Set<String>

  private init(area: String, name: String) {
    self.init(area: area, name: name, texts: PackageRoot.swiftFiles(under: "\(Self.folder(of: area))/\(name)"))
  }

  init(area: String, name: String, texts: [(path: String, text: String)]) {
    self.area = area
    self.name = name
    files = texts.map { ($0.path, SwiftSource($0.text)) }
    imports = Set(files.flatMap { $0.source.imports.map(\.module) })
  }

  /// The cores are pure and deterministic: the first five areas, and the parts of the lab that restate or drive them.
  var isCore: Bool { Self.areas.prefix(5).contains(area) || ["Audits", "Reference", "BlockSimulator"].contains(name) }

  static func named(_ name: String) -> Module? { all.first { $0.name == name } }

  /// Everything that a module imports, directly or through others.
  static func reach(of name: String) -> Set<String> {
    var found: Set<String> = []
    var pending = [name]
    while let next = pending.popLast() {
      pending += (named(next)?.imports ?? []).filter { found.insert($0).inserted }
    }
    return found
  }

  private static func folder(of area: String) -> String { area == "Lab" ? "Tests/Lab" : "Sources/\(area)" }

  static func folders(in path: String) -> [String] {
    let names = try? FileManager.default.contentsOfDirectory(atPath: PackageRoot.path(path))
    return (names ?? []).filter { !$0.hasPrefix(".") }.sorted()
  }
}
