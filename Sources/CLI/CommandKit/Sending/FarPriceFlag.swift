// The command's use of `PriceGuard`, and the flag that overrides it.

package import ArgumentParser
package import Client

package struct FarPriceFlag: ParsableArguments {
  @Flag(help: ArgumentHelp("Send a price that is far from the mark.", visibility: .hidden))
  package var allowFarPrice: Bool = false

  package init() {}

  /// Nil if this flag or `--no-strict` skips the check.
  package func priceGuard(_ strictness: StrictFlag, at api: NodeAPI, terms: NetworkTerms, timeout: Duration)
    -> PriceGuard?
  {
    guard strictness.isStrict, !allowFarPrice else { return nil }
    return PriceGuard(api: api, terms: terms, timeout: timeout, override: "add --allow-far-price")
  }
}
