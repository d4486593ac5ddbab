// Asks an engine what the API asks it, about the market and a few accounts.
//
// It writes the answers field by field, so that a view can gain a field or move to another module without changing a digest.

import Clearing
import Outage
import Primitives
import Wire

struct ViewSampler {
  /// Everybody who has traded, in the order of their first trades.
  private var traders: [AccountID] = []
  private var known: Set<AccountID> = []
  /// The latest account that has lacked margin or lost a position.
  private var troubled: AccountID?
  private var random: SeededRandom = SeededRandom(seed: 1)

  mutating func noteAccounts(in events: [Event]) {
    for event in events {
      switch event.kind {
      case .trade(let trade): traders += [trade.maker, trade.taker].filter { known.insert($0).inserted }
      case .marginCall(let account, _, _), .positionMoved(_, let account, _, _, _, _): troubled = account
      case .liquidation(let turn): troubled = turn.account
      default: break
      }
    }
  }

  mutating func sample(_ house: inout ClearingHouse, into writer: inout WireWriter) {
    let instruments = house.instruments()
    writer.write(marketOf: &house, instruments: instruments)
    guard let trader = pick(traders) else { return }
    for id in [trader, troubled].compactMap({ $0 }) {
      guard let account = house.account(id, withLimits: true) else { continue }
      writer.write(account: account)
      writer.write(amounts: house.portfolio(of: id).map { [$0.equity, $0.maintenance] } ?? [])
      let held = account.positions.map(\.instrument)
      let question = question(about: pick(held + [pick(instruments)?.id].compactMap { $0 }), for: account)
      writer.write(answer: try? house.whatIf(id, question, withVerdict: true))
    }
  }

  /// Each part of a question comes only now and then, because the verdict names just the first part that is refused.
  private mutating func question(about instrument: InstrumentID?, for account: AccountView) -> WhatIf {
    var question = WhatIf()
    if random.below(3) == 0 { question.cash = -max(0, account.margin.excess) / (1 + Int64(random.below(2))) }
    guard let instrument else { return question }
    let position = account.positions.first { $0.instrument == instrument }
    let lots = (position?.quantity ?? 100) * (pick([-2, -1, 1, 20]) ?? 1)
    if random.below(2) == 0 {
      question.trades = [WhatIf.Trade(instrument: instrument, lots: lots)]
    } else if let mark = position?.markPrice {
      question.orders = [
        WhatIf.Order(instrument: instrument, side: lots > 0 ? .buy : .sell, lots: abs(lots), price: mark)
      ]
    }
    if random.below(2) == 0 {
      let spot = Int64(random.below(400_000)) - 200_000
      let time = Int64(random.below(3)) * 50 * Duration64.minute
      question.moves = [WhatIf.Move(underlying: instrument.underlying, spot: spot, volatility: 50_000, time: time)]
    }
    return question
  }

  private mutating func pick<Value>(_ values: [Value]) -> Value? {
    values.isEmpty ? nil : values[Int(random.below(UInt64(values.count)))]
  }
}

extension WireWriter {
  fileprivate mutating func write(amounts: [Int64?]) {
    write(amounts.count)
    for amount in amounts { write(amount ?? .min) }
  }

  fileprivate mutating func write(marketOf house: inout ClearingHouse, instruments: [InstrumentView]) {
    let funds = house.funds()
    write(amounts: [funds.required, funds.claims, house.marginNoticeEnd, house.hasDeferredWork ? 1 : 0])
    for instrument in instruments {
      write(instrument.state.rawValue)
      write(instrument.markPrice ?? .min)
      write(house.pricesPermit(.trade, for: instrument.id))
      write(house.pricesPermit(.irreversible, for: instrument.id))
    }
    for feed in house.oracle().feeds {
      write(amounts: [feed.price, feed.confidence, feed.priceRange, feed.nextPriceRange])
    }
    write(amounts: [house.outageReport(of: 0)?.schedule.addOnPpm])
    for gap in house.gapExposures() { write(amounts: [gap.allowance, gap.fall, gap.rise]) }
    for turn in house.liquidations() {
      write(amounts: [Int64(turn.stage.rawValue), turn.equity, turn.maintenance, turn.reward])
    }
  }

  fileprivate mutating func write(account: AccountView) {
    let margin = account.margin
    write(margin.mode.rawValue)
    write(amounts: [account.cash, margin.equity, margin.initial, margin.maintenance, margin.excess, margin.outageAddOn])
    write(amounts: [margin.raise, margin.announcedMaintenance, margin.noticeEnd, margin.stopLevel])
    guard let limits = account.limits else { return }
    write(limits.withdrawable)
    write(limits.limitedBy.rawValue)
    for gap in limits.gaps { write(amounts: [gap.allowance, gap.fallDebt, gap.riseDebt, gap.fallRoom, gap.riseRoom]) }
  }

  fileprivate mutating func write(answer: WhatIfView?) {
    write(amounts: [answer?.fees])
    guard let answer else { return }
    write(account: answer.before)
    write(account: answer.after)
    guard case .refused(_, let rejection) = answer.verdict else { return }
    write(rejection.code)
    write(rejection.rule?.rawValue ?? "")
  }
}
