// An account's address: its ID with a checksum, for people to copy. Encodings and records hold only the ID.

/// Why a text is not an account. The description continues a sentence whose subject is that text.
public struct AccountTextError: Error, Equatable, Sendable, CustomStringConvertible {
  public let description: String
}

extension AccountID {
  /// It makes an address longer than any key name, and than a hexadecimal ID.
  private static var addressPrefix: String { "novation" }
  private static var addressLength: Int { 67 }

  /// The ID in Bech32m: "novation1" and 58 characters.
  public var address: String { Bech32m(prefix: Self.addressPrefix, bytes: bytes).text }

  /// Whether `text` was probably meant as an address: it starts like one, or is about as long and not hexadecimal.
  public static func resemblesAddress(_ text: String) -> Bool {
    if text.prefix(addressPrefix.count + 1).lowercased() == addressPrefix + "1" { return true }
    return abs(text.utf8.count - addressLength) <= 2 && text.allSatisfy { $0.isLetter || $0.isNumber }
      && !text.dropFirst(2).allSatisfy(\.isHexDigit)
  }

  /// From an address or 64 hexadecimal digits. Whatever a person may have typed is read with this.
  public init(text: String) throws(AccountTextError) {
    if let id = AccountID(hex: text) {
      self = id
    } else if Self.resemblesAddress(text) {
      self = try Self.read(address: text)
    } else {
      throw AccountTextError(description: "is not 64 hex digits or an address (\(Self.addressPrefix)1...)")
    }
  }

  private static func read(address text: String) throws(AccountTextError) -> AccountID {
    let decoded: Bech32m
    do {
      decoded = try Bech32m(text)
    } catch {
      let reason =
        switch error {
        case .character(let position): "character \(position) cannot occur in an address"
        case .mixedCase: "it mixes upper and lower case"
        case _ where text.count != addressLength: "it has \(text.count) characters instead of \(addressLength)"
        case .layout, .checksum: "a character is mistyped"
        }
      throw AccountTextError(description: "fails the address checksum: \(reason)")
    }
    guard decoded.prefix == addressPrefix, let bytes = decoded.bytes, let id = AccountID(bytes) else {
      throw AccountTextError(description: "is not the address of a Novation account")
    }
    return id
  }
}
