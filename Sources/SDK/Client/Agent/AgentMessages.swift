// The two requests of the SSH agent protocol that signing needs, and their replies. It does no I/O.

public import Primitives

/// The fields of an SSH message: big-endian numbers, and strings that follow their length.
struct SSHFields {
  private var rest: ArraySlice<UInt8>

  init(_ bytes: some Sequence<UInt8>) { rest = ArraySlice(bytes) }

  var isAtEnd: Bool { rest.isEmpty }

  mutating func number() -> Int? { take(4)?.reduce(0) { $0 << 8 | Int($1) } }

  mutating func string() -> [UInt8]? {
    guard let count = number() else { return nil }
    return take(count)
  }

  private mutating func take(_ count: Int) -> [UInt8]? {
    guard count <= rest.count else { return nil }
    defer { rest = rest.dropFirst(count) }
    return Array(rest.prefix(count))
  }

  static func string(_ bytes: [UInt8]) -> [UInt8] {
    [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: bytes.count >> $0) } + bytes
  }

  /// The content of an Ed25519 key or signature; nil for another algorithm.
  static func ed25519(_ blob: [UInt8]) -> [UInt8]? {
    var fields = SSHFields(blob)
    guard fields.string() == Array(SSHKey.ed25519.utf8), let content = fields.string(), fields.isAtEnd else {
      return nil
    }
    return content
  }
}

enum AgentRequest {
  static let keys: [UInt8] = [11]

  static func signature(of message: [UInt8], by key: SSHKey) -> [UInt8] {
    let noFlags: [UInt8] = [0, 0, 0, 0]
    return Array([[13], SSHFields.string(key.blob), SSHFields.string(message), noFlags].joined())
  }
}

public enum AgentReply: Equatable, Sendable {
  /// The protocol gives no reason.
  case refusal
  case keys([SSHKey])
  /// Not verified yet.
  case signature(Signature)

  /// From a message without its length. Nil if it is malformed or of another kind.
  public init?(_ message: [UInt8]) {
    var fields = SSHFields(message.dropFirst())
    switch message.first {
    case 5: self = .refusal
    case 12:
      guard let count = fields.number() else { return nil }
      var keys: [SSHKey] = []
      for _ in 0..<count {
        guard let blob = fields.string(), let comment = fields.string() else { return nil }
        keys.append(SSHKey(blob: blob, comment: String(decoding: comment, as: UTF8.self)))
      }
      self = .keys(keys)
    case 14:
      guard let bytes = fields.string().flatMap(SSHFields.ed25519), let signature = Signature(bytes) else { return nil }
      self = .signature(signature)
    default: return nil
    }
    guard fields.isAtEnd else { return nil }
  }
}
