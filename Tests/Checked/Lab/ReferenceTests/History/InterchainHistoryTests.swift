// The account history of networks with swaps, links and shards.

import BlockSimulator
import Clearing
import Consensus
import Execution
import FuzzTargets
import Gossip
import History
import Ledger
import Primitives
import Testing

@Suite struct InterchainHistoryTests {
  private let story = InterchainStory.told

  /// Also compares every account's P&L and open orders with the engine's.
  private func follow(_ network: InterchainStory.Network) throws -> Follower {
    var engine = network.house
    var follower = Follower(
      history: try AccountHistory(
        seed: HistorySeed(genesis: engine.genesis), held: [:], in: MemoryStore(), chain: engine.chain))
    for block in network.blocks {
      let entries = block.batches.flatMap(\.transactions).map { (TransactionCheck.hash(of: $0), $0) }
      try follower.apply(
        HistoryBlock(
          height: block.header.height, time: block.header.timestamp,
          transactions: Dictionary(uniqueKeysWithValues: entries), outcomes: block.executed.result.outcomes,
          events: block.events))
    }
    for account in engine.market.portfolios.tables.accounts.sortedKeys().map(\.id)
    where !SystemAccount.isReserved(account) {
      let view = engine.account(account)
      try follower.checkProfit(try #require(view), engine)
    }
    try follower.checkOrders(engine)
    return follower
  }

  @Test func `HISTORY-1: packet fees are fees, and a slashed shard bond is a loss`() throws {
    let follower = try follow(story.anchor)
    let reader = follower.history.reader
    let call = try #require(follower.lots.keys.first { $0.account == story.alice }).instrument
    #expect(try reader.profit(of: story.alice).fees == reader.position(of: story.alice, in: call).fees + 40_000)
    let signer = AccountID(story.shard.genesis.validators[0].key)
    #expect(try reader.profit(of: signer).liquidation == -dollars(100_000))
    #expect(try reader.profit(of: signer).transfers == 0)
  }

  @Test func `HISTORY-1: positions that arrive over a link are transfers`() throws {
    #expect(try follow(story.peer).seen == ["fill transfer"])
  }

  @Test func `HISTORY-2: on a shard, a forced order is no liquidation, and cash sent home is a withdrawal`() throws {
    let follower = try follow(story.shard)
    #expect(follower.seen.contains("origin forced") && !follower.seen.contains("fill liquidation"))
    let profit = try follower.history.reader.profit(of: story.alice)
    #expect(profit.deposits == dollars(49_900) && profit.transfers == 0)
  }
}
