// Explains a refusal whose code is worded for an order, when the action was something else.
//
// For example, `badPrice` speaks of the tick size, but a liquidation bid gets it when its reward is not on offer.

import APIModel
import Clearing
import Primitives

enum ActionAdvice {
  /// Nil where the code's own words are right for the action. The transaction must have been admitted.
  static func advice(on code: RejectionCode, of action: Action) -> RefusalAdvice? {
    words(for: code, of: action).map { RefusalAdvice(message: $0.message ?? code.message, hint: $0.hint) }
  }

  private static func words(for code: RejectionCode, of action: Action) -> (message: String?, hint: String)? {
    switch (code, action) {
    case (.unknownAccount, .transfer(let recipient, _)): unknownRecipient(recipient)
    case (.unknownAccount, .transferPositions(let transfer)): unknownRecipient(transfer.account)
    case (.unknownAccount, _):
      (
        "The request names another account, which does not exist or cannot take part.",
        "Check that account's address with its owner. A deposit to your own account does not help."
      )
    case (.insufficientMargin, .withdraw), (.insufficientMargin, .transfer), (.insufficientMargin, .postBond):
      (
        nil,
        "Take out less, or cancel orders and reduce positions first; `novation query margin NAME` shows how much can leave."
      )
    case (.stalePrice, .withdraw), (.stalePrice, .transfer), (.stalePrice, .postBond):
      (nil, "The account's positions cannot be valued now. Try again when `novation status` shows usable prices.")
    case (.insufficientMargin, .negotiate), (.insufficientMargin, .transferPositions), (.marginCall, .negotiate),
      (.marginCall, .transferPositions):
      (nil, "It can be either party's account. See `novation query margin NAME` for both, or reduce the size.")
    case (.expired, .negotiate), (.nonceUsed, .negotiate), (.nonceOutOfWindow, .negotiate):
      (
        code.message + " It is the firm quote that has expired, or has been used.",
        "Ask the maker for a new quote. Signing again does not help."
      )
    case (.notAuthorized, .negotiate):
      (nil, "The firm quote is for another taker, or its signer cannot bind the maker. Ask the maker for a new quote.")
    case (.notAuthorized, .openSubAccount): (nil, "A sub-account cannot open another. Send it for the main account.")
    case (.badPrice, .bid):
      (
        "The reward on offer is below the bid's least reward.",
        "Ask for less, or wait for the offer to rise; `novation query liquidations` shows it."
      )
    case (.badQuantity, .bid):
      ("The bid's share is out of range, or too small to take over a position.", "Bid for a larger share, up to 100 %.")
    case (.badQuantity, .protect): ("A limit of the protection is out of range.", "Give limits that are not negative.")
    case (.badQuantity, .transferPositions):
      (
        "The sender must hold each position, and can move whole lots of it or all of it.",
        "`novation query position NAME` shows the positions. A short position has a negative quantity."
      )
    case (.badAmount, .deposit), (.badAmount, .attest):
      (nil, "Check the amount against the bank's record. The signer's own balance plays no part.")
    case (.limitReached, .deposit):
      (
        "\(Limits.maxWaitingDeposits) deposits wait already, or the house can open no more accounts.",
        "`novation query waiting-deposits` shows when there is room again. A quorum can raise `instantDepositDollars`."
      )
    case (.badTime, .lease):
      ("The span is out of range.", "Give at most \(Limits.maxLease / Duration64.second) seconds, or 0 to end it.")
    case (.limitReached, .delegate):
      ("An account can delegate to at most \(Limits.maxDelegations) keys.", "Revoke one that is no longer needed.")
    default: nil
    }
  }

  private static func unknownRecipient(_ id: AccountID) -> (message: String?, hint: String) {
    (
      "The recipient \(id.address) has no account that can receive this.",
      "Check the address with the recipient, whose account must be open. Nothing has left your account."
    )
  }
}
