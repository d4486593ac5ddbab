// Puts the value that was rejected, and the limit that it broke, into words. A receipt may have no figures, so this asks the node.

import APIModel
package import Clearing
package import Client
import Governance
import Platform
package import Primitives

package struct RejectionFigures {
  private let api: NodeAPI
  private let terms: NetworkTerms
  private let account: AccountID
  private let actions: [Action]
  /// A node can make up a rejection to see what is asked next. So no request may depend on sealed actions.
  private let isSealed: Bool

  package init(api: NodeAPI, terms: NetworkTerms, account: AccountID, actions: [Action], isSealed: Bool) {
    self.api = api
    self.terms = terms
    self.account = account
    self.actions = actions
    self.isSealed = isSealed
  }

  private var isReversal: Bool {
    switch actions.first {
    case .deposit(let deposit): deposit.amount < 0
    case .attest(let word): word.booking?.amount ?? 0 < 0 && ReconciliationStep(word) == nil
    default: false
    }
  }

  /// One sentence, or nil if there is nothing to add or the node does not answer promptly.
  func sentence(for receipt: JSONValue) async -> String? {
    let name: String? = receipt["error"]?["code"]?.string ?? receipt["orders"]?.array?.first?["error"]?.string
    let code = RejectionCode.allCases.first { $0.name == name }
    if case .measure(let change) = actions.first { return Self.rule(behind: code, for: change) }
    let rule = receipt["error"]?.bindingRule ?? receipt["orders"]?.array?.first?.bindingRule
    if rule == .gapAllowance || rule == .openGain { return await limits(under: rule) }
    switch code {
    case .badAmount where isReversal, .duplicateReference where isReversal:
      return """
        Nothing was reversed. The number, account and amount must be those of a credited deposit that has not been \
        reversed. A deposit must have opened the account under protocol version 4, and the account must never have signed. \
        From protocol version 5, a quorum can correct any other deposit: `novation validator propose correction`.
        """
    case .duplicateReference where actions.first?.tag == .deposit:
      return """
        If that deposit was reversed by mistake, book it under a new number. If its amount or account was mistyped, \
        see `novation validator propose correction`.
        """
    case .badPrice:
      guard let (order, instrument) = await orderWithInstrument(), let tick = instrument["tick"]?.string else {
        return nil
      }
      return "The price is \(Self.money(order.price)), and the tick size is \(HumanText.decimal(tick))."
        + Self.coinRemark(order, instrument)
    case .outsideBand:
      guard let (order, instrument) = await orderWithInstrument(), let mark = instrument["markPrice"]?.string else {
        return nil
      }
      return "The price is \(Self.money(order.price)), and the mark is \(HumanText.decimal(mark))."
        + Self.coinRemark(order, instrument)
    case .badQuantity:
      guard let (order, instrument) = await orderWithInstrument(), let lot = instrument["lot"]?.string else {
        return nil
      }
      let quantity: String = HumanText.decimal(Decimal.format(order.quantity, scale: Decimal.quantityScale))
      return "The quantity is \(quantity), and the lot size is \(HumanText.decimal(lot))."
    case .insufficientMargin, .marginCall:
      guard let margin = await currentMargin() else { return nil }
      let figures: [String] = [margin.equity, margin.initial, margin.excess].map { HumanText.decimal($0) }
      let sentence: String =
        "Without this request, equity is \(figures[0]) USD, initial margin \(figures[1]) and excess \(figures[2])."
      guard name == RejectionCode.insufficientMargin.name else { return sentence }
      let answer: JSONValue? = if !isSealed, let order { await whatIf(resting: order) } else { nil }
      let addOn: String? = await outageAddOn(beside: margin, whatIf: answer)
      let raises = await MeasuresInForce(asking: api).marginRaises.sentences
      let requirement = Self.requirement(receipt["figures"], whatIf: answer)
      return [requirement, sentence, addOn, withdrawable(margin), Self.joined(raises)].compactMap(\.self)
        .joined(separator: " ")
    case .badAmount:
      guard let amount, let balance = await read("accounts", account.hex)?["balances"]?["USD"]?.string else {
        return nil
      }
      return "The amount is \(Self.money(amount)) USD, and the balance is \(HumanText.decimal(balance))."
    case .stalePrice, .noMark, .instrumentNotOpen, .notReducing:
      return Self.joined(await MarketWarnings(asking: api, underlying: symbol).sentences)
    default: return nil
    }
  }

  /// For a rule that the margin figures would not explain.
  private func limits(under rule: BindingRule?) async -> String? {
    guard let margin = await currentMargin() else { return nil }
    let room = rule == .gapAllowance ? LimitsView.gapSentence(margin, symbol: symbol) : nil
    let sentences = [withdrawable(margin), room].compactMap(\.self)
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }

  private func currentMargin() async -> MarginDocument? {
    try? await read("accounts", account.hex)?["margin"]?.decoded(as: MarginDocument.self)
  }

  /// Nil unless the request is a payment.
  private func withdrawable(_ margin: MarginDocument) -> String? {
    guard amount != nil, let most = LimitsView.withdrawable(margin) else { return nil }
    return "At most \(most) USD can leave the account now."
  }

  /// The underlying of the request's only order.
  private var symbol: String? {
    let place = order.map { Int($0.instrument.underlying) }
    return terms.underlyings.enumerated().first { $0.offset == place }?.element.symbol
  }

  /// The usual hints are for traders.
  var replacesHint: Bool { actions.first?.tag == .measure }

  private static func rule(behind code: RejectionCode?, for change: MeasureChange) -> String? {
    switch (code, change) {
    case (.notAuthorized, .impose), (.unknownAccount, .impose):
      "Sign as the risk manager, whom `novation query parameters` names. The listing authority can halt, but not raise margin or doubt a price."
    case (.notAuthorized, .lift), (.unknownAccount, .lift):
      "The listing authority lifts its own measures. All others need a quorum: `novation validator propose lift`."
    case (.tooEarly, _):
      "The risk manager can begin this measure once in six hours. A quorum can impose it now: `novation validator propose confirm`."
    case (.badTerms, .impose):
      "The risk manager's measure must be stricter than those in `novation status`, and last at most an hour."
    case (.badTerms, .lift):
      "The underlying has no halt or reduce-only measure. Resume by name what was halted by name."
    case (.notOnShard, _): "Send it to the anchor, whose measures a shard follows."
    default: nil
    }
  }

  private static func joined(_ sentences: [String]) -> String? {
    sentences.isEmpty ? nil : sentences.map { $0 + "." }.joined(separator: " ")
  }

  /// From the receipt's figures, or else from the answer to the same question. Nil if the account is covered by now.
  private static func requirement(_ figures: JSONValue?, whatIf answer: JSONValue?) -> String? {
    func amount(_ document: JSONValue?, _ key: String) -> Amount? {
      document.flatMap { Decimal.parse($0.text(key), scale: Decimal.moneyScale) }
    }
    let after: JSONValue? = answer?["after"]
    let supposed: Amount? = amount(after, "initial")?.saturatingAdding(amount(after, "outageAddOn") ?? 0)
    guard let required = amount(figures, "requiredMargin") ?? supposed,
      let equity = amount(figures, "equity") ?? amount(after, "equity"), let shortfall = required.subtracting(equity),
      shortfall > 0
    else { return nil }
    return "With this request, the account needs a margin of \(money(required)) USD, and is \(money(shortfall)) short."
  }

  /// DSR-7: what the add-on has to do with a refusal for margin; nil if nothing.
  private func outageAddOn(beside margin: MarginDocument, whatIf answer: JSONValue?) async -> String? {
    if let answer {
      guard answer["covered"]?.bool == true, answer["coversOutageAddOn"]?.bool == false,
        let after = try? answer["after"]?.decoded(as: MarginDocument.self)
      else { return nil }
      let excess = HumanText.decimal(after.excess)
      let addOn = OutageAddOnView.addOn(after)
      return "With it, the excess would be \(excess), below the outage add-on of \(addOn)."
    }
    if OutageAddOnView.isCharged(margin) {
      let (addOn, available): (String, String) = (OutageAddOnView.addOn(margin), OutageAddOnView.available(margin))
      return "The outage add-on of \(addOn) leaves \(available) for new risk and withdrawals."
    }
    guard amount == nil else { return nil }
    // The account has no add-on yet, but the request may have given it or its counterparty one.
    for symbol in terms.underlyings.map(\.symbol) {
      guard let rate = await read("reliability", symbol)?["addOnPpm"]?.integer, rate > 0 else { continue }
      return "New risk in \(symbol) must also cover an outage add-on of \(OutageAddOnView.percent(rate)) of net delta."
    }
    return nil
  }

  private func whatIf(resting order: PlaceOrder) async -> JSONValue? {
    let resting: JSONValue = .object([
      "instrument": .string(InstrumentName.format(order.instrument, underlyings: terms.underlyings)),
      "side": .string(order.side == .buy ? "buy" : "sell"),
      "quantity": .string(Decimal.format(order.quantity, scale: Decimal.quantityScale)),
      "price": .string(Decimal.format(order.price, scale: Decimal.moneyScale)),
    ])
    return try? await api.ask(
      RequestPath("margin", "what-if").with("consistency", "local"),
      .object(["account": .string(account.hex), "orders": .array([resting])]), timeout: .seconds(2))
  }

  private var order: PlaceOrder? {
    if actions.count == 1, case .place(let order) = actions[0] { order } else { nil }
  }

  private var amount: Amount? {
    switch actions.count == 1 ? actions[0] : nil {
    case .transfer(_, let amount), .withdraw(let amount, _, _), .postBond(let amount): amount
    default: nil
    }
  }

  private func orderWithInstrument() async -> (PlaceOrder, JSONValue)? {
    let everything: RequestPath = RequestPath("instruments").with("consistency", "local")
    let listed: JSONValue? = isSealed ? try? await api.read(everything, timeout: .seconds(2)) : nil
    guard let order else { return nil }
    let name: String = InstrumentName.format(order.instrument, underlyings: terms.underlyings)
    let instrument: JSONValue? =
      isSealed
      ? listed?["instruments"]?.array?.first { $0["name"]?.string == name }
      : await read("instruments", name)?["instrument"]
    return instrument.map { (order, $0) }
  }

  private func read(_ collection: String, _ name: String) async -> JSONValue? {
    try? await api.read(RequestPath(collection, name).with("consistency", "local"), timeout: .seconds(2))
  }

  private static func coinRemark(_ order: PlaceOrder, _ instrument: JSONValue) -> String {
    CoinPriceCheck.remark(on: order.price, instrument).map { " Note that \($0)." } ?? ""
  }

  private static func money(_ amount: Amount) -> String {
    HumanText.decimal(Decimal.format(amount, scale: Decimal.moneyScale))
  }
}
