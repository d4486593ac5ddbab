// Market orders of `novation order place`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct MarketOptions: ParsableArguments {
  @Flag(help: "Trade at the best prices instead of --price, unless they are far from the mark; any rest is cancelled.")
  var market = false
  @Option(
    help: """
      With --market: maximum slippage from the best price of other accounts, with a % sign. For --stop or \
      --take-profit it sets a limit that far from their level. (default: 1%, and none for a stop or take-profit)
      """,
    transform: Self.percent)
  var protection: Int64?

  private var slippage: Int64 { protection ?? 10_000 }

  func validate() throws {
    if protection != nil, !market { throw ValidationError("--protection needs --market.") }
  }

  func price(_ side: Side, _ instrument: String, by signing: SigningOptions, terms: NetworkTerms, isSealed: Bool)
    async throws -> Price
  {
    let account = try signing.account()
    let id = try terms.instrument(instrument)
    let api = try signing.submit.api(isSealed: isSealed)
    do {
      if isSealed {
        return try await api.listedMarketPrice(
          side, id, protection: slippage, terms: terms, timeout: signing.duration)
      }
      return try await api.marketPrice(
        side, id, for: account, protection: slippage, terms: terms, timeout: signing.duration)
    } catch {
      throw Self.unsent(error)
    }
  }

  /// The limits of market orders that wait for a trigger.
  func limits(
    in instrument: String, watching source: TriggerSource, by signing: SigningOptions, terms: NetworkTerms,
    isSealed: Bool
  )
    async throws -> StopMarketLimits
  {
    let id = try terms.instrument(instrument)
    do throws(CommandFailure) {
      return try await signing.submit.api(isSealed: isSealed).stopMarketLimits(
        id, source: source, protection: slippage, isSealed: isSealed, terms: terms, timeout: signing.duration)
    } catch {
      throw Self.unsent(error)
    }
  }

  /// The failure for the receipt of a market order that has left a part unfilled. That order is the receipt's first.
  static func shortfall(in receipt: ReceiptDocument) -> CommandFailure? {
    guard let order = receipt.orders.first, order.state == "cancelled" else { return nil }
    let filled = printable(HumanText.decimal(order.filled))
    let remaining = printable(HumanText.decimal(order.remaining))
    return CommandFailure(
      .unfilled, "the market order has filled \(filled), and the other \(remaining) are cancelled",
      hint: "look at the book before you place an order for the rest")
  }

  private static func unsent(_ failure: CommandFailure) -> CommandFailure {
    CommandFailure(failure.code, "no order was sent: \(failure.message)", hint: failure.hint)
  }

  /// In 1e-6. Other options name parts of one, so a bare number could mean either.
  @Sendable private static func percent(_ text: String) throws -> Int64 {
    guard let value: Int64 = try? TypedDecimal.percentage(text, scale: 6), (0..<1_000_000).contains(value) else {
      throw ValidationError("Expected a percentage below 100 with a % sign, such as 1% or 0.5%.")
    }
    return value
  }
}
