// Blocks of random events among a few accounts.

import Clearing
import Primitives
import SealQueue
import Testing

struct RandomEvents {
  private var random: SeededRandom
  private let call: InstrumentID
  private var trades: UInt64 = 0

  init(seed: UInt64) throws {
    random = SeededRandom(seed: seed)
    call = try #require(InstrumentID(underlying: 0, kind: .call, expiry: 500_000 * Duration64.hour, strike: 90_000_000))
  }

  mutating func block() -> [EventKind] {
    var kinds: [EventKind] = []
    for _ in 0..<random.below(3) { kinds.append(event()) }
    return kinds
  }

  private mutating func event() -> EventKind {
    let (one, other) = pair()
    switch random.below(24) {
    case 0: return .deposit(account: one, amount: 5, reference: .zero)
    case 1: return .depositWaiting(account: one, amount: 5, reference: .zero, due: 0)
    case 2: return .withdrawalRequested(number: 1, account: one, amount: 5)
    case 3: return .withdrawalClosed(number: 1, account: one, amount: 5, paid: false)
    case 4: return .transfer(from: one, to: other, amount: 5)
    case 5: return .settled(account: one, instrument: call, quantity: 1_000, amount: 5)
    case 6: return .positionMoved(from: one, to: other, instrument: call, quantity: 1_000, price: 1_000, entry: 1_000)
    case 7: return .waterfall(debtor: one, layer: 1, payer: other, amount: 5)
    case 8: return .fundShare(account: one, change: 5, amount: 5)
    case 9: return .gainPaid(account: one, instrument: call, amount: 5)
    case 10: return .claimPaid(account: one, amount: 5)
    case 11: return .bond(account: one, change: 5, amount: 5)
    case 12: return .sealQueued(transaction: .zero, account: one, fee: 5)
    case 13: return .sealResolved(transaction: .zero, account: one, state: .refused, fee: 5, refund: 0)
    case 14: return .sealOpened(closedHeight: 1, envelopes: 1)
    case 15: return .outageAddOn(underlying: 0, addOnPpm: 1, nextAddOnPpm: 2, nextAt: 0)
    case 16:
      return .interchain(InterchainEvent(.swapLocked, subject: .zero, account: random.below(2) == 0 ? one : .zero))
    case 17: return .privateBook(PrivateBookEvent(.created, book: 0, account: random.below(2) == 0 ? one : .zero))
    case 18:
      return .positionsTransferred(
        PositionTransferEvent(from: one, to: other, positions: 0, cash: 5, fromFee: 1, toFee: 2))
    case 19:
      let legs = [trade(), trade()]
      return .comboTrade(ComboTradeEvent(combo: call, price: 1_000, quantity: 1_000, takerSide: .buy, legs: legs))
    case 20:
      let leg = trade()
      let part = NegotiatedPart(maker: leg.maker, number: 1, price: leg.price, quantity: leg.quantity, trades: [leg])
      return .negotiatedTrade(NegotiatedTradeEvent(taker: leg.taker, takerSide: leg.takerSide, legs: [], parts: [part]))
    case 21: return .leaseEnded(account: one)
    default: return .trade(trade())
    }
  }

  private mutating func trade() -> TradeEvent {
    let (taker, maker) = pair()
    let side: Side = random.below(2) == 0 ? .buy : .sell
    trades += 1
    return TradeEvent(
      trade: trades, instrument: call, price: 2_000_000, quantity: 1_000, takerSide: side, taker: taker, maker: maker,
      takerOrder: 2 * trades, makerOrder: 2 * trades + 1, takerFee: 3, makerFee: -1)
  }

  /// Two different traders.
  private mutating func pair() -> (AccountID, AccountID) {
    let count = UInt64(IndexedEvents.traders.count)
    let first = random.below(count)
    let second = (first + 1 + random.below(count - 1)) % count
    return (IndexedEvents.traders[Int(first)], IndexedEvents.traders[Int(second)])
  }
}
