// What an editor or a paste adds to a password in a file.

public import Sodium

extension Password {
  /// The password as it would be typed: UTF-8, without a byte order mark. New keys are sealed under this.
  public static func typed(_ password: SecretBytes) -> SecretBytes { decoded(password, trimming: false) }

  /// What to try on a sealed key, without repeats. The exact bytes come first: earlier versions sealed keys under them.
  static func spellings(of password: SecretBytes) -> [SecretBytes] {
    var found: [SecretBytes] = [password]
    for other in [typed(password), decoded(password, trimming: true)]
    where !found.contains(where: { $0.isEqual(to: other) }) {
      found.append(other)
    }
    return found
  }

  private static func decoded(_ password: SecretBytes, trimming: Bool) -> SecretBytes {
    var raw: [UInt8] = password.withBytes { Array($0) }
    var text: [UInt8] = TextEncoding.utf8(raw)
    // Where both share one buffer, wiping the first copies it, and wiping the second clears it.
    defer {
      wipe(&raw)
      wipe(&text)
    }
    let isKept: (UInt8) -> Bool = { !trimming || $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\t") }
    guard let first = text.firstIndex(where: isKept), let last = text.lastIndex(where: isKept) else { return password }
    return text[first...last].withUnsafeBytes { SecretBytes(copying: $0) }
  }
}
