// A trader tries to list combos with and without a leg of the ratio 1 (SPREAD-1).
//
//   combos version=N

import Clearing
import Primitives

struct ComboRun {
  /// Monday, 5 January 2026, 08:00 UTC.
  private static let start: Timestamp = 1_767_600_000 * Duration64.second

  private let version: ProtocolVersion

  init(_ settings: inout RunSettings) throws(RunFault) { version = try settings.version() }

  func play(_ recorder: Recorder) {
    let keys = (0..<4).map { PublicKey(words: (0xabcd, 0, 5, $0)) }
    let trader = keys[3]
    let futures = [1, 2].compactMap {
      InstrumentID(underlying: 0, kind: .future, expiry: Self.start + $0 * Duration64.day, strike: 0)
    }
    let genesis = MarketGenesis(
      network: "test", time: Self.start, clockRate: 1, underlyings: [UnderlyingTerms(symbol: "BTC")],
      listings: futures.map { Listing(instrument: $0, tick: 1_000, lot: 1) }, custodian: keys[0],
      listingAuthority: keys[1], validators: [keys[2]],
      accounts: [FundedAccount(account: AccountID(trader), amount: 1_000_000_000)], liquidation: .off,
      trading: TradingRules())
    let actions = [[1, -2], [3, -10], [4, -6]].map { (ratios: [Int64]) in
      Action.createCombo(zip(futures, ratios).map { ComboLeg(instrument: $0, ratio: $1) })
    }
    let transaction = Transaction(
      chain: .zero, signer: trader, nonce: Nonce.make(time: Self.start, random: 1),
      expiry: Self.start + Duration64.minute, clientID: nil, mode: .bestEffort, actions: actions)
    let input = TransactionInput(hash: Digest(words: (1, 0, 0, 0)), transaction: transaction, signatureValid: true)
    var inputs = RunInputs(genesis: genesis, chain: .zero, version: version)
    inputs.steps = [.block(BlockInput(height: 1, timestamp: Self.start, transactions: [input]))]
    inputs.play(recorder)
  }
}
