// Where links keep their records, for peers, relayers and clients that read them by name.

public import Ledger
public import Primitives
import Wire

public enum LinkTable {
  public static let links: TableID = TableID(84)
  public static let directory: TableID = TableID(85)
  public static let packets: TableID = TableID(86)
  public static let answers: TableID = TableID(87)
  public static let acceptances: TableID = TableID(88)
  public static let parcels: TableID = TableID(89)
  public static let spareParcels: TableID = TableID(90)
  public static let waits: TableID = TableID(91)
}

extension RecordName {
  /// A `Link`.
  public static func link(_ id: LinkID) -> RecordName { RecordName(LinkTable.links, LinkIDKey(id)) }

  /// A `LinkEntry`. Links are numbered from 0 without gaps, in the order of opening.
  public static func linkEntry(_ index: Int) -> RecordName { RecordName(LinkTable.directory, PlaceKey(index)) }

  /// A `PacketRecord` on the source. A link's packets are numbered from 0.
  public static func packet(_ number: UInt64, of link: LinkID) -> RecordName {
    RecordName(LinkTable.packets, PacketKey(link, number))
  }

  /// The place of a `PacketAnswer` on the destination. Compare the answer's number, because places are reused.
  public static func answer(_ number: UInt64, of link: LinkID) -> RecordName {
    RecordName(LinkTable.answers, PacketKey(link, answering: number))
  }

  /// A `Parcel`.
  public static func parcel(_ account: AccountID) -> RecordName { RecordName(LinkTable.parcels, AccountKey(account)) }
}

struct LinkIDKey: TableKey {
  var id: LinkID

  init(_ id: LinkID) { self.id = id }
  func encode(to writer: inout WireWriter) { writer.write(id) }
  init(from reader: inout WireReader) throws(WireError) { id = try reader.readBytes32() }
}

/// A place in a table that is used as an array.
struct PlaceKey: TableKey {
  var place: UInt32

  init(_ place: Int) { self.place = UInt32(truncatingIfNeeded: place) }
  func encode(to writer: inout WireWriter) { writer.write(place) }
  init(from reader: inout WireReader) throws(WireError) { place = try reader.read() }
}

struct PacketKey: TableKey {
  var link: LinkID
  var number: UInt64

  init(_ link: LinkID, _ number: UInt64) {
    self.link = link
    self.number = number
  }

  /// LINK-4: an answer takes the place of the one that is a window older.
  init(_ link: LinkID, answering number: UInt64) { self.init(link, number % LinkLimits.window) }

  func encode(to writer: inout WireWriter) {
    writer.write(link)
    writer.write(number)
  }

  init(from reader: inout WireReader) throws(WireError) {
    link = try reader.readBytes32()
    number = try reader.readOrdinal()
  }
}
