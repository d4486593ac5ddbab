// The blocks of docs/client-libraries.md, line for line.

import NovationClient
import NovationVerifier
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct LibraryManualTests {
    @Test func thePageQuotesFollowsAndProvesACancel() async throws {
      let devnet = try Devnet(["--trading", "--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"], nodes: 1)
      defer { devnet.tearDown() }
      let (url, chainID, groupKey, keyFile) = (devnet.url(0), devnet.chain, devnet.groupKey, devnet.keyPath("maker1"))
      var printed: [String] = []
      func print(_ first: Any, _ second: Any) { printed.append("\(first)") }

      let node = try await NodeClient(.url(url), chainID: chainID)
      let trader = try Trader(node, key: TradingKey(file: keyFile))
      let receipt = try await trader.submit([
        .lease(seconds: 300),
        .quote([Quote("BTC-27MAR26-100000-C", bid: (1500, 2), ask: (2500, "1.5"))]),
        .place(.buy, "0.5", of: "BTC-27MAR26", at: 95_000, postOnly: true),
      ])
      try #require(receipt.orders.map(\.state) == [.open, .open, .open])

      let events = try await node.events(of: trader.account, after: "\(receipt.height - 1)")
      for try await event in events.prefix(3) {
        if case .order(let order) = event.change { print(order.instrument, order.state) }
      }
      #expect(printed.sorted() == ["BTC-27MAR26", "BTC-27MAR26-100000-C", "BTC-27MAR26-100000-C"])

      let verifier = try OfflineVerifier(chainID: chainID, groupKey: groupKey)
      let transaction = try trader.sign([.cancelAll()])
      let answer = try await node.send(transaction, withProof: true)
      let proven = try verifier.receipt(of: transaction.hash, in: answer.document)
      print(proven.block.height, proven.value.orders)
      #expect(proven.value.orders.map(\.state) == [.cancelled, .cancelled, .cancelled])
    }
  }
}
