// What an editor or a paste adds to a password in a file.

public import Sodium

extension Password {
  /// The password as it would be typed: one line of UTF-8, without a byte order mark. New keys are sealed under this.
  /// Nil if that line is empty.
  public static func typed(_ password: SecretBytes) -> SecretBytes? { firstLine(of: password, decoding: true) }

  /// What to try on a sealed key, without repeats. The undecoded line comes first: earlier versions sealed keys under it.
  static func spellings(of password: SecretBytes) -> [SecretBytes] {
    var found: [SecretBytes] = [firstLine(of: password, decoding: false) ?? password]
    for case let other? in [typed(password), firstLine(of: password, decoding: true, trimming: true), password]
    where !found.contains(where: { $0.isEqual(to: other) }) {
      found.append(other)
    }
    return found
  }

  private static func firstLine(of password: SecretBytes, decoding: Bool, trimming: Bool = false) -> SecretBytes? {
    var raw: [UInt8] = password.withBytes { Array($0) }
    var text: [UInt8] = decoding ? TextEncoding.utf8(raw) : raw
    // Where both share one buffer, wiping the first copies it, and wiping the second clears it.
    defer {
      wipe(&raw)
      wipe(&text)
    }
    let end: Int = text.firstIndex { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") } ?? text.count
    let isKept: (UInt8) -> Bool = { !trimming || $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\t") }
    guard let first = text[..<end].firstIndex(where: isKept), let last = text[..<end].lastIndex(where: isKept) else {
      return nil
    }
    return text[first...last].withUnsafeBytes { SecretBytes(copying: $0) }
  }
}
