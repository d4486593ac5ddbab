// SEAL-9 under random traffic: what a batch does is fixed at its close, whatever happens before it opens.

import Audits
import TestSupport
import Clearing
import Governance
import Ledger
import Primitives
import SealQueue
import Testing
import Wire

@testable import EngineFixtures

/// Random blocks in which many transactions are envelopes.
private struct SealedTraffic {
  var chaos: Chaos
  var key = SealedMarket.firstKey
  var bodies: [Digest: [UInt8]] = [:]
  private var changes: UInt64 = 0

  init(seed: UInt64, time: Timestamp) {
    chaos = Chaos(seed: seed)
    (chaos.delegates, chaos.waits, chaos.time) = (seed % 2 == 0, true, time)
  }

  func opening(_ house: ClearingHouse) -> BatchVerdict {
    .opened(house.sealedBatch?.envelopes.map { bodies[$0.transaction] } ?? [])
  }

  mutating func block(_ house: ClearingHouse, verdict: BatchVerdict) -> BlockInput {
    var block = chaos.block(house, count: 8)
    if chaos.random.below(20) == 0 { key = PublicKey(words: (chaos.random.next(), 0, 0, 0)) }
    for _ in 0..<chaos.random.below(6) { block.transactions.append(envelope(house)) }
    if chaos.random.below(3) == 0 { block.transactions += motion(house) }
    block.sealing = SealingInput(key: key, mayClose: chaos.random.below(4) != 0, verdict: verdict)
    return block
  }

  private mutating func envelope(_ house: ClearingHouse) -> TransactionInput {
    chaos.signer = chaos.pick(chaos.traders)
    var actions = (0..<6).map { _ in chaos.action(house.statistics.nextOrder) }.filter(\.isSealable)
    // Random orders rarely cross.
    if chaos.random.below(2) == 0 { actions.append(futureOrder(chaos.pick([.buy, .sell]), 3, at: chaos.index)) }
    let payload = [UInt8](repeating: 0, count: chaos.pick([400, 1_168, 4_240]))
    var transaction = chaos.transaction(chaos.signer, [.sealed(Envelope(key: key, payload: payload))])
    if chaos.random.below(8) == 0 { transaction.expiry = chaos.time }
    if chaos.delegates, chaos.random.below(4) == 0 { transaction.account = AccountID(chaos.pick(chaos.traders)) }
    var input = signed(transaction)
    input.isSealValid = chaos.random.below(20) != 0
    if chaos.random.below(20) != 0 { bodies[input.hash] = SealedBody.encode(actions) }
    return input
  }

  /// A quorum's decision, which takes effect in a later block: a parameter's value, or a new validator.
  private mutating func motion(_ house: ClearingHouse) -> [TransactionInput] {
    changes += 1
    let parameter = chaos.pick(Parameter.allCases)
    let range = parameter.terms.range
    var change = ValidatorChange.parameter(ParameterValue(parameter, chaos.pick([range.lowerBound, range.upperBound])))
    if parameter == .sealing, house.isSealingOn == (chaos.random.below(4) != 0) {
      let member = PublicKey(words: (changes, 1, 2, 3))
      change = .add(Validator(name: "new \(changes)", key: member, host: "10.1.0.\(changes)", port: 7000))
    }
    if !house.isSealingOn { change = .parameter(ParameterValue(.sealing, 1)) }
    let actions =
      [Action.proposeChange(change)] + Array(repeating: .approveChange(house.statistics.nextChange), count: 2)
    return zip(Market.validators, actions).map { signed(chaos.transaction($0, [$1])) }
  }

  private mutating func signed(_ transaction: Transaction) -> TransactionInput {
    TransactionInput(
      hash: Digest(words: (chaos.random.next(), 1, 0, 0)), transaction: transaction, signatureValid: true)
  }

  /// A waiting block with any time and any step of governance.
  mutating func waitingBlock(_ house: ClearingHouse) -> BlockInput {
    chaos.time += chaos.pick([0, second, 5 * second, 4 * Duration64.minute, 5 * Duration64.day])
    let conduct = BlockConduct(leader: 0, skipped: [1, 2], spoke: [0], endsEpoch: chaos.random.below(2) == 0)
    return BlockInput(
      height: house.height + 1, timestamp: chaos.time,
      transactions: [TransactionInput(hash: .zero, transaction: nil, signatureValid: false)],
      membership: chaos.pick([[], [.schedule], [.adopt], [.schedule, .adopt], [.fail]]), conduct: conduct,
      leader: chaos.pick(Market.validators), sealing: SealingInput(key: chaos.pick([key, nil])))
  }
}

@Suite struct SealedPropertyTests {
  private func market(_ seed: UInt64) -> Market {
    let genesis = Market.genesis(
      funds: 400_000, liquidation: seed % 2 == 0 ? .off : FuzzTests.rules,
      trading: seed % 3 == 0 ? FuzzTests.trading : TradingRules())
    let market = SealedMarket(genesis).market
    for higher in [Market.option(110_000), Market.future(), Market.option(90_000)] {
      let legs = [Market.option(100_000), higher].sorted()
      market.act(
        Market.alice, .createCombo([ComboLeg(instrument: legs[0], ratio: 1), ComboLeg(instrument: legs[1], ratio: -1)]))
    }
    return market
  }

  private func apply(_ block: BlockInput, to house: inout ClearingHouse) -> BlockResult {
    var result = BlockResult()
    house.apply(block, into: &result)
    let violations = house.checkInvariants() + house.checkEvents(result.events)
    #expect(violations.isEmpty, "block \(block.height): \(violations)")
    return result
  }

  /// The receipts of an opened batch, without the one field that says when it opened.
  private func batchReceipts(_ result: BlockResult) -> [TransactionOutcome] {
    result.outcomes.filter { $0.sealed?.state == .opened }.map {
      var outcome = $0
      outcome.sealed?.openedHeight = nil
      return outcome
    }
  }

  @Test(arguments: TestVolume.first(3, of: [1, 2, 3, 6] as [UInt64]))
  func `SEAL-9: a batch does the same after any waiting blocks, rollbacks and restarts`(seed: UInt64) {
    let market = market(seed)
    var traffic = SealedTraffic(seed: seed, time: market.time)
    var (fills, committees, parameters) = (0, 0, 0)
    for round in 0..<150 {
      if round == 135 { traffic.chaos.time = Market.friday - 6 * second }
      var delayed = market.house
      let result = apply(traffic.block(market.house, verdict: traffic.opening(market.house)), to: &market.house)
      market.house.releaseBlock()
      guard delayed.sealLock != nil else { continue }
      let expected = batchReceipts(result)
      fills += expected.flatMap(\.fills).count
      var other = traffic
      other.chaos.random = traffic.chaos.random.stream(UInt64(round))
      var undone: [RecordChange] = []
      for _ in 0..<other.chaos.random.below(5) {
        switch other.chaos.random.below(5) {
        case 0: delayed = restarted(&delayed)
        case 1:
          _ = apply(
            other.block(delayed, verdict: other.chaos.pick([.abandoned, other.opening(delayed)])), to: &delayed)
          delayed.rollbackBlock(into: &undone)
        default:
          let committee = delayed.committeeNumber
          let waited = apply(other.waitingBlock(delayed), to: &delayed)
          if delayed.committeeNumber != committee { committees += 1 }
          if waited.changes.contains(where: { $0.table == GovernanceTable.parameters }) { parameters += 1 }
        }
      }
      let late = apply(other.block(delayed, verdict: other.opening(delayed)), to: &delayed)
      #expect(!expected.isEmpty && batchReceipts(late) == expected, "seed \(seed), block \(round)")
    }
    // Markets with price bands spend much of their time in auctions, where a batch fills nothing.
    let leastFills = seed % 3 == 0 ? 1 : 10
    #expect(fills >= leastFills && committees > 0 && parameters > 0, "\(fills) fills, \(committees), \(parameters)")
  }

  @Test(arguments: TestVolume.first(2, of: [11, 12, 13] as [UInt64]))
  func `INV-21: with envelopes and long locks, forks and restarts leave no trace`(seed: UInt64) {
    let market = market(seed)
    var traffic = SealedTraffic(seed: seed, time: market.time)
    var forked = market.house
    var open: [Digest: Amount] = [:]
    var endings: Set<SealState> = []
    for round in 0..<200 {
      var fork = traffic
      fork.chaos.random = traffic.chaos.random.stream(UInt64(round))
      if round % 3 == 0 {
        var undone: [RecordChange] = []
        _ = apply(fork.block(forked, verdict: fork.chaos.pick([.abandoned, fork.opening(forked)])), to: &forked)
        forked.rollbackBlock(into: &undone)
      }
      if round % 20 == 19 { forked = restarted(&forked) }
      var block = traffic.block(market.house, verdict: round % 7 == 0 ? .abandoned : traffic.opening(market.house))
      if market.house.sealLock != nil, traffic.chaos.random.below(3) == 0 {
        (block.transactions, block.sealing.verdict) = ([], .waiting)
        traffic.chaos.time += traffic.chaos.pick([0, 0, 100 * second, 220 * second])
      }
      let (straight, again) = (apply(block, to: &market.house), apply(block, to: &forked))
      let isSame = straight.outcomes == again.outcomes && straight.events == again.events
      guard isSame, straight.changes == again.changes else {
        Issue.record("seed \(seed), block \(round)")
        return
      }
      market.house.releaseBlock()
      forked.releaseBlock()
      // Each admitted envelope ends once, with one receipt, and its fee is paid or refunded in full.
      for event in straight.events {
        if case .sealQueued(let hash, _, let fee) = event.kind { open[hash] = fee }
        guard case .sealResolved(let hash, _, let state, let fee, let refund) = event.kind else { continue }
        endings.insert(state)
        #expect(state == .refused || open.removeValue(forKey: hash) == fee + refund)
        #expect(straight.outcomes.filter { $0.hash == hash }.map { $0.sealed?.fee } == [fee])
      }
      #expect(open.count == Int(market.house.sealQueue.envelopes))
      #expect(!straight.outcomes.contains { open[$0.hash] != nil })
    }
    #expect(endings == Set(SealState.allCases) && stateBytes(&market.house) == stateBytes(&forked))
  }
}
