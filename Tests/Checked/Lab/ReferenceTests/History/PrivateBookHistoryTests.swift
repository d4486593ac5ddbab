// The account history of a private book's member and clients.

import BlockSimulator
import Books
import Clearing
import Consensus
import Execution
import Gossip
import History
import Ledger
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct PrivateBookHistoryTests {
  @Test func `HISTORY-1: what moves through a pool is a transfer, and a book's fees are fees`() throws {
    let network = SimulatedNetwork("books", clock: VirtualClock())
    let (member, client, market) = (network.traders[0], network.traders[1], network.market)
    let series = [market.call, market.future].sorted()
    let hedge = PoolTransfer(positions: series.map { MovedPosition(instrument: $0, quantity: 100) }, cash: dollars(500))
    let opening = SeatOpenings.identity(series: 2).published()
    for (action, signer) in [
      (.create(0, member: member.account, series: series, terms: BookTerms()), network.authority),
      (.fund(0, amount: dollars(200_000)), member), (.admit(0, client: client.publicKey), member),
      (.deposit(0, seat: 0, amount: dollars(7_000)), client), (.hedge(0, hedge), member),
      (.sheet(0, nextSeries: []), member),
    ] as [(BookAction, Signer)] {
      try #require(network.send(action.request, by: signer) == nil)
    }
    var wrong = opening
    wrong.position.cash = 1
    try #require(network.send(BookAction.open(0, seat: 0, wrong, .none).request, by: member) == .badOpening)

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
    for account in [member.account, client.account] {
      let view = engine.account(account)
      try follower.checkProfit(try #require(view), engine)
    }
    let reader = follower.history.reader
    #expect(follower.seen == ["fill transfer"])
    #expect(try reader.profit(of: client.account).transfers == -dollars(7_000))
    #expect(try reader.profit(of: member.account).transfers == -dollars(200_500))
    #expect(try reader.profit(of: member.account).fees == 2 * BookLimits.fee)
  }
}
