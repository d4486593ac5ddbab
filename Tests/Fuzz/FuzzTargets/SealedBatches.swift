// The engine's side of sealed orders: envelopes, bodies and queue records from any bytes, and batches of any bodies.

import Audits
import Clearing
import Governance
import Ledger
import Primitives
import SealQueue
import Wire

extension FuzzTarget {
  private static let sealingKey: PublicKey = Market.authority

  /// Two orders that trade, and every other kind of sealable action.
  private static var sampleBodies: [[UInt8]] {
    func order(_ side: Side, client: UInt64? = nil) -> PlaceOrder {
      PlaceOrder(instrument: Market.future, side: side, quantity: 3, price: 100_000_000_000, clientID: client)
    }
    let option: PlaceOrder = PlaceOrder(instrument: Market.option(100_000), side: .buy, quantity: 100, price: 0)
    let stop: TriggerOrder = TriggerOrder(
      order: order(.sell), source: .mark, condition: .atOrBelow, level: 99_000_000_000)
    let bodies: [[Action]] = [
      [.place(order(.sell, client: 7)), .amend(AmendOrder(order: .client(7), quantity: 2, price: 100_000_000_000))],
      [.place(order(.buy)), .placeInVolatility(VolatilityOrder(order: option, volatility: 500_000))],
      [.trigger(stop), .linked(LinkedOrders(kind: .oneTriggersOther, order: order(.buy), triggers: [stop]))],
      [.cancel(.all)],
    ]
    return bodies.map(SealedBody.encode)
  }

  private static func envelope(payloadBytes: Int, signer: PublicKey, at time: Timestamp, salt: UInt64) -> Transaction {
    let envelope: Envelope = Envelope(key: sealingKey, payload: Array(repeating: 1, count: payloadBytes))
    return Transaction(
      chain: Market.chain, signer: signer, nonce: Nonce.make(time: time, random: salt),
      expiry: time + Duration64.second, clientID: salt % 3 == 0 ? salt % 8 : nil,
      mode: salt % 2 == 0 ? .bestEffort : .allOrNothing, actions: [.sealed(envelope)])
  }

  static let sealedBatches: [FuzzTarget] = [
    decoder("sealed-transaction", { [envelope(payloadBytes: 400, signer: sealingKey, at: Market.start, salt: 0)] }) {
      guard let envelope = $0.envelope else { return }
      precondition((1...16).contains(envelope.feeUnits), "a fee beyond its bounds")
      let label: EnvelopeLabel = $0.label(for: envelope.key)
      precondition((try? WireReader.decode(EnvelopeLabel.self, from: label.wireBytes)) == label, "an ambiguous label")
    },
    FuzzTarget("sealed-body", seeds: { sampleBodies }) { bytes in
      guard let actions = try? SealedBody.decode(bytes) else { return }
      precondition(SealedBody.encode(actions) == bytes, "two byte strings stand for one body")
      precondition((1...SealLimits.actions).contains(actions.count) && actions.allSatisfy(\.isSealable))
    },
    // Each step is a byte of choices, a byte of pause, and a body.
    FuzzTarget(
      "sealed-batch",
      seeds: {
        let steps: [[UInt8]] = sampleBodies.enumerated().map {
          [UInt8(truncatingIfNeeded: $0 * 37), 1] + (Script.encode($1) ?? [])
        }
        return steps + [steps.flatMap { $0 }]
      }, run: runBatches),
  ]

  private static let pricedHouse: ClearingHouse = {
    var house: ClearingHouse = ClearingHouse(
      genesis: Market.genesis, chain: Market.chain, parameters: [ParameterValue(.sealing, 1)])
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    let time: Timestamp = house.timestamp + Duration64.second
    var script: Script = Script(Array(Market.scripts[0].dropFirst(2)))
    let prices: [TransactionInput] = (0..<3).compactMap { Market.input(&script, at: time, salt: $0) }
    var result: BlockResult = BlockResult()
    house.apply(BlockInput(height: 1, timestamp: time, transactions: prices), into: &result)
    house.releaseBlock()
    precondition(house.statistics.rounds > 0, "the first script no longer begins with prices")
    return house
  }()

  @Sendable private static func runBatches(_ bytes: [UInt8]) {
    var (script, house): (Script, ClearingHouse) = (Script(bytes), pricedHouse)
    var bodies: [Digest: [UInt8]] = [:]
    var time: Timestamp = house.timestamp
    for salt in UInt64(0)..<64 where !script.isAtEnd || house.sealLock != nil {
      let (choices, pause): (UInt8, Int64) = (script.byte(), Int64(script.byte()))
      time += pause * pause * 25 * Duration64.millisecond
      let hash: Digest = Digest(words: (salt, 2, 2, 2))
      let body: [UInt8] = script.bytes()
      bodies[hash] = body
      let sent: Transaction = envelope(
        payloadBytes: body.count, signer: Market.traders[Int(choices) % 3], at: time, salt: salt)
      let input: TransactionInput = TransactionInput(
        hash: hash, transaction: sent, signatureValid: true, isSealValid: choices != 255)
      let opened: BatchVerdict = .opened(house.sealedBatch?.envelopes.map { bodies[$0.transaction] } ?? [])
      let verdict: BatchVerdict = choices & 0x30 == 0x30 ? .waiting : choices & 0x38 == 0x28 ? .abandoned : opened
      let isHeld: Bool = house.sealLock != nil && verdict == .waiting
      let sealing: SealingInput = SealingInput(
        key: choices == 254 ? nil : sealingKey, mayClose: choices & 0x40 == 0, verdict: verdict)
      let block: BlockInput = BlockInput(
        height: house.height + 1, timestamp: time, transactions: isHeld || body.isEmpty ? [] : [input], sealing: sealing
      )
      var (first, again): (BlockResult, BlockResult) = (BlockResult(), BlockResult())
      var undone: [RecordChange] = []
      house.apply(block, into: &first)
      house.rollbackBlock(into: &undone)
      house.apply(block, into: &again)
      precondition(again.changes == first.changes && again.outcomes == first.outcomes, "a block done again differs")
      house.releaseBlock()
      let violations: [Violation] = house.checkInvariants()
      precondition(violations.isEmpty, "\(violations)")
    }
  }
}
