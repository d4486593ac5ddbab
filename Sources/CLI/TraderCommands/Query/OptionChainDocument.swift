// What `novation chain --json` prints.

import APIModel

struct OptionChainDocument: Encodable {
  struct Expiry: Encodable {
    let expiry: String
    /// As in an instrument's name, such as 27MAR26.
    let name: String
    let forward: String
    let days: String
    let rows: [Row]
    /// As in `OracleDocument.Expiry`. Null for an expiry without prices.
    @Nullable var origin: String?
    @Nullable var observedAt: String?
  }

  struct Row: Encodable {
    let strike: String
    @Nullable var call: Contract?
    @Nullable var put: Contract?
  }

  /// The prices of one option, with the node's volatility and Greeks. Vega is per volatility point, and theta per day.
  struct Contract: Codable {
    let instrument: String
    let openInterest: String
    @Nullable var bid: String?
    @Nullable var ask: String?
    @Nullable var bidVolatility: String?
    @Nullable var askVolatility: String?
    @Nullable var mark: String?
    @Nullable var volatility: String?
    @Nullable var delta: String?
    @Nullable var gamma: String?
    @Nullable var vega: String?
    @Nullable var theta: String?
  }

  let underlying: String
  let index: String
  let marketTime: String
  let height: UInt64
  let stateRoot: String
  let consistency: String
  let marketWarnings: [String]
  let expiries: [Expiry]
}
