// Links, their unsettled packets and their parcels, as documents.

public import ChainModel
import ClearingModel
public import Primitives

/// What the list of links says of one.
public struct LinkSummary: Codable, Sendable {
  public struct Peer: Codable, Sendable {
    public var chainId: String
    /// The present one, as far as it has been proven here.
    public var groupKey: String
    public var account: String
    /// Of the peer's block whose validators are pinned; null before the first proof.
    @Nullable public var pinnedHeight: UInt64?
    @Nullable public var pinnedAt: String?
    /// Nothing can be sent while it is false.
    public var pinFresh: Bool
  }

  public struct Allowance: Codable, Sendable {
    public var perDay: String
    public var available: String

    init(_ allowance: RefillingAllowance, at time: Timestamp) {
      (perDay, available) = (money(allowance.perDay), money(allowance.available(at: time)))
    }
  }

  public struct Raise: Codable, Sendable {
    public var outbound: String
    public var inbound: String
    public var dueAt: String
  }

  public var id: String
  /// opening | open | resumed | conflicted
  public var state: String
  /// Its packets have waited two minutes for any answer. From protocol version 3, nothing can be sent meanwhile.
  public var stalled: Bool
  /// The link account on this network.
  public var account: String
  public var peer: Peer
  public var outbound: Allowance
  public var inbound: Allowance
  @Nullable public var raise: Raise?
  /// The sponsor's fee, in millionths of a packet's charge.
  public var feePpm: UInt32
  /// What the next packet pays to the insurance fund.
  public var packetFee: String
  /// Packets from this network: all, the settled ones, and of those the refused ones.
  public var sent: UInt64
  public var settled: UInt64
  public var returned: UInt64
  /// Packets from the peer: all that were answered, and the refused ones.
  public var received: UInt64
  public var refused: UInt64
  public var escrow: String

  public init(_ link: Link, in registry: some LinkReader, at time: Timestamp) {
    let allowances: LinkAllowances = link.allowances(at: time)
    let isPinned: Bool = !link.pin.committee.isEmpty
    let id: LinkID = link.id
    self.id = id.hex
    stalled = registry.isStalled(id, at: time)
    state = "\(link.state)"
    account = link.local.account.hex
    peer = Peer(
      chainId: link.peer.chain.hex, groupKey: link.pin.groupKey.hex, account: link.peer.account.hex,
      pinnedHeight: isPinned ? link.pin.height : nil, pinnedAt: isPinned ? ISO8601.format(link.pin.time) : nil,
      pinFresh: link.pin.isFresh(at: time))
    (outbound, inbound) = (Allowance(allowances.outbound, at: time), Allowance(allowances.inbound, at: time))
    (feePpm, packetFee) = (link.feeRate, money(link.packetFee))
    (sent, settled, returned) = (link.sent, link.settled, link.returned)
    (received, refused, escrow) = (link.received, link.refused, money(link.escrow))
    raise = allowances.raise.map {
      Raise(outbound: money($0.outbound), inbound: money($0.inbound), dueAt: ISO8601.format($0.dueAt))
    }
  }
}

public struct LinksDocument: Codable, Sendable {
  /// In order of opening.
  public var links: [LinkSummary]
  /// What the next link costs.
  public var openingFee: String
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String

  public init(_ registry: some LinkReader, openingFee: Amount, time: Timestamp, at point: ReadPoint) {
    links = registry.linkIDs.compactMap(registry.link).map { LinkSummary($0, in: registry, at: time) }
    self.openingFee = money(openingFee)
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
  }
}

/// An unsettled packet from this network.
public struct PacketDocument: Codable, Sendable {
  public struct Position: Codable, Sendable {
    public var instrument: String
    public var quantity: String
  }

  public var number: UInt64
  public var sender: String
  public var recipient: String
  public var deadline: String
  /// With positions, the cash less the entry values of their futures.
  public var amount: String
  public var positions: [Position]
  /// What it took from the allowance.
  public var charge: String
  public var escrow: String
  @Nullable public var parcel: String?
  public var conceded: Bool

  init(_ number: UInt64, _ record: PacketRecord) {
    self.number = number
    (sender, recipient) = (record.packet.sender.hex, record.packet.recipient.hex)
    deadline = ISO8601.format(record.packet.deadline)
    switch record.packet.contents {
    case .cash(let cash): (amount, positions) = (money(cash), [])
    case .positions(let portfolio, let underlyings):
      amount = money(portfolio.netCash)
      positions = portfolio.positions.map {
        Position(
          instrument: InstrumentName.format($0.instrument, underlyings: underlyings), quantity: lots($0.quantity))
      }
    }
    (charge, escrow, conceded) = (money(record.charge), money(record.escrow), record.isConceded)
    parcel = record.parcel?.hex
  }
}

public struct LinkDocument: Codable, Sendable {
  /// A settled packet's parcel that waits to be collected.
  public struct Parcel: Codable, Sendable {
    public var account: String
    public var packet: UInt64
    public var owner: String
  }

  /// Of packets, and of parcels.
  public static let listedMax: Int = 256

  public var link: LinkSummary
  /// The oldest ones.
  public var packets: [PacketDocument]
  public var parcels: [Parcel]
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String

  /// With an `account`, only the packets that it sent and the parcels that it owns.
  public init(_ link: Link, in registry: some LinkReader, account: AccountID?, time: Timestamp, at point: ReadPoint) {
    let id: LinkID = link.id
    self.link = LinkSummary(link, in: registry, at: time)
    packets = registry.packets(of: id, limit: account == nil ? Self.listedMax : .max)
      .filter { account == nil || $0.record.packet.sender == account }
      .prefix(Self.listedMax).map { PacketDocument($0.number, $0.record) }
    parcels = registry.parcels.filter {
      $0.parcel.link == id && $0.parcel.owner != nil && (account == nil || $0.parcel.owner == account)
    }
    .prefix(Self.listedMax)
    .map { Parcel(account: $0.account.hex, packet: $0.parcel.number, owner: $0.parcel.owner?.hex ?? "") }
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
  }
}
