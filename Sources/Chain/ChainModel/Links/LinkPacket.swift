// LINK-3 and LINK-4: what two networks say to each other. The peer decodes these records, so their bytes are protocol.

public import ClearingModel
public import Ledger
public import Primitives
import Sodium
public import Wire

/// Never changes once it is sent.
public struct LinkPacket: Hashable, Sendable, WireCodable {
  public enum Contents: Hashable, Sendable {
    case cash(Amount)
    /// The instruments are the source's, and `underlyings` is the source's list.
    case positions(NetPortfolio, underlyings: [UnderlyingTerms])
  }

  public var sender: AccountID
  public var recipient: AccountID
  /// The last block time of the destination at which it may be accepted.
  public var deadline: Timestamp
  public var contents: Contents

  public init(sender: AccountID, recipient: AccountID, deadline: Timestamp, contents: Contents) {
    self.sender = sender
    self.recipient = recipient
    self.deadline = deadline
    self.contents = contents
  }

  /// What an answer names.
  public var hash: Digest { Self.hash(of: wireBytes) }

  package static func hash(of bytes: [UInt8]) -> Digest { Blake2b.hash(domain: "novation/link-packet/v1", bytes) }

  public func encode(to writer: inout WireWriter) {
    writer.write(sender)
    writer.write(recipient)
    writer.write(deadline)
    switch contents {
    case .cash(let amount):
      writer.write(UInt8(0))
      writer.write(amount)
    case .positions(let portfolio, let underlyings):
      writer.write(UInt8(1))
      writer.write(portfolio)
      writer.write(underlyings)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    sender = try reader.readBytes32()
    recipient = try reader.readBytes32()
    deadline = try reader.read()
    switch try reader.read(UInt8.self) {
    case 0: contents = .cash(try reader.read())
    case 1:
      contents = .positions(
        try NetPortfolio(from: &reader), underlyings: try reader.readArray(limit: Limits.maxUnderlyings))
    default: throw reader.invalid("contents of a packet")
    }
  }
}

/// An unsettled packet, and what the source holds for it. The peer reads only the packet, which comes first.
public struct PacketRecord: TableRecord, Hashable {
  public var packet: LinkPacket
  /// LINK-9: what it took from the outbound allowance.
  public var charge: Amount
  /// The cash and the sponsor's fee; zero after a concession.
  public var escrow: Amount
  /// Nil for cash, and after a concession.
  public var parcel: AccountID?

  public init(packet: LinkPacket, charge: Amount = 0, escrow: Amount = 0, parcel: AccountID? = nil) {
    self.packet = packet
    self.charge = charge
    self.escrow = escrow
    self.parcel = parcel
  }

  public var isConceded: Bool { escrow == 0 && parcel == nil }

  public func encode(to writer: inout WireWriter) {
    writer.write(packet)
    writer.write(charge)
    writer.write(escrow)
    writer.write(parcel)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    packet = try LinkPacket(from: &reader)
    charge = try reader.read()
    escrow = try reader.read()
    parcel = try reader.readOptional()
  }
}

/// The destination's final decision on a packet.
public struct PacketAnswer: TableRecord, Hashable {
  public var number: UInt64
  /// The packet's hash; zero if it could not be decoded.
  public var packet: Digest
  /// Kept as a byte, because the peer may run a version with more rejection codes.
  private var refusal: UInt8?

  public init(number: UInt64, packet: Digest, refusal: RejectionCode?) {
    self.number = number
    self.packet = packet
    self.refusal = refusal?.rawValue
  }

  /// Nil if the packet was accepted. A code that this version does not know reads as `notAccepted`.
  public var reason: RejectionCode? { refusal.map { RejectionCode(rawValue: $0) ?? .notAccepted } }

  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(packet)
    writer.write(refusal != nil)
    if let refusal { writer.write(refusal) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    number = try reader.readOrdinal()
    packet = try reader.readBytes32()
    refusal = try reader.readBool() ? try reader.read(UInt8.self) : nil
  }
}

/// A parcel account in use.
public struct Parcel: TableRecord, Hashable {
  public let link: LinkID
  /// Of the packet.
  public let number: UInt64
  /// The sender's account or the link account, once the packet is settled or conceded.
  public package(set) var owner: AccountID?

  package init(link: LinkID, number: UInt64) {
    self.link = link
    self.number = number
  }

  /// The equity that a new parcel needs: 125 % of its initial margin, rounded up.
  public static func equityMin(initialMargin: Amount) -> Amount {
    Amount(clamping: (Int128(initialMargin) * 5 + 3) / 4)
  }

  /// LINK-9: what positions take from an allowance. Never zero, so that an allowance of zero admits nothing.
  public static func charge(equity: Amount, initialMargin: Amount) -> Amount {
    max(1, max(0, equity).saturatingAdding(initialMargin))
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(link)
    writer.write(number)
    writer.write(owner)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    link = try reader.readBytes32()
    number = try reader.readOrdinal()
    owner = try reader.readOptional()
  }
}
