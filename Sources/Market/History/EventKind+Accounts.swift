// The accounts under which `/v1/events` lists an event. The index and the route both ask here, so they cannot disagree.
//
// Saved lists of heights depend on this. If a kind of event that older blocks have gets another account, raise their format.

public import ClearingModel
import Governance
public import Primitives

extension EventKind {
  /// An account can come more than once. Most events, such as those of books and prices, have none.
  public func forEachAccount(_ body: (AccountID) -> Void) {
    switch self {
    case .trade(let trade):
      body(trade.taker)
      body(trade.maker)
    case .comboTrade(let combo):
      for leg in combo.legs { EventKind.trade(leg).forEachAccount(body) }
    case .negotiatedTrade(let trade):
      for leg in trade.trades { EventKind.trade(leg).forEachAccount(body) }
    case .transfer(let one, let other, _), .positionMoved(let one, let other, _, _, _, _),
      .waterfall(let one, _, let other, _):
      body(one)
      body(other)
    case .positionsTransferred(let transfer):
      body(transfer.from)
      body(transfer.to)
    case .deposit(let account, _, _), .depositWaiting(let account, _, _, _), .withdrawalRequested(_, let account, _),
      .withdrawalClosed(_, let account, _, _), .settled(let account, _, _, _), .gainPaid(let account, _, _),
      .fundShare(let account, _, _), .claimPaid(let account, _), .bond(let account, _, _),
      .sealQueued(_, let account, _), .sealResolved(_, let account, _, _, _):
      body(account)
    case .offence(let event): body(AccountID(event.offence.offender))
    case .outageAddOn, .marketChange, .measure, .validatorChange: body(SystemAccount.external.id)
    case .sealClosed, .sealOpened, .sealAbandoned: body(.sealFees)
    case .interchain(let event): body(event.listedAccount)
    case .privateBook(let event): body(event.listedAccount)
    default: break
    }
  }
}

extension InterchainEvent {
  /// An event that concerns no user is listed under the escrow account.
  public var listedAccount: AccountID { account == .zero ? .escrow : account }
}

extension PrivateBookEvent {
  /// An event that concerns no user is listed under the book's pool.
  public var listedAccount: AccountID { account == .zero ? .pool(book) : account }
}
