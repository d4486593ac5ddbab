// How a share bundle travels in a lane (SEAL-7 of docs/spec/protocol/sealing.md).

public import Primitives
public import Threshold
public import Wire

/// A validator's shares for one batch. It has no signature and names no sender: it counts only for the owner of its lane.
public struct BundleEntry: Hashable, Sendable, WireCodable {
  /// No transaction begins with it.
  private static let tag: UInt8 = 0xf2

  /// The block that closed the batch.
  public var closedHeight: Height
  public var bundle: ShareBundle

  public init(closedHeight: Height, bundle: ShareBundle) {
    self.closedHeight = closedHeight
    self.bundle = bundle
  }

  /// Whether the engine never sees this entry of a lane that runs under `rules`. It need not decode.
  public static func isOne(_ bytes: [UInt8], under rules: ProtocolRules) -> Bool {
    bytes.first == tag && rules.allowsSealedOrders
  }

  /// Whether the entry claims to be a bundle for the batch that closed at `height`. Reads only its first nine bytes.
  public static func isOne(_ bytes: [UInt8], forBatchClosedAt height: Height) -> Bool {
    guard bytes.count > 8, bytes[0] == tag else { return false }
    return bytes[1...8].reversed().reduce(Height(0)) { $0 << 8 | Height($1) } == height
  }

  /// The lane entry, with its tag.
  public func encode(to writer: inout WireWriter) {
    writer.write(Self.tag)
    writer.write(closedHeight)
    writer.write(bundle)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(UInt8.self) == Self.tag else { throw reader.invalid("share bundle") }
    closedHeight = try reader.readOrdinal()
    bundle = try ShareBundle(from: &reader)
  }
}
