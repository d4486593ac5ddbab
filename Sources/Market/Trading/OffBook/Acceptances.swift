// An account's consent to receive positions from another owner (P4).
//
// A position can be a liability, so nobody gets one unasked. An acceptance names the sender, the positions and the cash
// exactly, has a deadline, and is used once. An account holds at most one for each sender.

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Stores an acceptance in place of any earlier one for the same sender. One without positions revokes the earlier
  /// one. Nothing has changed when this throws.
  public mutating func accept(
    _ acceptance: Acceptance, account: AccountIndex, in market: MarketState
  ) throws(Rejection) {
    let id = market.portfolios[account].id
    let sender = acceptance.transfer.account
    let now = market.now
    var kept = acceptances(of: id).filter { $0.until >= now }
    let countBefore = kept.count
    kept.removeAll { $0.transfer.account == sender }
    if acceptance.transfer.positions.isEmpty {
      guard kept.count < countBefore else { throw Rejection(.notAccepted) }
    } else {
      guard acceptance.transfer.isAcceptable else { throw Rejection(.badTerms) }
      guard acceptance.until >= now, acceptance.until - now <= Limits.maxAcceptanceTime else {
        throw Rejection(.badTime)
      }
      guard let senderIndex = market.portfolios.find(sender), !SystemAccount.isReserved(sender),
        !market.isSameOwner(senderIndex, account)
      else { throw Rejection(.unknownAccount) }
      guard kept.count < Limits.maxAcceptances else { throw Rejection(.limitReached) }
      kept.append(acceptance)
      deadlines.acceptances.insert(id, at: acceptance.until)
      kept.sort { $0.transfer.account < $1.transfer.account }
    }
    storeAcceptances(kept, of: id)
  }

  /// Deletes the acceptances whose deadline has passed. It runs at the beginning of a block.
  public mutating func forgetAcceptances(in market: MarketState) {
    let now = market.now
    // An acceptance is still valid at its deadline.
    for (_, id) in deadlines.acceptances.take(until: now - 1) {
      let stored = acceptances(of: id)
      let kept = stored.filter { $0.until >= now }
      if kept.count < stored.count { storeAcceptances(kept, of: id) }
    }
  }

  /// Uses up the receiver's acceptance of exactly this transfer, or throws if there is none.
  mutating func useAcceptance(
    of transfer: PositionTransfer, from sender: AccountIndex, by receiver: AccountIndex, in market: MarketState
  ) throws(Rejection) {
    let receiverID = market.portfolios[receiver].id
    let now = market.now
    // A transfer names its receiver, whereas an acceptance names the sender.
    let agreed = PositionTransfer(
      account: market.portfolios[sender].id, positions: transfer.positions, cash: transfer.cash)
    var stored = acceptances(of: receiverID)
    guard let index = stored.firstIndex(where: { $0.transfer == agreed && $0.until >= now }) else {
      throw Rejection(.notAccepted)
    }
    stored.remove(at: index)
    storeAcceptances(stored, of: receiverID)
  }

  private func acceptances(of id: AccountID) -> [Acceptance] { tables.acceptances[AccountKey(id)]?.acceptances ?? [] }

  private mutating func storeAcceptances(_ acceptances: [Acceptance], of id: AccountID) {
    if acceptances.isEmpty {
      tables.acceptances.remove(AccountKey(id))
    } else {
      tables.acceptances.put(AcceptancesRecord(acceptances: acceptances), for: AccountKey(id))
    }
  }
}
