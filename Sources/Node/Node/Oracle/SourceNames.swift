// The venues that a feeder names in a line's `sources`. They end up in metric labels, terminals and pages, so they are few, short and
// plain.

enum SourceNames {
  static let countMax: Int = 8
  static let bytesMax: Int = 24

  /// The distinct names of a text such as "coinbase,kraken", in lower case and in order. Names beyond `countMax` are left out.
  ///
  /// Nil if any entry is no name. Counting only the others could raise a false alarm that one source is left.
  static func parse(_ text: String) -> [String]? {
    var names: Set<String> = []
    for entry in text.split(separator: ",") {
      let words = entry.split(separator: " ")
      guard words.count == 1, let name = words.first?.lowercased(), isName(name) else { return nil }
      names.insert(name)
    }
    return Array(names.sorted().prefix(countMax))
  }

  private static func isName(_ name: String) -> Bool {
    name.utf8.count <= bytesMax && name.utf8.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789-_.".utf8.contains)
  }
}
