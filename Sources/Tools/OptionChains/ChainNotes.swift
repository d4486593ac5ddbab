import Platform

/// What was inferred or left out. A sentence that holds for many files is said once.
struct ChainNotes {
  private var order: [String] = []
  private var files: [String: Set<String>] = [:]

  mutating func add(_ text: String, path: String? = nil) {
    if files[text] == nil { order.append(text) }
    files[text, default: []].formUnion(path.map { [$0] } ?? [])
  }

  var sentences: [String] {
    order.map { (text: String) -> String in
      guard let paths: Set<String> = files[text], let first: String = paths.min() else { return text }
      return "\(FilePaths.name(of: first))\(paths.count > 1 ? " and \(paths.count - 1) more" : ""): \(text)"
    }
  }
}

/// "1 row", "1,200 rows".
package func counted(_ count: Int, _ noun: String) -> String {
  "\(HumanText.count(Int64(count))) \(noun)\(count == 1 ? "" : "s")"
}
