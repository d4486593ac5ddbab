// The command's use of `PriceGuard`, and the flag that overrides it.

package import ArgumentParser
package import Client
import Platform

package struct FarPriceFlag: ParsableArguments {
  @Flag(
    help: ArgumentHelp("Send a price that is far from the mark, or looks as if it were in coin.", visibility: .hidden))
  package var allowFarPrice: Bool = false

  package init() {}

  /// Runs a check unless the flag is given, and prints its warnings.
  package func check(
    at api: NodeAPI, terms: NetworkTerms, _ check: (PriceGuard) async throws -> [String]
  ) async throws {
    guard !allowFarPrice else { return }
    let prices = PriceGuard(api: api, terms: terms, override: "add --allow-far-price", isStrictOnCoinPrices: true)
    let warnings = try await check(prices)
    for warning in warnings { Terminal.warn(warning) }
  }
}
