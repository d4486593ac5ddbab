// The keys and the genesis of a simulated network.

import Clearing
package import Execution
import Governance
import Primitives
package import Sodium
import Threshold

package struct Identities {
  /// Of the genesis, then those that may become validators.
  let validators: [Signer]
  let traders: [Signer]
  let custodian: Signer
  let authority: Signer
  /// Sends the transfers that probe liveness. It holds no positions, so stale prices do not stop it.
  package let prober: Signer
  package let genesis: Genesis

  /// 2026-01-05 08:00 UTC, a whole hour.
  static let epoch: Timestamp = 1_767_600_000 * Duration64.second

  package init(_ options: SimulationOptions) {
    let scheme = options.signatures
    validators = (0..<options.validators + options.joiners).map { Self.signer(UInt64($0 + 1), scheme) }
    traders = (0..<options.load.traders).map { Self.signer(UInt64(1000 + $0), scheme) }
    custodian = Self.signer(2001, scheme)
    authority = Self.signer(2002, scheme)
    prober = Self.signer(2003, scheme)
    let keys = validators.prefix(options.validators).map(\.publicKey)
    var market = MarketGenesis(
      network: "test", time: Self.epoch, clockRate: options.load.clockRate,
      underlyings: [UnderlyingTerms(symbol: "BTC"), UnderlyingTerms(symbol: "ETH")], listings: Self.listings(),
      custodian: custodian.publicKey, listingAuthority: authority.publicKey, validators: keys,
      accounts: traders.enumerated().map {
        FundedAccount(account: AccountID($0.element.publicKey), amount: options.load.funds >> Int64(min($0.offset, 20)))
      } + [FundedAccount(account: AccountID(prober.publicKey), amount: 1_000_000)],
      liquidation: LiquidationParameters())
    if options.load.surfaces != nil { market.risk.surfaceMove = 150_000 }
    if options.usesAllSystems { market.custody = CustodyUsers.terms }
    genesis = Genesis(
      name: "simulation",
      validators: keys.enumerated().map {
        // Who leaves and comes back needs an address that nobody else has (V3).
        GenesisValidator(
          name: "v\($0.offset)", key: $0.element, host: options.joiners > 0 ? "v\($0.offset)" : "host", port: 1,
          data: OperatorData(operatorName: options.handovers?.operatorName(of: $0.offset) ?? ""))
      }, market: market, keys: KeyScheduleSettings(epochBlocks: options.epochBlocks), version: options.version,
      parameters: (options.keyLoss?.parameters ?? []) + (options.sealing?.parameters(at: options.version) ?? [])
        + options.fallbackParameters + (options.handovers?.parameters ?? []))
  }

  package static func signer(_ number: UInt64, _ scheme: SignatureScheme) -> Signer {
    if scheme == .ed25519 {
      var seed = [UInt8](repeating: 7, count: 32)
      for place in 0..<8 { seed[place] = UInt8(truncatingIfNeeded: number >> UInt64(8 * place)) }
      if let key = SigningKey(seed: seed) { return .ed25519(key) }
    }
    return .standIn(PublicKey(words: (0x5eed, 0, 0, number)))
  }

  /// Options and a future of each underlying for expiries after one, two, four and eight hours of market time.
  static func listings() -> [Listing] {
    [1, 2, 4, 8].flatMap { listings(expiry: epoch + $0 * Duration64.hour) }
  }

  static func listings(expiry: Timestamp) -> [Listing] {
    var listings: [Listing] = []
    for (underlying, base) in [100_000, 4_000].enumerated() as EnumeratedSequence<[Int64]> {
      for (kind, percent) in [(.call, 100), (.put, 100), (.put, 90), (.call, 110), (.future, 0)]
        as [(InstrumentKind, Int64)]
      {
        let strike = base * percent / 100 * 1_000_000
        guard
          let id = InstrumentID(underlying: UInt8(underlying), kind: kind, expiry: expiry, strike: strike)
        else { continue }
        listings.append(Listing(instrument: id, tick: 10_000, lot: 1))
      }
    }
    return listings
  }
}
