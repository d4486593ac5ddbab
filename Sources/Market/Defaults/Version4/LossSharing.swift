// CHARGE-3, CHARGE-4, CHARGE-6: who pays a block's debts. All of them go through each layer together, so the work does not multiply.

import Ledger
import Primitives

struct LossSharing: DefaultRules {
  typealias Part = (account: AccountIndex, amount: Amount)
  /// With what is left of its gains by underlying, and of what it can pay.
  private typealias Winner = (account: AccountIndex, gains: [Amount], limit: Amount)
  private typealias Settlement = (_ amount: Amount, _ payer: AccountIndex, _ debtor: AccountIndex) -> Void

  let access: HouseAccess
  /// What is still unpaid, oldest account first.
  private var debts: [Part]

  init(access: HouseAccess, debts: [Part] = []) { (self.access, self.debts) = (access, debts.filter { $0.amount > 0 }) }

  /// Layers 2 to 6.
  mutating func drawOnFunds() {
    for (index, debt) in debts.enumerated() {
      let own = (debt.account, tables.fundShares[self[debt.account].key]?.amount ?? 0)
      debts[index].amount -= collect([debt], from: [own], layer: 2).paid[0]
    }
    debts = collect(debts, from: [(.houseCapital, cash(.houseCapital))], layer: 3).left
    debts = collect(debts, from: [(.insurance, cash(.insurance))], layer: 4).left
    guard !debts.isEmpty else { return }
    let shares: [Part] = members().map { ($0.account, $0.share) }
    debts = collect(debts, from: shares, layer: 5).left
    guard !debts.isEmpty else { return }
    let assessments: [Part] = shares.map { member, share in
      let free = portfolios.requirement(member).base.excess.saturatingAdding(-max(0, portfolios.openGain(member)))
      return (member, min(share, free, cash(member)))
    }
    debts = collect(debts, from: assessments, layer: 6).left
  }

  /// Ends as much of each deferred loss as its account can bear by now, and as much of that step's deferred gains, first in the
  /// same underlying.
  func releaseDeferrals(into steps: inout StepGains) {
    for deferrals in read({ $0.deferrals }) {
      var (gains, rest) = (deferrals.map(\.amount), Amount(0))
      func release(_ amount: Amount, in underlying: UnderlyingID?) -> Amount {
        let parts = Self.split(
          amount, over: zip(deferrals, gains).map { underlying ?? $0.underlying == $0.underlying ? $1 : 0 })
        for (index, part) in parts.enumerated() {
          portfolios.end(part, of: deferrals[index], into: &steps)
          gains[index] -= part
        }
        return parts.reduce(amount, -)
      }
      var borne: [UnderlyingID: Amount] = [:]
      for loss in deferrals where loss.amount < 0 {
        guard case let part = min(0 &- loss.amount, portfolios.stepEquity(loss.account)), part > 0 else { continue }
        portfolios.end(-part, of: loss, into: &steps)
        borne[loss.underlying] = part.saturatingAdding(borne[loss.underlying] ?? 0)
      }
      for (underlying, amount) in borne.sorted(by: <) { rest = rest.saturatingAdding(release(amount, in: underlying)) }
      _ = release(rest, in: nil)
    }
  }

  /// Layer 7, and then the `hidden` debts, which an open step may yet make good. Returns who has paid, oldest account first.
  func charge(_ steps: StepGains, deferring hidden: [Part]) -> [AccountIndex] {
    let new = debts.map { debt in (debt.account, min(debt.amount, read { $0.loss(of: debt.account, in: steps) })) }
    var awaited: [AccountIndex: FeedKey] = [:]
    for debt in hidden { awaited[debt.account] = read { $0.awaitedStep(of: debt.account, after: steps) } }
    guard new.contains(where: { $0.1 > 0 }) || !awaited.isEmpty else { return [] }

    var (winners, payers) = (winners(of: steps), Set<AccountIndex>())
    share(new.filter { $0.1 > 0 }, among: &winners, steps) { amount, payer, debtor, _ in
      pay(amount, from: payer, for: debtor, layer: 7)
      payers.insert(payer)
    }
    share(hidden.filter { awaited[$0.account] != nil }, among: &winners, steps) { amount, winner, debtor, underlying in
      guard let step = awaited[debtor], !Mutant.has(.hiddenDebtForgotten) else { return }
      for (account, sign) in [(debtor, Amount(-1)), (winner, 1)] {
        lazy var gains = read { $0.gains(of: account, in: steps) }.map { sign &* $0 }
        let origin = underlying ?? gains.max().flatMap(gains.firstIndex) ?? 0
        portfolios.add(Deferral(sign * amount, of: account, in: UnderlyingID(origin), until: step))
      }
    }
    return payers.sorted()
  }

  private func winners(of steps: StepGains) -> [Winner] {
    read { $0.traders }.compactMap { account in
      var gains = read { $0.gains(of: account, in: steps) }
      if Mutant.has(.chargeIgnoresGain) { gains = gains.map(abs) }
      guard case let net = gains.reduce(Amount(0), { $0.saturatingAdding($1) }), net > 0, hasRoom(account) else {
        return nil
      }
      return (account, gains, min(net, portfolios.stepEquity(account)))
    }
  }

  private func share(
    _ debts: [Part], among winners: inout [Winner], _ steps: StepGains,
    _ settle: (Amount, _ winner: AccountIndex, _ debtor: AccountIndex, _ underlying: Int?) -> Void
  ) {
    func take(_ debts: [Part], in underlying: Int?) -> [Part] {
      let limits = winners.map { one in (one.account, min(one.limit, underlying.map { one.gains[$0] } ?? .max)) }
      let (paid, left) = Self.match(debts, with: limits) { settle($0, $1, $2, underlying) }
      for index in winners.indices where paid[index] > 0 {
        winners[index].limit -= paid[index]
        if let underlying { winners[index].gains[underlying] -= paid[index] }
      }
      return left
    }
    guard !debts.isEmpty else { return }
    // A debt belongs to the underlyings in proportion to the losses in them, and never beyond those.
    let parts = debts.map { debt in
      Self.split(
        Mutant.has(.chargeIgnoresUnderlying) ? 0 : debt.amount,
        over: read { $0.gains(of: debt.account, in: steps) }.map { 0 &- $0 })
    }
    var rest: [Part] = []
    for underlying in rates.indices {
      rest += take(zip(debts, parts).map { ($0.account, $1[underlying]) }, in: underlying)
    }
    _ = take(rest + zip(debts, parts).map { ($0.account, $0.amount - $1.reduce(0, +)) }, in: nil)
  }

  private func collect(_ debts: [Part], from payers: [Part], layer: UInt8) -> (paid: [Amount], left: [Part]) {
    Self.match(debts, with: payers) { pay($0, from: $1, for: $2, layer: layer) }
  }

  private func pay(_ amount: Amount, from payer: AccountIndex, for debtor: AccountIndex, layer: UInt8) {
    let (source, key) = (layer == 2 || layer == 5 ? .defaultFund : payer, self[debtor].key)
    portfolios.move(amount, from: source, to: debtor)
    if layer != 2 { tables.liquidations.update(key) { $0.covered = $0.covered.saturatingAdding(amount) } }
    house.emit(.waterfall(debtor: key.id, layer: layer, payer: self[source].id, amount: amount))
    if source == .defaultFund { changeShare(self[payer].key, by: -amount, since: nil, isPaid: false) }
  }

  /// Settles the debts in their order, pro-rata to the payers' limits and within them.
  private static func match(_ debts: [Part], with payers: [Part], _ settle: Settlement) -> (
    paid: [Amount], left: [Part]
  ) {
    let paid = split(debts.reduce(0) { $0.saturatingAdding($1.amount) }, over: payers.map(\.amount))
    var left = debts.filter { $0.amount > 0 }[...]
    for (payer, var due) in zip(payers.map(\.account), paid) {
      while due > 0, let (debtor, owed) = left.first {
        let amount = min(due, owed)
        settle(amount, payer, debtor)
        due -= amount
        if amount == owed { left.removeFirst() } else { left[left.startIndex].amount -= amount }
      }
    }
    return (paid, Array(left))
  }
}
