// IDs, keys and hashes as people copy them from our own outputs.

public enum TypedID {
  /// What to do about a text that `isShortened`.
  public static let shortenedAdvice: String = "the command that printed it gives all 64 digits with --json"

  /// Drops the `0x` that the daily report's files put before 64 hexadecimal digits. Any other text, such as a name, is unchanged.
  public static func digits(_ text: String) -> String {
    let rest = text.dropFirst(2)
    let isPrefixed = text.prefix(2).lowercased() == "0x" && rest.utf8.count == 64 && rest.allSatisfy(\.isHexDigit)
    return isPrefixed ? String(rest) : text
  }

  /// Whether the text is what `HumanText.short` leaves of an ID, which is too little to name one.
  public static func isShortened(_ text: String) -> Bool {
    let parts = text.split(separator: "...")
    return parts.map(\.count) == [8, 4] && parts.joined().allSatisfy(\.isHexDigit)
  }
}
