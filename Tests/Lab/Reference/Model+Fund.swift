// The members' shares of the default fund: LIQ-13. Model+Charge.swift draws on them.

import Clearing
package import Primitives

/// A member's part of the default fund.
package struct FundShare: Equatable {
  package var amount: Amount
  /// Of the last payment into it.
  var since: Timestamp
}

extension Model {

  /// In proportion, and no more than there is. All up to one get what is due to them together, cut to a unit.
  static func divide(_ amount: Int128, over parts: [Int128]) -> [Int128] {
    let all = parts.reduce(0, +)
    guard all > 0, amount > 0 else { return parts.map { _ in 0 } }
    let wanted = min(amount, all)
    return parts.indices.map { place in
      func due(_ count: Int) -> Int128 { wanted * parts[..<count].reduce(0, +) / all }
      return due(place + 1) - due(place)
    }
  }

  /// LIQ-13: what those in liquidation lack to their initial margins, against what pays before the members do.
  func mayLossesReachMembers() -> Bool {
    func cash(_ account: SystemAccount) -> Int128 { Int128(max(0, state.cash(account.id))) }
    let first = cash(.houseCapital) + cash(.insurance) + cash(.defaultFund) / 100
    return state.liquidations.keys.reduce(Int128(0)) { $0 + max(0, -requirement(portfolio($1)).baseExcess) } > first
  }

  mutating func changeFund(_ amount: Amount, _ account: AccountID) throws(Rejection) {
    guard inForce.liquidation.isOn else { throw Rejection(.fundLocked) }
    let fund = SystemAccount.defaultFund.id
    if amount >= 0 {
      try requireFree(amount, account, .fundContribution)
      guard hasRoom(fund) else { throw Rejection(.badAmount) }
    } else {
      guard let share = state.fundShares[account], -Int128(amount) <= Int128(share.amount), hasRoom(account) else {
        throw Rejection(.badAmount)
      }
      guard state.timestamp - share.since >= inForce.liquidation.fundNotice, !isFundHeld else {
        throw Rejection(.fundLocked)
      }
    }
    state.move(amount, from: account, to: fund)
    changeShare(account, by: amount)
  }

  /// What a default takes stands in an event of its own.
  mutating func changeShare(_ account: AccountID, by amount: Amount, isDefault: Bool = false) {
    var share = state.fundShares[account] ?? FundShare(amount: 0, since: state.timestamp)
    share.amount += amount
    if amount > 0 { share.since = state.timestamp }
    state.fundShares[account] = share.amount > 0 ? share : nil
    state.emit(.fundShare(account: account, change: isDefault ? 0 : amount, amount: share.amount))
  }
}
