// LINK-6: keyless accounts that hold positions in transit. Accounts are never deleted, so empty parcels are reused.

import Clearing
import Ledger
import Primitives
import Sodium
import Wire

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
  mutating func take(for parcel: Parcel, house: inout HousePort) throws(Rejection) -> AccountID {
    let account: AccountID
    if spares.count > 0, let spare = spares.remove(PlaceKey(spares.count - 1)) {
      account = spare.account
    } else {
      account = AccountID(words: Blake2b.hash(domain: "novation/parcel/v1", parcel.wireBytes).words)
      try house.openAccount(account)
    }
    invariant(self[account] == nil, "a parcel was given to two packets")
    invariant(house.portfolio(of: account).positions.isEmpty, "a spare parcel holds positions")
    parcels.put(parcel, for: AccountKey(account))
    return account
  }

  mutating func assign(_ account: AccountID, to owner: AccountID) {
    invariant(self[account].map { $0.owner == nil } == true, "a parcel that is not in transit changes its owner")
    parcels.update(AccountKey(account)) { $0.owner = owner }
  }

  /// Moves everything out of a parcel. It stays in use while it has claims (LIQ-11). Changes nothing if it throws.
  mutating func collect(_ account: AccountID, into receiver: AccountID, house: inout HousePort) throws(Rejection) {
    guard let parcel = self[account] else { throw Rejection(.unknownAccount) }
    guard let owner = parcel.owner else { throw Rejection(.tooEarly) }
    guard house.owner(of: owner) == house.owner(of: receiver) else { throw Rejection(.notAuthorized) }
    let contents: NetPortfolio = house.portfolio(of: account)
    let hasContents: Bool = !contents.positions.isEmpty || contents.netCash != 0
    if hasContents { try house.transfer(contents, from: account, to: receiver) }
    let isVacant: Bool = house.isVacant(account)
    guard hasContents || isVacant else { throw Rejection(.nothingToClaim) }
    house.emit(
      InterchainEvent(
        .parcelCollected, subject: parcel.link, number: parcel.number, account: receiver,
        detail: Digest(words: account.words)))
    guard isVacant else { return }
    parcels.remove(AccountKey(account))
    spares.put(Spare(account), for: PlaceKey(spares.count))
  }

  /// `inTransit`: how many parcels the unsettled packets name.
  func inconsistency(inTransit: Int) -> String? {
    guard all.count(where: { $0.parcel.owner == nil }) == inTransit else {
      return "a parcel has no packet and no owner"
    }
    let free = Set((0..<spares.count).compactMap { spares[PlaceKey($0)]?.account })
    guard free.count == spares.count else { return "the stack of spare parcels has a gap or a duplicate" }
    return free.allSatisfy { self[$0] == nil } ? nil : "a spare parcel is in use"
  }
}
