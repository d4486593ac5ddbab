// What only a client and its member know about a seat (ZK-3).

public import Sodium
public import Wire

/// A position with the blindings of its commitments. The wire form holds both and must be stored privately.
public struct SeatOpenings: Sendable {
  public let position: SeatPosition
  /// In the order of `SeatPosition.values`.
  let blindings: SecretScalars

  init(_ position: SeatPosition, blindings: SecretScalars) {
    precondition(position.has(series: blindings.count / 2), "a position has two sides of each series")
    self.position = position
    self.blindings = blindings
  }

  /// Blinds a position afresh. Use a new random seed for each state. The blindings also depend on the position, so a
  /// repeated seed shows at most that two states are equal, never how they differ.
  public init(_ position: SeatPosition, seed: SecretBytes) {
    let blindings: SecretScalars = SecretScalars(
      count: position.values.count, seed: seed, domain: "novation/book/blindings/v1", context: position.wireBytes)
    self.init(position, blindings: blindings)
  }

  /// Opens `SeatCommitments.identity`.
  public static func identity(series: Int) -> Self {
    Self(.flat(series: series), blindings: SecretScalars(zeros: 1 + 2 * series))
  }

  /// Costs two secret products for each value.
  public func commitments() -> SeatCommitments {
    SeatCommitments(all: Pedersen.commit(values: SecretScalars(position.values), blindings: blindings))
  }
}

extension SeatOpenings: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(position)
    blindings.bytes.withBytes { writer.write(raw: $0) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let position: SeatPosition = try SeatPosition(from: &reader)
    let bytes: SecretBytes = SecretBytes(copying: try reader.read(raw: 32 * position.values.count))
    guard let blindings = SecretScalars(canonical: bytes) else { throw reader.invalid("blinding") }
    self.init(position, blindings: blindings)
  }
}

extension SeatOpenings: CustomStringConvertible, CustomReflectable {
  public var description: String { "openings of \(position.long.count) series" }
  public var customMirror: Mirror { Mirror(self, children: []) }
}
