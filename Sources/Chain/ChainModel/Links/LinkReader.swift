// Read access to the records of links, for code that must not depend on their rules.

public import Primitives

public protocol LinkReader {
  /// In the order of opening.
  var linkIDs: [LinkID] { get }
  /// Parcel accounts in use, ascending.
  var parcels: [(account: AccountID, parcel: Parcel)] { get }
  /// What links have in `AccountID.escrow`.
  var escrowed: Int128 { get }
  func link(_ id: LinkID) -> Link?
  /// LINK-13: whether its packets have waited too long for an answer.
  func isStalled(_ id: LinkID, at now: Timestamp) -> Bool
  /// Nil once the packet is settled.
  func packet(_ number: UInt64, of id: LinkID) -> PacketRecord?
  /// The oldest unsettled packets.
  func packets(of id: LinkID, limit: Int) -> [(number: UInt64, record: PacketRecord)]
}
