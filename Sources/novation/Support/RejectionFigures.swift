// A receipt gives only the code of a rejection. This finds the value that was rejected and the limit that it broke.

import Clearing
import Client
import Platform
import Primitives

struct RejectionFigures {
  let api: NodeAPI
  let terms: NetworkTerms
  let account: AccountID
  let actions: [Action]

  /// One sentence, or nil if there is nothing to add or the node does not answer promptly.
  func sentence(for receipt: JSONValue) async -> String? {
    let name: String? = receipt["error"]?["code"]?.string ?? receipt["orders"]?.array?.first?["error"]?.string
    switch RejectionCode.allCases.first(where: { $0.name == name }) {
    case .badPrice:
      guard let order, let tick = await instrument(of: order)?["tick"]?.string else { return nil }
      return "The price is \(Self.money(order.price)), and the tick size is \(HumanText.decimal(tick))."
    case .outsideBand:
      guard let order, let mark = await instrument(of: order)?["markPrice"]?.string else { return nil }
      return "The price is \(Self.money(order.price)), and the mark is \(HumanText.decimal(mark))."
    case .badQuantity:
      guard let order, let lot = await instrument(of: order)?["lot"]?.string else { return nil }
      let quantity: String = HumanText.decimal(Decimal.format(order.quantity, scale: Decimal.quantityScale))
      return "The quantity is \(quantity), and the lot size is \(HumanText.decimal(lot))."
    case .insufficientMargin, .marginCall:
      guard let margin = await read("accounts", account.hex)?["margin"] else { return nil }
      let figures: [String] = ["equity", "initial", "excess"].map { HumanText.decimal(margin.text($0)) }
      return "Without this request, equity is \(figures[0]) USD, initial margin \(figures[1]) and excess \(figures[2])."
    case .badAmount:
      guard let amount, let balance = await read("accounts", account.hex)?["balances"]?["USD"]?.string else {
        return nil
      }
      return "The amount is \(Self.money(amount)) USD, and the balance is \(HumanText.decimal(balance))."
    default: return nil
    }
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

  private func instrument(of order: PlaceOrder) async -> JSONValue? {
    await read("instruments", InstrumentName.format(order.instrument, underlyings: terms.underlyings))?["instrument"]
  }

  private func read(_ collection: String, _ name: String) async -> JSONValue? {
    try? await api.read(RequestPath(collection, name).with("consistency", "local"), timeout: .seconds(2))
  }

  private static func money(_ amount: Amount) -> String {
    HumanText.decimal(Decimal.format(amount, scale: Decimal.moneyScale))
  }
}
