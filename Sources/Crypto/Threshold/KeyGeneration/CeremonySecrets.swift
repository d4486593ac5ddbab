// The seeds and shares of committee keys, which a validator keeps in the same file as those of the group key.

public import Sodium

/// A reference, so that nothing copies a secret. Used from one thread at a time.
public final class CeremonySecrets {
  public enum Kind: UInt8, Sendable {
    case seed = 1
    case share = 2
  }

  /// Names one secret of 32 bytes.
  public struct Label: Hashable, Sendable {
    public let purpose: UInt8
    public let kind: Kind
    /// The ceremony's number among those of its purpose.
    public let ceremony: UInt64

    public init(purpose: UInt8, kind: Kind, ceremony: UInt64) {
      self.purpose = purpose
      self.kind = kind
      self.ceremony = ceremony
    }
  }

  /// A purpose needs at most five. The rest is room for a file that is ahead of its ledger.
  private static let countMax: Int = 64
  private static let labelBytes: Int = 10
  private static let secretBytes: Int = 32
  private var entries: [(label: Label, secret: SecretBytes)] = []

  /// Oldest first.
  public var labels: [Label] { entries.map(\.label) }

  public subscript(label: Label) -> SecretBytes? { entries.first { $0.label == label }?.secret }

  /// Replaces a secret with the same label. When full, it wipes the oldest.
  public func keep(_ secret: SecretBytes, as label: Label) {
    precondition(secret.count == Self.secretBytes)
    entries.removeAll { $0.label == label }
    if entries.count >= Self.countMax { entries.removeFirst() }
    entries.append((label, secret))
  }

  /// Returns whether anything was wiped. The caller then erases it from disk.
  public func wipe(where isObsolete: (Label) -> Bool) -> Bool {
    let count: Int = entries.count
    entries.removeAll { isObsolete($0.label) }
    return entries.count < count
  }

  // MARK: On disk

  /// Each entry is its purpose, its kind, its ceremony in 8 little-endian bytes, and its secret.
  var encodedSize: Int { entries.count * (Self.labelBytes + Self.secretBytes) }

  func encode(with put: (UnsafeRawBufferPointer) -> Void) {
    for (label, secret) in entries {
      [label.purpose, label.kind.rawValue].withUnsafeBytes { put($0) }
      withUnsafeBytes(of: label.ceremony.littleEndian) { put($0) }
      secret.withBytes { put($0) }
    }
  }

  /// Takes one or more entries that fill `bytes`; false if they are anything else.
  func decode(_ bytes: UnsafeRawBufferPointer) -> Bool {
    let size: Int = Self.labelBytes + Self.secretBytes
    guard bytes.count.isMultiple(of: size), (1...Self.countMax).contains(bytes.count / size) else { return false }
    for start in stride(from: 0, to: bytes.count, by: size) {
      guard let kind = Kind(rawValue: bytes[start + 1]) else { return false }
      let ceremony: UInt64 = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: start + 2, as: UInt64.self))
      let secret: UnsafeRawBufferPointer = UnsafeRawBufferPointer(
        rebasing: bytes[start + Self.labelBytes..<start + size])
      entries.append((Label(purpose: bytes[start], kind: kind, ceremony: ceremony), SecretBytes(copying: secret)))
    }
    return true
  }
}
