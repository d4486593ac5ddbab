// LINK-6: keyless accounts that hold positions in transit. Accounts are never deleted, so empty parcels are reused.

import Clearing
public import Ledger
public import Primitives
import Sodium
public import Wire

/// A parcel account in use.
public struct Parcel: TableRecord, Hashable {
  public let link: LinkID
  /// Of the packet.
  public let number: UInt64
  /// The sender's account or the link account, once the packet is settled or conceded.
  public internal(set) var owner: AccountID?

  init(link: LinkID, number: UInt64) {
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

struct ParcelPool: StateTables {
  fileprivate struct Spare: TableRecord {
    var account: AccountID

    init(_ account: AccountID) { self.account = account }
    func encode(to writer: inout WireWriter) { writer.write(account) }
    init(from reader: inout WireReader) throws(WireError) { account = try reader.readBytes32() }
  }

  private var parcels: Table<AccountKey, Parcel> = Table(id: LinkTable.parcels, since: 2)
  /// A stack.
  private var spares: Table<PlaceKey, Spare> = Table(id: LinkTable.spareParcels, since: 2)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed: (Listed<Table<AccountKey, Parcel>>, Listed<Table<PlaceKey, Spare>>) = (
      visitor.list(&parcels), visitor.list(&spares)
    )
    _ = { Self.requireEveryTable(of: Self.init(parcels:spares:), in: listed) }
  }

  subscript(account: AccountID) -> Parcel? { parcels[AccountKey(account)] }

  var all: [(account: AccountID, parcel: Parcel)] {
    parcels.sortedKeys().compactMap { key in parcels[key].map { (key.id, $0) } }
  }

  /// An account without positions. Cash that somebody has paid into a spare one goes to the parcel's next owner.
  mutating func take(for parcel: Parcel, house: HousePort) throws(Rejection) -> AccountID {
    let account: AccountID
    if spares.count > 0, let spare = spares.remove(PlaceKey(spares.count - 1)) {
      account = spare.account
    } else {
      account = AccountID(words: Blake2b.hash(domain: "novation/parcel/v1", parcel.wireBytes).words)
      try house.openAccount(account)
    }
    parcels.put(parcel, for: AccountKey(account))
    return account
  }

  mutating func assign(_ account: AccountID, to owner: AccountID) {
    parcels.update(AccountKey(account)) { $0.owner = owner }
  }

  /// Moves everything out of a parcel. It stays in use while it has claims (LIQ-11). Changes nothing if it throws.
  mutating func collect(_ account: AccountID, into receiver: AccountID, house: HousePort) throws(Rejection) {
    guard let parcel = self[account] else { throw Rejection(.unknownAccount) }
    guard let owner = parcel.owner else { throw Rejection(.tooEarly) }
    guard house.owner(of: owner) == house.owner(of: receiver) else { throw Rejection(.notAuthorized) }
    let contents: NetPortfolio = house.portfolio(of: account)
    if !contents.positions.isEmpty || contents.netCash != 0 {
      try house.transfer(contents, from: account, to: receiver)
    } else if !house.isVacant(account) {
      throw Rejection(.nothingToClaim)
    }
    house.emit(
      InterchainEvent(
        .parcelCollected, subject: parcel.link, number: parcel.number, account: receiver,
        detail: Digest(words: account.words)))
    guard house.isVacant(account) else { return }
    parcels.remove(AccountKey(account))
    spares.put(Spare(account), for: PlaceKey(spares.count))
  }
}
