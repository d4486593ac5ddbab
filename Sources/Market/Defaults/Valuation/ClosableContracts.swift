// Which of the held contracts the house may close in this block (STOP-2, STOP-10, STOP-12).
//
// In a crash thousands of accounts wait for a turn. This is found once for each contract, so that an account's prices need not be
// judged before its turn has come.

import Trading

struct ClosableContracts {
  // Each list is by instrument, and is false for a contract without a usable price.
  private var isClosable: [Bool]
  private var isSmilePending: [Bool]
  private var isPastGrace: [Bool]
  /// The opposite of `isPastGrace`.
  private var isRestrained: [Bool] = []
  private var isAnyInGrace: Bool = false

  init(trading: borrowing Trading, in market: borrowing MarketState) {
    let none = [Bool](repeating: false, count: market.marks.instruments.count)
    isClosable = none
    isSmilePending = none
    isPastGrace = none
    for number in trading.heldContracts(in: market) where !trading.isStepOpen(number, in: market) {
      if market.awaitsSmile(number) { isSmilePending[number.offset] = true } else { isClosable[number.offset] = true }
      if market.waitsForGrace(number) { isAnyInGrace = true } else { isPastGrace[number.offset] = true }
    }
    isRestrained = isPastGrace.map { !$0 }
  }

  /// Whether a cure could close at least one of the account's positions.
  func canClosePosition(of account: AccountIndex, in market: MarketState) -> Bool {
    market.portfolios.holdsAny(account, of: isClosable)
  }

  /// Whether the account holds an option whose smile has yet to confirm a jump.
  func awaitsSmile(_ account: AccountIndex, in market: MarketState) -> Bool {
    market.portfolios.holdsAny(account, of: isSmilePending)
  }

  /// Whether graces leave nothing of the account to a turn above the stop level.
  func awaitsGraces(_ account: AccountIndex, in market: MarketState) -> Bool {
    isAnyInGrace && !hasPricePastGrace(account, in: market)
  }

  /// Whether the account has a position with a usable price, in an underlying whose grace is not running.
  func hasPricePastGrace(_ account: AccountIndex, in market: MarketState) -> Bool {
    market.portfolios.holdsAny(account, of: isPastGrace)
  }

  /// Whether all of the account's positions have usable prices, and no grace is running for any.
  func hasOnlyPricesPastGrace(_ account: AccountIndex, in market: MarketState) -> Bool {
    !market.portfolios.holdsAny(account, of: isRestrained)
  }

  /// Whether the account holds something that a turn above the stop level may sell.
  func canSellSlice(of account: AccountIndex, in market: MarketState) -> Bool {
    canClosePosition(of: account, in: market) && !awaitsGraces(account, in: market)
  }

  /// Whether any account at all can have a turn above the stop level.
  var allowSlices: Bool { isClosable.contains(true) && isPastGrace.contains(true) }
}
