// One network's record of a link: its two ends, its counters and the sponsor's limits.

public import Ledger
public import Primitives
import Sodium
public import Wire

/// The same on both networks.
public typealias LinkID = Digest

/// One side of a link, as it was at the opening.
public struct LinkEnd: Hashable, Sendable, WireCodable {
  public var chain: Digest
  public var groupKey: PublicKey
  /// The link account: a sub-account of the sponsor.
  public var account: AccountID

  public init(chain: Digest, groupKey: PublicKey, account: AccountID) {
    self.chain = chain
    self.groupKey = groupKey
    self.account = account
  }

  /// LINK-1: the identifier of the link between two ends, whichever is named first.
  public func linkID(to other: LinkEnd) -> LinkID {
    let (low, high): (LinkEnd, LinkEnd) = chain < other.chain ? (self, other) : (other, self)
    return Blake2b.hash(domain: "novation/link/v1", low.wireBytes, high.wireBytes)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(groupKey)
    writer.write(account)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    groupKey = try reader.readBytes32()
    account = try reader.readBytes32()
  }
}

public struct Link: TableRecord {
  public enum State: UInt8, Sendable, CaseIterable, WireByte {
    /// The peer's record of the link has not been proven yet.
    case opening = 0
    case open = 1
    /// LINK-10: this network has resumed under a new genesis.
    case resumed = 2
    /// LINK-10: the peer has certified conflicting blocks.
    case conflicted = 3

    public var isStopped: Bool { self == .resumed || self == .conflicted }
  }

  public let local: LinkEnd
  /// The peer's present group key is the pin's.
  public let peer: LinkEnd
  public package(set) var state: State = .opening
  public package(set) var pin: PeerPin
  /// LINK-8: the sponsor's fee on packets from this network, in millionths of their charge.
  public package(set) var feeRate: UInt32
  /// Read them with `allowances(at:)`.
  package var limits: LinkAllowances
  /// Packets sent from this network, and so the number of the next.
  public package(set) var sent: UInt64 = 0
  /// How many of them are settled.
  public package(set) var settled: UInt64 = 0
  /// How many of the settled ones the peer had refused.
  public package(set) var returned: UInt64 = 0
  /// Packets of the peer that this network has answered.
  public package(set) var received: UInt64 = 0
  /// How many of them it refused.
  public package(set) var refused: UInt64 = 0
  /// The cash in escrow for unsettled packets, sponsor's fees included.
  public package(set) var escrow: Amount = 0

  package init(local: LinkEnd, peer: LinkEnd, terms: LinkTerms, at now: Timestamp) {
    self.local = local
    self.peer = peer
    pin = PeerPin(chain: peer.chain, groupKey: peer.groupKey)
    feeRate = terms.feeRate
    limits = LinkAllowances(terms, at: now)
  }

  /// Costs a hash.
  public var id: LinkID { local.linkID(to: peer) }
  public var unsettled: UInt64 { sent - settled }
  /// LINK-3: what the next packet pays to the insurance fund.
  public var packetFee: Amount { CongestionFee.packet.amount(taken: unsettled) }

  /// LINK-8: what a packet of this charge pays to the sponsor if it is accepted. Rounded up.
  public func sponsorFee(on charge: Amount) -> Amount {
    Amount(clamping: (Int128(charge) * Int128(feeRate) + 999_999) / 1_000_000)
  }

  /// Whether a sender or the sponsor who names `key` means this link's peer. Under LINK-14 that is also the key of the opening, and
  /// each retired key that the pin remembers, because the present key descends from them.
  public func isPeer(namedBy key: PublicKey, under rules: ProtocolRules) -> Bool {
    guard rules.retiresGroupKeys else { return key == pin.groupKey }
    return key == peer.groupKey || pin.hasHad(key)
  }

  /// LINK-16: whether a sender who trusts `key` can be sure that the peer has this link. The key of the opening has shown that itself.
  /// A later key has shown it once the pin has a committee again.
  public func isProven(to key: PublicKey) -> Bool { key == peer.groupKey || !pin.awaitsCommittee }

  /// The allowances at a block time, with a raise that is due by then.
  public func allowances(at now: Timestamp) -> LinkAllowances {
    var allowances: LinkAllowances = limits
    allowances.applyRaise(dueBy: now)
    return allowances
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(local)
    writer.write(peer)
    writer.write(state)
    writer.write(pin)
    writer.write(feeRate)
    writer.write(limits)
    for counter in [sent, settled, returned, received, refused] { writer.write(counter) }
    writer.write(escrow)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    local = try LinkEnd(from: &reader)
    peer = try LinkEnd(from: &reader)
    state = try State(from: &reader)
    pin = try PeerPin(from: &reader)
    feeRate = try reader.read()
    limits = try LinkAllowances(from: &reader)
    sent = try reader.readOrdinal()
    settled = try reader.readOrdinal()
    returned = try reader.readOrdinal()
    received = try reader.readOrdinal()
    refused = try reader.readOrdinal()
    escrow = try reader.read()
    guard settled <= sent, sent - settled <= LinkLimits.window else { throw reader.invalid("link counters") }
  }
}

/// An entry of the directory, by which relayers find the links between two networks.
public struct LinkEntry: TableRecord, Hashable {
  public let id: LinkID
  public let peerChain: Digest

  package init(id: LinkID, peerChain: Digest) {
    self.id = id
    self.peerChain = peerChain
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(id)
    writer.write(peerChain)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    id = try reader.readBytes32()
    peerChain = try reader.readBytes32()
  }
}
