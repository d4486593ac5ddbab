// LINK-7: a recipient's consent to receive positions over a link.

public import Clearing
public import Ledger
public import Primitives
public import Wire

/// Used once.
public struct LinkAcceptance: Hashable, Sendable, WireCodable {
  public var link: LinkID
  /// An account of the peer.
  public var sender: AccountID
  /// Exactly these signed lots, in this network's instruments, ascending.
  public var positions: [MovedPosition]
  /// The least cash, less the futures' entry values, that must come with them.
  public var netCashMin: Amount
  /// A block time at most a day away.
  public var until: Timestamp

  public init(link: LinkID, sender: AccountID, positions: [MovedPosition], netCashMin: Amount, until: Timestamp) {
    self.link = link
    self.sender = sender
    self.positions = positions
    self.netCashMin = netCashMin
    self.until = until
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(link)
    writer.write(sender)
    writer.write(positions)
    writer.write(netCashMin)
    writer.write(until)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    link = try reader.readBytes32()
    sender = try reader.readBytes32()
    positions = try reader.readArray(limit: Limits.maxMovedPositions)
    netCashMin = try reader.read()
    until = try reader.read()
  }
}

/// One account's acceptances, oldest first. Expired ones stay until the record next changes.
public struct LinkAcceptances: TableRecord {
  public let all: [LinkAcceptance]

  init(_ all: [LinkAcceptance]) { self.all = all }
  public func encode(to writer: inout WireWriter) { writer.write(all) }
  public init(from reader: inout WireReader) throws(WireError) {
    all = try reader.readArray(limit: Limits.maxAcceptances)
  }
}

/// The acceptances of all accounts.
struct AcceptanceBook: StateTables {
  private var accounts: Table<AccountKey, LinkAcceptances> = Table(id: LinkTable.acceptances, since: 2)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed: Listed<Table<AccountKey, LinkAcceptances>> = visitor.list(&accounts)
    _ = { Self.requireEveryTable(of: Self.init(accounts:), in: listed) }
  }

  func acceptances(of account: AccountID, at now: Timestamp) -> [LinkAcceptance] {
    accounts[AccountKey(account)]?.all.filter { $0.until >= now } ?? []
  }

  /// Replaces or withdraws the account's acceptance for the same link and sender.
  mutating func record(_ terms: LinkAcceptance, for account: AccountID, at now: Timestamp) throws(Rejection) {
    let current: [LinkAcceptance] = acceptances(of: account, at: now)
    let others: [LinkAcceptance] = current.filter { $0.link != terms.link || $0.sender != terms.sender }
    guard !terms.positions.isEmpty else {
      guard others.count < current.count else { throw Rejection(.notAccepted) }
      return store(others, for: account)
    }
    guard terms.positions.areOrderedLots else { throw Rejection(.badTerms) }
    guard terms.until >= now, terms.until - now <= Limits.maxAcceptanceTime else { throw Rejection(.badTime) }
    guard others.count < Limits.maxAcceptances else { throw Rejection(.limitReached) }
    store(others + [terms], for: account)
  }

  func hasAccepted(_ portfolio: NetPortfolio, in packet: LinkPacket, over link: LinkID, at now: Timestamp) -> Bool {
    acceptances(of: packet.recipient, at: now).contains {
      $0.link == link && $0.sender == packet.sender && $0.positions == portfolio.positions
        && $0.netCashMin <= portfolio.netCash
    }
  }

  mutating func use(for packet: LinkPacket, over link: LinkID, at now: Timestamp) {
    let current: [LinkAcceptance] = acceptances(of: packet.recipient, at: now)
    store(current.filter { $0.link != link || $0.sender != packet.sender }, for: packet.recipient)
  }

  private mutating func store(_ acceptances: [LinkAcceptance], for account: AccountID) {
    if acceptances.isEmpty {
      accounts.remove(AccountKey(account))
    } else {
      accounts.put(LinkAcceptances(acceptances), for: AccountKey(account))
    }
  }
}

extension [MovedPosition] {
  /// Whether the instruments ascend strictly and every quantity is a position that an account could hold.
  var areOrderedLots: Bool {
    allSatisfy { $0.quantity != 0 && $0.quantity.magnitude <= Limits.maxAccountLots.magnitude }
      && zip(self, dropFirst()).allSatisfy { $0.instrument < $1.instrument }
  }
}
