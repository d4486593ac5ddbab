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
  func sentence(for receipt: ReceiptDocument) async -> String? {
    let code = RejectionCode.named(receipt.error?.code ?? receipt.orders.first?.error)
    if case .measure(let change) = actions.first { return Self.rule(behind: code, for: change) }
    let rule = receipt.error?.bindingRule ?? receipt.orders.first?.bindingRule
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
      guard let (order, instrument) = await orderWithInstrument() else { return nil }
      return "The price is \(order.price.usdText), and the tick size is \(HumanText.decimal(instrument.tick))."
        + Self.coinRemark(order, instrument)
    case .outsideBand:
      guard let (order, instrument) = await orderWithInstrument(), let mark = instrument.markPrice else {
        return nil
      }
      return "The price is \(order.price.usdText), and the mark is \(HumanText.decimal(mark))."
        + Self.coinRemark(order, instrument)
    case .badQuantity:
      guard let (order, instrument) = await orderWithInstrument() else { return nil }
      let quantity: String = HumanText.decimal(Decimal.format(order.quantity, scale: Decimal.quantityScale))
      return "The quantity is \(quantity), and the lot size is \(HumanText.decimal(instrument.lot))."
    case .insufficientMargin, .marginCall:
      guard let margin = await currentMargin() else { return nil }
      let figures: [String] = [margin.equity, margin.initial, margin.excess].map { HumanText.decimal($0) }
      let sentence: String =
        "Without this request, equity is \(figures[0]) USD, initial margin \(figures[1]) and excess \(figures[2])."
      guard code == .insufficientMargin else { return sentence }
      let answer: MarginAnswerDocument? = if !isSealed, let order { await whatIf(resting: order) } else { nil }
      let addOn: String? = await outageAddOn(beside: margin, whatIf: answer)
      let raises = await MeasuresInForce(asking: api).marginRaises.sentences
      let requirement = Self.requirement(receipt.figures, whatIf: answer)
      return [requirement, sentence, addOn, withdrawable(margin), Self.joined(raises)].compactMap(\.self)
        .joined(separator: " ")
    case .badAmount:
      guard let amount, let balance = await read(AccountDocument.self, "accounts", account.hex)?.balances["USD"] else {
        return nil
      }
      return "The amount is \(amount.usdText) USD, and the balance is \(HumanText.decimal(balance))."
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
    await read(AccountDocument.self, "accounts", account.hex)?.margin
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
  private static func requirement(_ figures: RejectionFiguresDocument?, whatIf answer: MarginAnswerDocument?) -> String?
  {
    let after = answer?.after
    let supposed = Amount(usd: after?.initial)?.saturatingAdding(Amount(usd: after?.outageAddOn) ?? 0)
    guard let required = Amount(usd: figures?.requiredMargin) ?? supposed,
      let equity = Amount(usd: figures?.equity) ?? Amount(usd: after?.equity),
      let shortfall = required.subtracting(equity), shortfall > 0
    else { return nil }
    return
      "With this request, the account needs a margin of \(required.usdText) USD, and is \(shortfall.usdText) short."
  }

  /// DSR-7: what the add-on has to do with a refusal for margin; nil if nothing.
  private func outageAddOn(beside margin: MarginDocument, whatIf answer: MarginAnswerDocument?) async -> String? {
    if let answer {
      guard answer.covered, !answer.coversOutageAddOn else { return nil }
      let excess = HumanText.decimal(answer.after.excess)
      let addOn = OutageAddOnView.addOn(answer.after)
      return "With it, the excess would be \(excess), below the outage add-on of \(addOn)."
    }
    if OutageAddOnView.isCharged(margin) {
      let (addOn, available): (String, String) = (OutageAddOnView.addOn(margin), OutageAddOnView.available(margin))
      return "The outage add-on of \(addOn) leaves \(available) for new risk and withdrawals."
    }
    guard amount == nil else { return nil }
    // The account has no add-on yet, but the request may have given it or its counterparty one.
    for symbol in terms.underlyings.map(\.symbol) {
      guard let rate = await read(ChainReliabilityDocument.self, "reliability", symbol)?.addOnPpm, rate > 0 else {
        continue
      }
      return "New risk in \(symbol) must also cover an outage add-on of \(OutageAddOnView.percent(rate)) of net delta."
    }
    return nil
  }

  private func whatIf(resting order: PlaceOrder) async -> MarginAnswerDocument? {
    let question = WhatIfDocument(resting: order, of: account, underlyings: terms.underlyings)
    let path = RequestPath("margin", "what-if").with("consistency", "local")
    return try? await api.answer(MarginAnswerDocument.self, at: path, to: question, timeout: .seconds(2)).document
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

  private func orderWithInstrument() async -> (PlaceOrder, InstrumentDocument)? {
    let everything = RequestPath("instruments").with("consistency", "local")
    let listed = isSealed ? try? await api.read(InstrumentsDocument.self, at: everything, timeout: .seconds(2)) : nil
    guard let order else { return nil }
    let name = InstrumentName.format(order.instrument, underlyings: terms.underlyings)
    let instrument =
      isSealed
      ? listed?.contracts.first { $0.name == name }
      : await read(InstrumentReadDocument.self, "instruments", name)?.instrument
    return instrument.map { (order, $0) }
  }

  private func read<Document: Decodable>(_ type: Document.Type, _ collection: String, _ name: String) async -> Document?
  {
    try? await api.read(type, at: RequestPath(collection, name).with("consistency", "local"), timeout: .seconds(2))
  }

  private static func coinRemark(_ order: PlaceOrder, _ instrument: InstrumentDocument) -> String {
    CoinPriceCheck.remark(on: order.price, instrument).map { " Note that \($0)." } ?? ""
  }
}
