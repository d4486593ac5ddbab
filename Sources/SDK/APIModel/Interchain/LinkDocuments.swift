// Links, their unsettled packets and their parcels, as documents.

public import ChainModel
import ClearingModel
public import Primitives

/// What the list of links says about one link.
public struct LinkSummary: Codable, Sendable {
  public struct Peer: Codable, Sendable {
    public var chainId: HashText
    /// The present key, as far as it has been proven here.
    public var groupKey: HashText
    public var account: HashText
    /// Of the peer's block whose validators are pinned; null before the first proof.
    @Nullable public var pinnedHeight: UInt64?
    @Nullable public var pinnedAt: TimeText?
    /// Nothing can be sent while it is false.
    public var pinFresh: Bool
  }

  /// It refills evenly over a day.
  public struct Allowance: Codable, Sendable {
    public var perDay: DecimalText
    public var available: DecimalText

    init(_ allowance: RefillingAllowance, at time: Timestamp) {
      (perDay, available) = (money(allowance.perDay), money(allowance.available(at: time)))
    }
  }

  public struct Raise: Codable, Sendable {
    public var outbound: DecimalText
    public var inbound: DecimalText
    public var dueAt: TimeText
  }

  public var id: HashText
  /// The last two are stopped: this network resumed under a new genesis, or the peer certified conflicting blocks.
  /// - Values: opening, open, resumed, conflicted
  public var state: String
  /// Its packets have waited two minutes for any answer. From protocol version 3, nothing can be sent meanwhile.
  public var stalled: Bool
  /// The link account on this network.
  public var account: HashText
  public var peer: Peer
  public var outbound: Allowance
  public var inbound: Allowance
  /// The daily allowances from dueAt on.
  @Nullable public var raise: Raise?
  /// The sponsor's fee, in millionths of a packet's charge.
  public var feePpm: UInt32
  /// What the next packet pays to the insurance fund.
  public var packetFee: DecimalText
  /// Packets from this network.
  public var sent: UInt64
  public var settled: UInt64
  /// Settled packets that the peer had refused.
  public var returned: UInt64
  /// Packets from the peer that this network has answered.
  public var received: UInt64
  /// Received packets that this network refused.
  public var refused: UInt64
  public var escrow: DecimalText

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
  public var openingFee: DecimalText
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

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
    public var quantity: DecimalText
  }

  public var number: UInt64
  public var sender: HashText
  public var recipient: HashText
  public var deadline: TimeText
  /// With positions, the cash less the entry values of their futures.
  public var amount: DecimalText
  public var positions: [Position]
  /// What it took from the allowance.
  public var charge: DecimalText
  public var escrow: DecimalText
  /// The account that holds its positions.
  @Nullable public var parcel: HashText?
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
    public var account: HashText
    public var packet: UInt64
    public var owner: HashText
  }

  /// Where a page begins in each of the two lists.
  public struct Cursor: Sendable, CustomStringConvertible {
    fileprivate var firstPacket: UInt64 = 0
    /// The last parcel of the pages before.
    fileprivate var afterParcel: AccountID?

    /// The start of both lists.
    public init() {}

    public init?(_ text: Substring) {
      let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
      guard let packet = UInt64(parts[0]) else { return nil }
      firstPacket = packet
      guard parts.count == 2 else { return }
      guard let parcel = AccountID(hex: String(parts[1])) else { return nil }
      afterParcel = parcel
    }

    public var description: String { String(firstPacket) + (afterParcel.map { "." + $0.hex } ?? "") }
  }

  /// Of packets, and of parcels.
  public static let listedMax: Int = 256

  public var link: LinkSummary
  /// At most 256 unsettled packets, oldest first.
  public var packets: [PacketDocument]
  /// At most 256 parcels that wait to be collected.
  public var parcels: [Parcel]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  /// The cursor of the next page of both lists; null on the last.
  @Nullable public var next: String?

  /// With an `account`, only the packets that it sent and the parcels that it owns.
  public init(
    _ link: Link, in registry: some LinkReader, account: AccountID?, from cursor: Cursor = Cursor(), time: Timestamp,
    at point: ReadPoint
  ) {
    let id: LinkID = link.id
    self.link = LinkSummary(link, in: registry, at: time)
    let isFirstOfAll = account == nil && cursor.firstPacket <= link.settled
    let packetsLeft = registry.packets(of: id, limit: isFirstOfAll ? Self.listedMax + 1 : .max)
      .filter { $0.number >= cursor.firstPacket && (account == nil || $0.record.packet.sender == account) }
    let parcelsLeft = registry.parcels.filter { entry in
      guard entry.parcel.link == id, let owner = entry.parcel.owner else { return false }
      return owner == account ?? owner && cursor.afterParcel.map { entry.account > $0 } != false
    }
    let listedPackets = packetsLeft.prefix(Self.listedMax)
    let listedParcels = parcelsLeft.prefix(Self.listedMax)
    packets = listedPackets.map { PacketDocument($0.number, $0.record) }
    parcels = listedParcels.map {
      Parcel(account: $0.account.hex, packet: $0.parcel.number, owner: $0.parcel.owner?.hex ?? "")
    }
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
    guard max(packetsLeft.count, parcelsLeft.count) > Self.listedMax else { return }
    var rest = cursor
    if let last = listedPackets.last { rest.firstPacket = last.number + 1 }
    if let last = listedParcels.last { rest.afterParcel = last.account }
    next = rest.description
  }
}
