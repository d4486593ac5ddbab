// How a probe is told apart from a transaction (DSR-1 of docs/spec/operations/reliability.md).

public import Primitives
import Wire

/// A lane entry that is disseminated and ordered like an order, and that the engine never sees. It has no signature of its
/// own: only the lane's owner can put one there.
public enum ProbeMarker {
  /// No transaction begins with it.
  private static let tag: UInt8 = 0xf1
  /// The tag and a number that makes the entry unique (D8).
  public static let size: Int = 9

  public static func encode(number: UInt64) -> [UInt8] {
    var writer: WireWriter = WireWriter(capacity: size)
    writer.write(tag)
    writer.write(number)
    return writer.finish()
  }

  /// Whether this entry is a probe in a lane that runs under `rules`. Similar bytes are a malformed transaction.
  public static func isOne(_ bytes: [UInt8], under rules: ProtocolRules) -> Bool {
    bytes.count == size && bytes[0] == tag && rules.skipsProbes
  }
}
