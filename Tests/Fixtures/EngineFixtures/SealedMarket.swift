// A test market with sealing on. It plays the barrier's part: it keeps each envelope's body and hands it over at the opening.

import Audits
import Clearing
import Governance
import Ledger
import Primitives
import SealQueue
import Testing
import Wire

final class SealedMarket {
  static let firstKey = key(900)
  static let fee: Amount = 10_000

  let market: Market
  var activeKey: PublicKey? = firstKey
  var bodies: [Digest: [UInt8]] = [:]

  var house: ClearingHouse { market.house }
  var outcomes: [TransactionOutcome] { market.result.outcomes }
  var events: [EventKind] { market.result.events.map(\.kind) }

  init(
    _ genesis: MarketGenesis = Market.genesis(), parameters: [Parameter: Int64] = [:],
    version: ProtocolVersion = newestProtocolVersion
  ) {
    let values = parameters.merging([.sealing: 1]) { given, _ in given }.map { ParameterValue($0, $1) }
    let validators = Market.validators.enumerated().map {
      Validator(name: "v\($0)", key: $1, host: "10.0.0.\($0)", port: 7000)
    }
    market = Market(genesis, priced: false)
    market.house = ClearingHouse(
      genesis: genesis, chain: Market.chain, validators: validators, version: version, parameters: values)
    market.house.sealGenesis(into: &market.genesisChanges)
    market.price()
  }

  /// An envelope with a valid proof. The engine never reads a payload, so this one has only the right size.
  func envelope(
    _ signer: PublicKey, _ actions: [Action], for account: AccountID? = nil, mode: TransactionMode = .bestEffort,
    client: UInt64? = nil, payloadBytes: Int = 400
  ) -> TransactionInput {
    let envelope = Envelope(key: activeKey ?? Self.firstKey, payload: Array(repeating: 7, count: payloadBytes))
    var transaction = market.transaction(signer, [.sealed(envelope)], mode: mode, client: client)
    transaction.account = account ?? transaction.account
    var input = market.input(transaction)
    input.isSealValid = true
    bodies[input.hash] = SealedBody.encode(actions)
    return input
  }

  func plain(_ signer: PublicKey, _ actions: Action..., client: UInt64? = nil) -> TransactionInput {
    market.input(market.transaction(signer, actions, client: client))
  }

  /// The observations of a round at the market's time.
  func prices(_ btc: Int64) -> [TransactionInput] {
    Market.validators.map { plain($0, .observe(market.observation(btc, 4_000))) }
  }

  /// Applies a block and checks every invariant.
  func block(_ inputs: [TransactionInput] = [], mayClose: Bool = true, verdict: BatchVerdict = .waiting) {
    market.height += 1
    let sealing = SealingInput(key: activeKey, mayClose: mayClose, verdict: verdict)
    market.house.apply(
      BlockInput(
        height: market.height, timestamp: market.time, transactions: inputs, sealing: sealing,
        detectsOutages: market.detectsOutages),
      into: &market.result)
    let violations = market.house.checkInvariants() + market.house.checkEvents(market.result.events)
    #expect(violations.isEmpty, "\(violations)")
    market.house.releaseBlock()
  }

  /// A block that queues envelopes without closing.
  func queue(_ inputs: TransactionInput...) { block(inputs, mayClose: false) }

  var opening: BatchVerdict { .opened(house.sealedBatch?.envelopes.map { bodies[$0.transaction] } ?? []) }

  func open(with inputs: [TransactionInput] = []) {
    #expect(house.sealLock != nil)
    block(inputs, verdict: opening)
  }

  /// Why a block refuses this one input; nil if it is queued or executed.
  func refusal(_ input: TransactionInput) -> RejectionCode? {
    queue(input)
    return outcomes.first?.rejection
  }

  func restart() { market.house = restarted(&market.house) }

  func cash(_ account: AccountID) -> Amount { house.market.portfolios.tables.accounts[AccountKey(account)]?.cash ?? 0 }
  func cash(_ signer: PublicKey) -> Amount { cash(AccountID(signer)) }
  var insurance: Amount { cash(SystemAccount.insurance.id) }
}

/// An engine with the same records and no cache.
func restarted(_ house: inout ClearingHouse) -> ClearingHouse {
  var dump = Dump()
  house.visitTables(&dump)
  var fresh = ClearingHouse(restoring: house.genesis, chain: house.chain)
  for pair in dump.pairs {
    var load = LoadRecord(table: pair.table, key: pair.key, value: pair.value ?? [])
    fresh.visitTables(&load)
    #expect(load.isTaken && load.error == nil)
  }
  fresh.rebuildIndices()
  return fresh
}

/// An order for the test market's future.
func futureOrder(
  _ side: Side, _ lots: Quantity, at dollars: Int64 = 100_000, postOnly: Bool = false, client: UInt64? = nil
) -> Action {
  .place(
    PlaceOrder(
      instrument: Market.future(), side: side, quantity: lots, price: usd(dollars), postOnly: postOnly, clientID: client
    ))
}
