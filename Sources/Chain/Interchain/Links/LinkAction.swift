// What users, sponsors and relayers ask of links. Each is the body of an `PortRequest`.

public import Clearing
public import Primitives
public import Threshold
public import Wire

public enum LinkAction: Hashable, Sendable, WireCodable {
  /// LINK-1. The sending account pays the opening fee; `account` is a sub-account of the same owner.
  /// - Fields: link account, the peer's end, terms
  case open(account: AccountID, peer: LinkEnd, terms: LinkTerms)
  /// LINK-9, by the sponsor. A raise must name a group key of the peer (LINK-11, LINK-14).
  /// - Fields: link, terms, the peer's group key
  case limit(LinkID, terms: LinkTerms, peerKey: PublicKey)
  /// LINK-5 and LINK-6.
  /// - Fields: link, the peer's chain id and group key, recipient, amount (i64), positions, lifetime in nanoseconds
  ///   (i64), fee limit (i64)
  case send(LinkTransfer)
  /// LINK-7, by the recipient. Without positions it withdraws the acceptance for that link and sender.
  /// - Fields: link, sender, positions (none to withdraw), least net cash (i64), last valid time (i64)
  case accept(LinkAcceptance)
  /// LINK-2, by anybody: the peer's link record, the records that refresh the pin, packets and answers.
  /// - Fields: link, certified records
  case relay(LinkID, CertifiedRecords)
  /// LINK-11, by anybody.
  /// - Fields: link, succession
  case rekey(LinkID, KeySuccession)
  /// LINK-10, by anybody.
  /// - Fields: link, two certificates
  case conflict(LinkID, GroupCertificate, GroupCertificate)
  /// LINK-10: the sender leaves a packet's escrow and parcel to the sponsor, or the sponsor to the sender.
  /// - Fields: link, number (u64)
  case concede(LinkID, number: UInt64)
  /// LINK-7: empties a parcel into the sending account, which may be any account of the parcel's owner.
  /// - Fields: the parcel's account
  case collect(parcel: AccountID)
  /// LINK-12, by anybody: `rekey` for a succession of a committee that the link has missed.
  /// - Fields: link, succession, committee proof
  case catchUp(LinkID, KeySuccession, CommitteeProof)
  /// LINK-14, by anybody.
  /// - Fields: link, certified succession
  case follow(LinkID, CertifiedSuccession)
  /// LINK-15: `open` under a group key that this network has or has had, so that a succession cannot part the two ends.
  /// - Fields: this network's group key, then as `open`
  case openAs(groupKey: PublicKey, account: AccountID, peer: LinkEnd, terms: LinkTerms)

  private enum Tag: UInt8, WireByte {
    case open, limit, send, accept, relay, rekey, conflict, concede, collect, catchUp, follow, openAs
  }

  public var request: PortRequest { PortRequest(.link, body: wireBytes) }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .open(let account, let peer, let terms):
      writer.write(Tag.open)
      writer.write(account)
      writer.write(peer)
      writer.write(terms)
    case .limit(let link, let terms, let peerKey):
      writer.write(Tag.limit)
      writer.write(link)
      writer.write(terms)
      writer.write(peerKey)
    case .send(let transfer):
      writer.write(Tag.send)
      writer.write(transfer)
    case .accept(let acceptance):
      writer.write(Tag.accept)
      writer.write(acceptance)
    case .relay(let link, let records):
      writer.write(Tag.relay)
      writer.write(link)
      writer.write(records)
    case .rekey(let link, let succession):
      writer.write(Tag.rekey)
      writer.write(link)
      writer.write(succession)
    case .conflict(let link, let first, let second):
      writer.write(Tag.conflict)
      writer.write(link)
      writer.write(first)
      writer.write(second)
    case .concede(let link, let number):
      writer.write(Tag.concede)
      writer.write(link)
      writer.write(number)
    case .collect(let parcel):
      writer.write(Tag.collect)
      writer.write(parcel)
    case .catchUp(let link, let succession, let proof):
      writer.write(Tag.catchUp)
      writer.write(link)
      writer.write(succession)
      writer.write(proof)
    case .follow(let link, let succession):
      writer.write(Tag.follow)
      writer.write(link)
      writer.write(succession)
    case .openAs(let groupKey, let account, let peer, let terms):
      writer.write(Tag.openAs)
      writer.write(groupKey)
      writer.write(account)
      writer.write(peer)
      writer.write(terms)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try Tag(from: &reader) {
    case .open:
      self = .open(
        account: try reader.readBytes32(), peer: try LinkEnd(from: &reader), terms: try LinkTerms(from: &reader))
    case .limit:
      self = .limit(try reader.readBytes32(), terms: try LinkTerms(from: &reader), peerKey: try reader.readBytes32())
    case .send: self = .send(try LinkTransfer(from: &reader))
    case .accept: self = .accept(try LinkAcceptance(from: &reader))
    case .relay: self = .relay(try reader.readBytes32(), try CertifiedRecords(from: &reader))
    case .rekey: self = .rekey(try reader.readBytes32(), try KeySuccession(from: &reader))
    case .conflict:
      self = .conflict(
        try reader.readBytes32(), try GroupCertificate(from: &reader), try GroupCertificate(from: &reader))
    case .concede: self = .concede(try reader.readBytes32(), number: try reader.readOrdinal())
    case .collect: self = .collect(parcel: try reader.readBytes32())
    case .catchUp:
      self = .catchUp(try reader.readBytes32(), try KeySuccession(from: &reader), try CommitteeProof(from: &reader))
    case .follow: self = .follow(try reader.readBytes32(), try CertifiedSuccession(from: &reader))
    case .openAs:
      self = .openAs(
        groupKey: try reader.readBytes32(), account: try reader.readBytes32(), peer: try LinkEnd(from: &reader),
        terms: try LinkTerms(from: &reader))
    }
  }
}

/// What a sender signs.
public struct LinkTransfer: Hashable, Sendable, WireCodable {
  public var link: LinkID
  /// The network that the sender trusts, and its group key (`Link.isPeer`).
  public var peerChain: Digest
  public var peerKey: PublicKey
  public var recipient: AccountID
  /// With positions, the cash that goes into the parcel besides them.
  public var amount: Amount
  /// Signed lots, ascending by instrument; none for a cash packet.
  public var positions: [MovedPosition]
  /// Nanoseconds from the sending block's time to the deadline.
  public var lifetime: Int64
  /// The most that the packet fee and the sponsor's fee may be together. Both are paid on top of `amount`.
  public var feeMax: Amount

  public init(
    link: LinkID, peerChain: Digest, peerKey: PublicKey, recipient: AccountID, amount: Amount,
    positions: [MovedPosition] = [], lifetime: Int64 = Duration64.minute, feeMax: Amount
  ) {
    self.link = link
    self.peerChain = peerChain
    self.peerKey = peerKey
    self.recipient = recipient
    self.amount = amount
    self.positions = positions
    self.lifetime = lifetime
    self.feeMax = feeMax
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(link)
    writer.write(peerChain)
    writer.write(peerKey)
    writer.write(recipient)
    writer.write(amount)
    writer.write(positions)
    writer.write(lifetime)
    writer.write(feeMax)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    link = try reader.readBytes32()
    peerChain = try reader.readBytes32()
    peerKey = try reader.readBytes32()
    recipient = try reader.readBytes32()
    amount = try reader.read()
    positions = try reader.readArray(limit: Limits.maxMovedPositions)
    lifetime = try reader.read()
    feeMax = try reader.read()
  }
}
