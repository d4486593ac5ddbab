// Promise 10: an account can withdraw what it is shown, a what-if agrees with the order that follows it, and a refusal names
// the rule that refused.

import Clearing
import Primitives

/// What a trader is shown just before it sends one payment or one order.
struct Shown {
  private enum Figure {
    case payment(Amount, limit: Amount)
    /// Nil if the what-if has no objection.
    case order(PlaceOrder, refusal: RejectionCode?)
  }

  /// What the custody terms refuse is no part of the amount that is shown.
  private static let custodyCodes: [RejectionCode] = [.dailyLimit, .tooSmall, .limitReached, .notHeld]

  private let party: Party
  private let command: Command
  private let figure: Figure
  /// The account is in a margin call although it has its initial margin, so the review that ends the call waits (WATCH-3).
  private let awaitsEndOfCall: Bool

  init?(before command: Command, in venue: Venue) {
    guard let party = Party(command.account), command.actions.count == 1, command.signer == party.key else {
      return nil
    }
    (self.party, self.command) = (party, command)
    awaitsEndOfCall = Self.margin(of: party, in: venue).map { $0.mode == .marginCall && $0.excess >= 0 } ?? false
    switch command.actions[0] {
    case .transfer(let payee, _) where !Self.isIdle(payee, in: venue): return nil
    case .withdraw(let amount, _, 0), .transfer(_, let amount):
      guard let limits = venue.house.account(party.id, withLimits: true)?.limits else { return nil }
      figure = .payment(amount, limit: limits.withdrawable)
    case .place(let order):
      // A what-if knows no other terms of an order.
      guard
        order
          == PlaceOrder(instrument: order.instrument, side: order.side, quantity: order.quantity, price: order.price)
      else { return nil }
      var question = WhatIf()
      question.orders = [
        WhatIf.Order(instrument: order.instrument, side: order.side, lots: order.quantity, price: order.price)
      ]
      guard let answer = venue.read({ try? $0.whatIf(party.id, question, withVerdict: true) }) else { return nil }
      if case .refused(_, let rejection) = answer.verdict {
        figure = .order(order, refusal: rejection.code)
      } else {
        figure = .order(order, refusal: nil)
      }
    default: return nil
    }
  }

  private static func margin(of party: Party, in venue: Venue) -> MarginView? {
    venue.read { $0.account(party.id)?.margin }
  }

  /// A payee's own positions and orders can change what it may be sent (DOUBT-2, Y4).
  private static func isIdle(_ payee: AccountID, in venue: Venue) -> Bool {
    guard let party = Party(payee), party != .pool, let view = venue.house.account(payee) else { return false }
    return view.positions.isEmpty && view.orders.isEmpty
  }

  /// `venue` is the house after the command's block.
  func check(_ outcome: TransactionOutcome, in venue: Venue, _ card: Scorecard) {
    let error = outcome.errors.first
    switch figure {
    case .payment(let amount, let limit):
      let isRefused = error.map { !Self.custodyCodes.contains($0.code) } ?? false
      guard amount <= limit ? isRefused : error == nil else { break }
      card.breach(
        "10: a payment " + (amount <= limit ? "within what is shown is refused" : "beyond what is shown is made"),
        "\(party) was shown \(dollars(limit)), and asked for \(dollars(amount))")
    case .order(_, let refusal):
      // The what-if is of the last block, and that review may have come before the order.
      if refusal == .marginCall, awaitsEndOfCall, Self.margin(of: party, in: venue)?.mode != .marginCall { break }
      guard refusal != error?.code else { break }
      card.breach(
        "10: a what-if disagrees with its order",
        "\(party) was told \(refusal.map { "\($0)" } ?? "accepted"), and met \(error.map { "\($0.code)" } ?? "no refusal")"
      )
    }
    if let error, error.code == .insufficientMargin { checkRule(error.note.rule, in: venue, card) }
  }

  /// The allowance has refused exactly if more room in it changes the answer.
  private func checkRule(_ rule: BindingRule?, in venue: Venue, _ card: Scorecard) {
    guard let rule else { return card.breach("10: a refusal names no rule", "\(party) lacks margin") }
    guard venue.read({ $0.gapExposures() }).first?.allowance == venue.funds else { return }
    let error = venue.outcome(of: command, afterGiftOf: Venue.ampleGift)?.errors.first
    guard rule == .gapAllowance ? error?.note.rule == rule : error == nil && venue.lacksOnlyRoom(for: command) else {
      return
    }
    card.breach("10: a refusal names the wrong rule", "\(party) was refused by \(rule)")
  }
}
