// Market orders of `novation order place`.

import ArgumentParser
import Clearing
import Client
import Platform
import Primitives

struct MarketOptions: ParsableArguments {
  @Flag(help: "Trade at the best prices instead of --price, unless they are far from the mark; any rest is cancelled.")
  var market = false
  @Option(
    help: "With --market: maximum slippage from the best price of other accounts, with a % sign. (default: 1%)",
    transform: Self.percent)
  var protection: Int64?

  func validate() throws {
    if protection != nil, !market { throw ValidationError("--protection needs --market.") }
  }

  func price(_ side: Side, _ instrument: String, by signing: SigningOptions, isSealed: Bool) async throws -> Price {
    let account = try signing.account()
    let terms = try await signing.terms()
    let id = try terms.instrument(instrument)
    let (api, protection): (NodeAPI, Int64) = (signing.submit.socket.api, protection ?? 10_000)
    do {
      if isSealed {
        return try await api.listedMarketPrice(
          side, id, protection: protection, terms: terms, timeout: signing.duration)
      }
      return try await api.marketPrice(
        side, id, for: account, protection: protection, terms: terms, timeout: signing.duration)
    } catch {
      // An older state, which the node may propose, is no basis for a price.
      let hint = error.hint?.contains("--consistency") == true ? "see `novation status`, and try again" : error.hint
      throw CommandFailure(error.code, "no order was sent: \(error.message)", hint: hint)
    }
  }

  /// In 1e-6. Other options name parts of one, so a bare number could mean either.
  @Sendable private static func percent(_ text: String) throws -> Int64 {
    guard let value: Int64 = try? TypedDecimal.percentage(text, scale: 6), (0..<1_000_000).contains(value) else {
      throw ValidationError("Expected a percentage below 100 with a % sign, such as 1% or 0.5%.")
    }
    return value
  }
}
