// NovationClient and NovationVerifier against real nodes, through their public API alone.

import Foundation
import NovationClient
import NovationVerifier
import Synchronization
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct ClientLibraryTests {
    private let devnet: Devnet
    private let future: String
    /// A whole number of dollars near the future's mark, and one far below it.
    private let mark: FixedDecimal
    private let low: FixedDecimal

    init() throws {
      devnet = try Devnet.current()
      let found = try devnet.future()
      future = found.name
      mark = try #require(FixedDecimal(String(found.mark)))
      low = try #require(FixedDecimal(found.low))
    }

    @Test func aQuoteIsTakenAndTheFillIsProven() async throws {
      let (node, maker, taker) = try await (connect(), trader("maker1", node: 1), trader("alice"))
      let quoted = try await maker.submit([.quote([Quote(future, bid: (mark - 100, 1), ask: (mark + 100, "0.5"))])])
      #expect(quoted.orders.map(\.state) == [.open, .open])
      let book = try await node.book(future)
      #expect(book.asks.map(\.price) == [mark + 100] && book.bids.first?.quantity == 1)
      let instrument = try await node.instrument(future)
      #expect(instrument.isOpen && instrument.bestAsk == mark + 100 && instrument.contract.kind == .future)
      #expect(try await node.instruments().map(\.contract).contains(instrument.contract))

      let order: TradeAction = .place(.buy, "0.2", of: future, at: mark + 200, timeInForce: .fillOrKill)
      try await taker.check([order])
      let signed = try taker.sign([order])
      let answer = try await node.send(signed, withProof: true)
      let proven = try verifier().receipt(of: signed.hash, in: answer.document)
      let fill = try #require(proven.value.fills.first)
      #expect(fill.price == mark + 100 && fill.quantity == "0.2" && fill.maker == maker.account)
      #expect(fill.side == .buy && fill.fee ?? 0 > 0 && fill.order == answer.orders.first?.id)
      #expect(proven.value == answer && proven.block.height == answer.height)
      #expect(abs(proven.block.time.timeIntervalSinceNow) < 600)

      // What a node leaves out of the document is still in the proof.
      let bare = try edit(answer.document) { $0["fills"] = nil }
      #expect(try verifier().receipt(of: signed.hash, in: bare).value.fills == answer.fills)
      let emptied = try edit(answer.document) { $0["fills"] = [String]() }
      #expect(throws: VerificationError.self) { try verifier().receipt(of: signed.hash, in: emptied) }
      #expect(throws: VerificationError.self) { try verifier().receipt(of: quoted.transaction, in: answer.document) }
      #expect(throws: VerificationError.self) { try verifier().holdings(of: taker.account, in: answer.document) }
      for (chain, key) in [(devnet.chain, taker.account), (taker.account, devnet.groupKey)] {
        let stranger = try OfflineVerifier(chainID: chain, groupKey: key)
        #expect(throws: VerificationError.self) { try stranger.receipt(of: signed.hash, in: answer.document) }
      }

      let account = try await node.account(taker.address, withProof: true)
      let holdings = try verifier().holdings(of: taker.account, in: account.document).value
      #expect(holdings == account.holdings && holdings.positions.map(\.quantity) == ["0.2"])
      #expect(account.initialMargin > account.maintenanceMargin && account.equity > account.initialMargin)
      #expect(try verifier().holdings(of: taker.address, in: account.document).value == holdings)
      #expect(throws: VerificationError.self) { try verifier().holdings(of: maker.account, in: account.document) }
      try await maker.submit([.cancelAll(in: future)])
    }

    @Test func ordersContractsAndCertificatesAreProven() async throws {
      let bob = try await trader("bob")
      let id = try #require(try await bob.submit([.place(.buy, 1, of: future, at: low, clientID: .max)]).orders.first)
        .id
      func read(_ path: String) -> String.UTF8View { devnet.api(0).get("/v1/" + path).body.utf8 }
      let order = try verifier().order(of: bob.account, in: read("orders/\(id)?proof=true")).value
      #expect(order.id == id && order.clientID == .max && order.side == .buy && order.price == low)
      let contract = try verifier().contract(named: future, in: read("instruments/\(future)?proof=true"))
      #expect(try await contract.value == connect().instrument(future).contract)
      #expect(try verifier().certificate(in: read("certificates/\(contract.block.height)")) == contract.block)
      #expect(throws: VerificationError.self) { try verifier().order(of: bob.account, in: read("orders/\(id)")) }
      try await bob.submit([.cancel(order: id)])
    }

    @Test func ordersAreAmendedCancelledAndRejected() async throws {
      let (node, bob) = try await (connect(), trader("bob"))
      let placed = try await bob.submit([
        .lease(seconds: 600), .place(.buy, 1, of: future, at: low, timeInForce: .goodTill(.now + 600), clientID: 7),
        .place(.buy, 2, of: future, at: low, postOnly: true),
      ])
      try await bob.submit([
        .amend(clientID: 7, quantity: "0.5", price: low + 1),
        .amend(order: try #require(placed.orders.last).id, quantity: 3, price: low),
      ])
      let orders = try await node.account(bob.account).holdings.orders
      #expect(orders.map(\.remaining) == ["0.5", 3] && orders.map(\.price) == [low + 1, low])
      guard case .invalid = await failure({ try bob.sign([.amend(clientID: 7, quantity: 0, price: low)]) }) else {
        throw Unexpected()
      }
      #expect(try await bob.submit([.amend(clientID: 7, price: low)]).orders.map(\.remaining) == ["0.5"])

      let actions: [TradeAction] = [.cancel(clientID: 7), .cancel(clientID: 8)]
      guard case .rejected(let rejected) = await failure({ try await bob.submit(actions) }) else { throw Unexpected() }
      #expect(rejected.rejection == "unknownOrder")
      #expect(try await node.receipt(of: rejected.transaction)?.rejection == "unknownOrder")
      #expect(try await bob.submit(actions, mode: .bestEffort).rejectedActions == [1: "unknownOrder"])
      #expect(try await bob.submit([.cancelAll(), .lease(seconds: nil)]).orders.map(\.state) == [.cancelled])
      #expect(try await node.receipt(of: bob.account) == nil)
    }

    @Test func aProtectionKeepsWhatItOmits() async throws {
      let maker = try await trader("maker2")
      func protect(_ members: String) throws -> TradeAction {
        try TradeAction(json: #"{"type": "protect", "underlying": "ETH", \#(members)}"#)
      }
      let (delta, off) = try (protect(#""window": "5s", "delta": "1""#), protect(#""off": true"#))
      try await maker.submit([protect(#""window": "5s", "quantity": "2", "freeze": "10s""#)])
      try await maker.submit([delta])
      let kept = devnet.ask(["query", "account", maker.account]).json["protections"][0]
      #expect(["quantity", "delta", "freeze"].map { kept[$0].text } == ["2.000", "1.000", "10s"])
      guard case .invalid = await failure({ try maker.sign([delta]) }) else { throw Unexpected() }
      _ = try maker.sign([off, delta])
      try await maker.submit([off])
    }

    @Test func aDelegatedKeyTradesInTheClearAndSealed() async throws {
      let (node, owner) = try await (connect(), trader("maker2"))
      let key = try TradingKey(seed: [UInt8](repeating: 9, count: 32))
      let bot = try Trader(node, key: key, account: owner.account)
      try await owner.submit([
        TradeAction(
          json: """
            {"type": "delegate", "key": "\(key.publicKey)", "scope": ["trade"], "until": 1000000,
             "orderNotional": "unlimited"}
            """)
      ])
      let order: TradeAction = .place(.buy, 1, of: future, at: low)
      let sealed = try await bot.submitSealed([order], clientID: 3, withProof: true)
      guard
        case .outcomeUnknown(sealed.transaction, _) = await failure({ try await bot.submitSealed([order], clientID: 3) }
        )
      else { throw Unexpected() }
      #expect(try verifier().receipt(of: sealed.transaction, in: sealed.document).value.orders.map(\.state) == [.open])
      #expect(try await bot.submit([.cancelAll()]).orders.map(\.id) == sealed.orders.map(\.id))
    }

    @Test func aLostAnswerIsRetriedWithTheSameBytes() async throws {
      let posts = Mutex(0)
      let proxy = try RecordingProxy(to: devnet.api(0)) { request, forward in
        guard request.method == "POST" else { return forward() }
        switch posts.withLock({
          $0 += 1; return $0
        }) {
        case 1:
          _ = forward()
          return Self.bare(502)
        case 2: return Self.bare(429)
        default: return forward()
        }
      }
      defer { proxy.stop() }
      let node = try await NodeClient(.socket(proxy.socket))
      let bob = try Trader(node, key: TradingKey(file: devnet.keyPath("bob")))
      let order: TradeAction = .place(.buy, 1, of: future, at: low)
      let receipt = try await bob.submit([order], clientID: 99)
      let bodies = proxy.takeRequests().filter { $0.method == "POST" }.map(\.body)
      #expect(bodies.count == 3 && Set(bodies).count == 1)
      #expect(try await node.send(SignedTransaction(bytes: bodies[0])).orders == receipt.orders)
      #expect(try await bob.submit([order], clientID: 99).transaction == receipt.transaction)
      guard case .rejected(let other) = await failure({ try await bob.submit([.cancelAll()], clientID: 99) }) else {
        throw Unexpected()
      }
      #expect(other.duplicateOf == receipt.transaction)
      #expect(try await bob.submit([.cancelAll()]).orders.count == 1)
    }

    @Test(arguments: [[502, 429], [504, 400], [429], [413], [403]])
    func aRefusalCountsOnlyIfNoEarlierAttemptCanHaveArrived(statuses: [Int]) async throws {
      let remaining = Mutex(statuses)
      let proxy = try RecordingProxy(to: devnet.api(0)) { request, forward in
        guard request.method == "POST" else { return forward() }
        return Self.bare(remaining.withLock { $0.count > 1 ? $0.removeFirst() : $0[0] })
      }
      defer { proxy.stop() }
      let node = try await NodeClient(.socket(proxy.socket), timeout: .seconds(2))
      let bob = try Trader(node, key: TradingKey(file: devnet.keyPath("bob")))
      switch await failure({ try await bob.submit([.cancelAll()]) }) {
      case .outcomeUnknown(let hash, _):
        let signed = try SignedTransaction(bytes: try #require(proxy.takeRequests().last).body)
        #expect([403, 502, 504].contains(statuses[0]) && hash == signed.hash)
      case .refused(let code, _): #expect(code == "http\(statuses[0])" && [413, 429].contains(statuses[0]))
      default: throw Unexpected()
      }
    }

    @Test func anotherTransactionsReceiptIsNotAccepted() async throws {
      let bob = try await trader("bob")
      let earlier = try await bob.submit([.cancelAll()]).document
      let proxy = try RecordingProxy(to: devnet.api(0)) { request, forward in
        request.method == "POST" ? Self.bare(200, String(decoding: earlier, as: UTF8.self)) : forward()
      }
      defer { proxy.stop() }
      let (node, signed) = try await (NodeClient(.socket(proxy.socket)), bob.sign([.cancelAll()]))
      guard case .outcomeUnknown(signed.hash, _) = await failure({ try await node.send(signed) }) else {
        throw Unexpected()
      }
    }

    @Test func aRemoteNodeCannotRenumberUnderlyingsOrChooseTheSealingKey() async throws {
      let proxy = try RecordingProxy(to: devnet.api(0)) { _, forward in
        let answer = forward()
        return Self.bare(answer.status, answer.body.replacing(#"["BTC","ETH"]"#, with: #"["ETH","BTC"]"#))
      }
      defer { proxy.stop() }
      try #require(API(socket: proxy.socket).get("/v1/genesis").json["underlyings"][0].text == "ETH")
      let node = try await NodeClient(.socket(proxy.socket), chainID: devnet.chain)
      let bob = try Trader(node, key: TradingKey(file: devnet.keyPath("bob")))
      let order: TradeAction = .place(.buy, 1, of: future, at: low, timeInForce: .immediateOrCancel)
      #expect(try await bob.submit([order]).orders.map(\.instrument) == [future])
      guard case .invalid = await failure({ try await bob.submitSealed([order]) }) else { throw Unexpected() }
    }

    @Test func mistakesHaveTheirOwnErrors() async throws {
      let (node, bob) = try await (connect(), trader("bob"))
      let wrong: [TradeAction] = [
        .place(.buy, "0.0001", of: future, at: low), .place(.buy, 1, of: "DOGE-1JAN30", at: low), .quote([]),
        .place(.buy, 1, of: future, at: low, timeInForce: .goodTill(.distantFuture)), .lease(seconds: -1),
        try TradeAction(json: "[]"),
      ]
      for actions in wrong.map({ [$0] }) + [[]] {
        guard case .invalid = await failure({ try bob.sign(actions) }) else { throw Unexpected() }
      }
      guard case .refused("notFound", _) = await failure({ try await node.book("BTC-1JAN30") }),
        case .unreachable = await failure({ try await NodeClient(.socket(devnet.folder.path("none"))) }),
        case .badResponse = await failure({ try await NodeClient(.socket(devnet.socket(0)), chainID: bob.account) })
      else { throw Unexpected() }
    }

    @Test(.timeLimit(.minutes(5))) func ownOrdersAndFillsAreStreamedAndResumed() async throws {
      let (node, maker, taker) = try await (connect(2), trader("maker2"), trader("bob"))
      var events = try await node.events(of: maker.account).makeAsyncIterator()
      let placed = try await maker.submit([.place(.sell, "0.3", of: future, at: mark + 50, clientID: 5)])
      let opened = try #require(try await events.next())
      guard case .order(let order) = opened.change else { throw Unexpected() }
      #expect(order.id == placed.orders.first?.id && order.clientID == 5 && opened.height == placed.height)

      // The fill happens while the stream's node is down.
      try #require(devnet.signal(SIGTERM, 2))
      try await taker.submit([.place(.buy, "0.3", of: future, at: mark + 50, timeInForce: .fillOrKill)])
      try #require(devnet.restart(2).code == 0)
      let (first, second) = (try #require(try await events.next()), try #require(try await events.next()))
      guard case .fill(let fill) = first.change, case .order(let filled) = second.change else { throw Unexpected() }
      #expect(fill.side == .sell && fill.quantity == "0.3" && fill.order == order.id && fill.fee != nil)
      #expect(filled.state == .filled && filled.remaining == 0)

      var resumed = try await connect(1).events(of: maker.account, after: first.cursor).makeAsyncIterator()
      #expect(try await resumed.next() == second)

      let endless = try await node.events(of: maker.account)
      let reader = Task { for try await _ in endless {} }
      reader.cancel()
      try await reader.value
    }

    private struct Unexpected: Error {}

    private func connect(_ node: Int = 0) async throws -> NodeClient {
      try await NodeClient(.socket(devnet.socket(node)), chainID: devnet.chain, groupKey: devnet.groupKey)
    }

    private func trader(_ name: String, node: Int = 0) async throws -> Trader {
      try await Trader(connect(node), key: TradingKey(file: devnet.keyPath(name)))
    }

    private func verifier() throws -> OfflineVerifier {
      try OfflineVerifier(chainID: devnet.chain, groupKey: devnet.groupKey)
    }

    private func failure<Value>(_ body: () async throws -> Value) async -> NovationError? {
      do {
        _ = try await body()
        return nil
      } catch {
        return error as? NovationError
      }
    }

    private func edit(_ document: [UInt8], _ change: (inout [String: Any]) -> Void) throws -> Data {
      var members = try #require(try JSONSerialization.jsonObject(with: Data(document)) as? [String: Any])
      change(&members)
      return try JSONSerialization.data(withJSONObject: members)
    }

    private static func bare(_ status: Int, _ body: String = "") -> Answer {
      var answer = Answer()
      (answer.status, answer.body) = (status, body)
      return answer
    }
  }
}
