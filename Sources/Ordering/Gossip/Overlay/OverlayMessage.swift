// What two nodes of the overlay say about the overlay. Certificates, heights and blocks have messages of their own.

public import Wire

public enum OverlayMessage: Hashable, Sendable, WireCodable {
  /// The first word of whoever dialled: it wants to be a neighbour and listens on this port, 0 for none. `isUrgent`: it has
  /// no other neighbour.
  case neighbor(port: UInt16, isUrgent: Bool)
  /// The answers, with others to dial. Whoever is refused hangs up.
  case accepted([Contact])
  case refused([Contact])
  /// Some contacts for some of the receiver's.
  case shuffle([Contact])
  case shuffled([Contact])

  /// Contacts of one message.
  public static let contactsMax = 8

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .neighbor(let port, let isUrgent):
      writer.write(UInt8(0))
      writer.write(port)
      writer.write(isUrgent)
    case .accepted(let contacts): Self.write(1, contacts, to: &writer)
    case .refused(let contacts): Self.write(2, contacts, to: &writer)
    case .shuffle(let contacts): Self.write(3, contacts, to: &writer)
    case .shuffled(let contacts): Self.write(4, contacts, to: &writer)
    }
  }

  private static func write(_ kind: UInt8, _ contacts: [Contact], to writer: inout WireWriter) {
    writer.write(kind)
    writer.write(contacts)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .neighbor(port: try reader.read(), isUrgent: try reader.readBool())
    case 1: self = .accepted(try reader.readArray(limit: Self.contactsMax))
    case 2: self = .refused(try reader.readArray(limit: Self.contactsMax))
    case 3: self = .shuffle(try reader.readArray(limit: Self.contactsMax))
    case 4: self = .shuffled(try reader.readArray(limit: Self.contactsMax))
    default: throw reader.invalid("overlay message kind")
    }
  }
}
