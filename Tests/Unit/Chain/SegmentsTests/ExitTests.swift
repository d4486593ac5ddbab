// What each owner gets from a closed shard.

import BlockSimulator
import Clearing
import Execution
import Governance
import Ledger
import Primitives
import SealQueue
import Segments
import Shards
import Sodium
import Testing
import Wire

@testable import SegmentsFixtures

@Suite struct ExitTests {
  private let funds = TestShard.funds

  /// Without fees, so that the expected amounts can be read off the trades.
  private func shard(version: ProtocolVersion = newestProtocolVersion) throws -> TestShard {
    try TestShard {
      ($0.version, $0.market.fees.taker, $0.market.fees.maker, $0.market.fees.tiers) = (version, 0, 0, [])
    }
  }

  private func value(
    _ shard: TestShard, marks: [InstrumentID: Int64] = [:], unexecuted: [HomeMessage.Body] = [], extra: Amount = 0,
    altering changes: [RecordChange] = []
  ) throws -> (exit: ExitValuation, amounts: [Amount]) {
    try shard.endSegment()
    let entered = 4 * funds + extra
    let exit = ExitValuation(
      shard: shard.network.chain, records: try shard.signer.builder.records.applying(changes),
      marks: ClosingMarks(time: 0, marks: marks.map { .init(instrument: $0, price: dollars($1)) }),
      unexecuted: unexecuted.map { HomeMessage(sentAt: 0, body: $0) }, entered: entered)
    #expect(exit.payouts.root.sum + exit.surplus == entered)
    let claims = shard.traders.map { exit.payouts.claim(for: $0.account) }
    for case let claim? in claims { #expect(claim.path.verify(claim.payout.leaf, root: exit.payouts.root)) }
    return (exit, claims.map { $0?.payout.entitlement ?? 0 })
  }

  @Test func `SEG-5 owners get the engine's own equity, and the fees are left over`() throws {
    let shard = try TestShard()
    try shard.trade(shard.market.call, 1_234, at: 5_001, buyer: 0, seller: 1)
    try shard.trade(shard.market.future, 777, at: 99_003, buyer: 1, seller: 2)
    try shard.trade(shard.market.future, 300, at: 100_507, buyer: 3, seller: 1)
    try shard.endSegment()
    let marks = try shard.market.instruments.sorted().map {
      ClosingMarks.Mark(instrument: $0, price: try #require(shard.anchor.house.instrument($0)?.markPrice))
    }
    let exit = ExitValuation(
      shard: shard.network.chain, records: shard.signer.builder.records, marks: ClosingMarks(time: 0, marks: marks),
      unexecuted: [], entered: 4 * funds)
    for trader in shard.traders {
      #expect(
        exit.payouts.claim(for: trader.account)?.payout.entitlement
          == shard.network.account(trader.account)?.margin.equity)
    }
    #expect(exit.surplus == shard.network.cash(SystemAccount.fees.id) && exit.surplus > 0 && exit.shortfall == 0)
  }

  @Test func `SEG-5 money that is on its way or held by the house counts for its owner`() throws {
    let shard = try shard()
    let (network, traders) = (shard.network, shard.traders)
    #expect(network.send(ShardAction.sendHome(dollars(10)).request, by: traders[0]) == nil)
    #expect(network.send(.fund(amount: dollars(20)), by: traders[1]) == nil)
    #expect(network.send(.postBond(amount: dollars(30)), by: traders[2]) == nil)
    #expect(network.send(.openSubAccount(1), by: traders[3]) == nil)
    let sub = AccountID(subAccount: 1, of: traders[3].account)
    #expect(network.send(.transfer(to: sub, amount: dollars(40)), by: traders[3]) == nil)
    let queued = QueuedEnvelope(
      transaction: .zero, sequence: 1, queuedHeight: 1, input: 0, owner: traders[3].account, fee: 3,
      label: network.transaction([.cancel(.all)], by: traders[3], account: sub).label(for: traders[0].publicKey),
      payload: [1])
    let (exit, amounts) = try value(
      shard, unexecuted: [.deposit(owner: traders[0].account, amount: 5), .tick], extra: 5 + 3,
      altering: [RecordChange(table: SealQueueTable.envelopes, key: Digest.zero.wireBytes, value: queued.wireBytes)])
    #expect(amounts == [funds + 5, funds, funds, funds + 3] && exit.payouts.payouts.count == 4)
  }

  @Test func `SEG-5 an expiry that only the anchor has settled is valued at its settlement price`() throws {
    let shard = try shard()
    try shard.trade(shard.market.nearCall, 1_000, at: 300, buyer: 0, seller: 1)
    try shard.trade(shard.market.nearFuture, 1_000, at: 100_000, buyer: 2, seller: 3)
    try shard.trade(shard.market.put, 1_000, at: 900, buyer: 0, seller: 3)
    let settlement = MarketUpdate.settlement(FeedKey(0, shard.market.nearCall.expiry), dollars(101_000))
    // The put has no mark, and stays at its last trade.
    let (_, amounts) = try value(shard, unexecuted: [.market([settlement])])
    #expect(amounts == [700, -700, 1_000, -1_000].map { funds + dollars($0) })
  }

  /// Trader 1 is short in a sub-account with 20,000 USD, and loses 50,000 USD to trader 0.
  private func defaulted(version: ProtocolVersion = newestProtocolVersion) throws -> TestShard {
    let shard = try shard(version: version)
    let (network, owner) = (shard.network, shard.traders[1])
    let sub = AccountID(subAccount: 1, of: owner.account)
    network.send(.openSubAccount(1), by: owner)
    network.send(.transfer(to: sub, amount: dollars(20_000)), by: owner)
    #expect(network.send(shard.order(.sell, shard.market.future, 1_000, at: 100_000), by: owner, account: sub) == nil)
    #expect(network.send(shard.order(.buy, shard.market.future, 1_000, at: 100_000), by: shard.traders[0]) == nil)
    #expect(network.send(ShardAction.sendHome(dollars(100_000)).request, by: shard.traders[3]) == nil)
    return shard
  }

  @Test func `SEG-5 a shortfall takes slashed bonds first, and spares the debtor's other accounts`() throws {
    let shard = try defaulted()
    let (exit, amounts) = try value(shard, marks: [shard.market.future: 150_000], extra: dollars(30_000) + 1)
    #expect(amounts == [150_000, 80_000, 100_000, 100_000].map(dollars) && exit.surplus == 1 && exit.shortfall == 0)
  }

  @Test func `SEG-5 the rest of a shortfall is shared by equity, to the micro-dollar, and not by what was sent home`()
    throws
  {
    let shard = try defaulted()
    let (exit, amounts) = try value(shard, marks: [shard.market.future: 150_000], extra: 1)
    #expect(exit.shortfall == dollars(30_000) - 1 && exit.surplus == 0 && amounts[3] == funds)
    for (amount, equity) in zip(amounts, [150, 80, 100] as [Int64]) {
      #expect((0...1).contains(amount - (dollars(300_000) + 1) * equity / 330))
    }
  }

  @Test func `EXIT-1 the default fund takes a shortfall first, once the shard itself runs version 3`() throws {
    let shard = try defaulted(version: 2)
    #expect(shard.network.send(.fund(amount: dollars(40_000)), by: shard.traders[2]) == nil)
    func payouts(at price: Int64) throws -> [Amount] {
      try value(shard, marks: [shard.market.future: price]).amounts.map { $0 / dollars(1) }
    }
    #expect(try payouts(at: 150_000) == [136_363, 72_727, 90_909, 100_000])
    try #require(shard.network.upgrade())
    #expect(try payouts(at: 150_000) == [150_000, 80_000, 70_000, 100_000])
    // A debt of 115,000 takes the whole fund, and a fifth of all other equity.
    #expect(try payouts(at: 235_000) == [188_000, 64_000, 48_000, 100_000])
    #expect(shard.signer.cases.allSatisfy { $0.verdict() == .valid })
  }

  @Test func `EXIT-1 a member's share pays its own debt before any other`() throws {
    let shard = try shard()
    for trader in shard.traders[1...2] {
      #expect(shard.network.send(.fund(amount: dollars(40_000)), by: trader) == nil)
    }
    try shard.trade(shard.market.future, 1_000, at: 100_000, buyer: 0, seller: 1)
    let (exit, amounts) = try value(shard, marks: [shard.market.future: 190_000])
    #expect(amounts == [190_000, 10_000, 100_000, 100_000].map(dollars) && exit.shortfall == 0)
  }

  @Test func `SEG-5 claims for cut gains are paid in order from what is left`() throws {
    let shard = try shard()
    let claims = [(2, 3), (1, 0)].map { (number: UInt64, trader: Int) in
      var writer = WireWriter()
      writer.write(shard.traders[trader].account)
      writer.write(Amount(10))
      return RecordChange(table: DefaultManagement().claims.id, key: ClaimKey(number).wireBytes, value: writer.bytes)
    }
    #expect(try value(shard, extra: 14, altering: claims.reversed()).amounts == [funds + 10, funds, funds, funds + 4])
  }

  @Test func `SEG-5 any records give payouts within the vault`() throws {
    let shard = try defaulted()
    var random = SeededRandom(seed: 1)
    let records = shard.network.records()
    let extremes: [UInt8] = [0, 0x7f, 0x80, 0xff]
    for _ in 0..<20 {
      let garbled = records.map { record in
        let value = record.value?.map { random.below(6) == 0 ? extremes[Int(random.below(4))] : $0 }
        return RecordChange(table: record.table, key: record.key, value: value)
      }
      #expect(try value(shard, altering: garbled).exit.surplus >= 0)
    }
  }
}
