// Finds a name that stands twice in one object of a JSON text (RFC 8259, section 4: what that means is left open, so what
// one program has verified another could read otherwise).

import FoundationEssentials

public enum RepeatedNames {
  /// The first such name; `bytes` are a JSON text.
  public static func first(in bytes: [UInt8]) -> String? {
    /// Names of the objects that are open; nil for an array.
    var open: [Set<String>?] = []
    var place = 0
    var isName = false
    while place < bytes.count {
      switch bytes[place] {
      case UInt8(ascii: "{"):
        open.append([])
        isName = true
      case UInt8(ascii: "["):
        open.append(nil)
        isName = false
      case UInt8(ascii: "}"), UInt8(ascii: "]"):
        _ = open.popLast()
        isName = false
      case UInt8(ascii: ","): isName = (open.last ?? nil) != nil
      case UInt8(ascii: ":"): isName = false
      case UInt8(ascii: "\""):
        let start = place
        place += 1
        while place < bytes.count, bytes[place] != UInt8(ascii: "\"") {
          place += bytes[place] == UInt8(ascii: "\\") ? 2 : 1
        }
        guard isName, place < bytes.count, let depth = open.indices.last else { break }
        let text = bytes[(start + 1)..<place]
        let plain = String(decoding: text, as: UTF8.self)
        let isEscaped = text.contains(UInt8(ascii: "\\"))
        let name = isEscaped ? JSONText.parse(String.self, Array(bytes[start...place])) ?? plain : plain
        if open[depth]?.insert(name).inserted == false { return name }
      default: break
      }
      place += 1
    }
    return nil
  }
}
