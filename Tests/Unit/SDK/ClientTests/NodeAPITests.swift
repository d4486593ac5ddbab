// Answers of a node as exit codes and receipts.

import APIModel
import Clearing
import Client
import Platform
import Primitives
import Sodium
import TestSupport
import Testing
import Wire

@Suite struct NodeAPITests {
  private static let hash = Digest(words: (1, 2, 3, 4))

  private func submit(_ answer: TestAnswer, timeout: Int64 = Int64(Timeout.hang)) async throws -> NodeAPI.Submission {
    let server = try await TestServer { _ in answer }
    return await NodeAPI(socket: server.socket).submit(
      [1], hash: Self.hash, wait: .final, timeoutSeconds: timeout, isFirstAttempt: true)
  }

  private func read(_ answer: TestAnswer) async throws -> CommandFailure? {
    let server = try await TestServer { _ in answer }
    do {
      _ = try await NodeAPI(socket: server.socket).read(JSONValue.self, at: RequestPath("status"), timeout: .hang)
      return nil
    } catch {
      return error
    }
  }

  /// A receipt with these members after those that all have.
  private static func receipt(_ status: String, _ members: String) -> String {
    #"{"transaction":"ab","status":"\#(status)","orders":[],"fills":[],\#(members)}"#
  }

  @Test func `a final receipt succeeds, and keeps what a later release has added`() async throws {
    let payment = #"{"action":0,"kind":"later","amount":"1","account":"a"}"#
    let members = #""height":3,"later":1,"payments":[\#(payment)],"stopWarnings":[{"kind":"later"}],"figures":7"#
    let result = try await submit(.reply(status: 200, body: Self.receipt("final", members)))
    #expect(result.failure == nil && result.height == 3 && result.json["later"] == 1)
    #expect(result.receipt.payments?.map(\.kind) == ["later"] && result.receipt.stopWarnings == nil)
  }

  @Test func `ANSWER-3: a malformed receipt is neither final nor a refusal`() async throws {
    let error = #""error":{"code":"expired","message":"late","hint":""}"#
    let answers: [TestAnswer] = [
      .reply(status: 200, body: #"{"transaction":"ab","status":"final","height":3}"#),
      .reply(status: 200, body: Self.receipt("final", #""height":-3"#)),
      .reply(status: 422, body: Self.receipt("rejected", #""error":{"code":"expired"}"#)),
      .reply(status: 422, body: Self.receipt("rejected", error + #","sealed":{"state":"later","fee":"0"}"#)),
    ]
    for answer in answers {
      let result = try await submit(answer)
      #expect(result.failure?.code == .unknown && result.receipt.status == "unknown", "\(answer)")
      #expect(result.json["status"] == "unknown" && result.refusal == nil, "\(answer)")
    }
  }

  @Test func rejectionIsExitCodeOneWithItsReason() async throws {
    let body = Self.receipt("rejected", #""error":{"code":"margin","message":"too\nlittle","hint":""}"#)
    let result = try await submit(.reply(status: 422, body: body))
    #expect(result.failure == CommandFailure(.failed, "rejected: too\u{fffd}little"))
    #expect(result.receipt.status == "rejected")
  }

  @Test(arguments: ["gapAllowance", "aRuleOfALaterRelease"])
  func aKnownRuleWordsTheRejection(rule: String) async throws {
    let error = #"{"code":"insufficientMargin","message":"too little","hint":"","rule":"\#(rule)"}"#
    let result = try await submit(
      .reply(status: 422, body: Self.receipt("rejected", #""error":\#(error)"#)))
    let message = try #require(result.failure).message
    #expect(message.hasPrefix(rule == "gapAllowance" ? "rejected: The gap allowance" : "rejected: too little"))
  }

  @Test(arguments: [400, 409, 413, 429]) func refusalIsExitCodeOne(status: Int) async throws {
    let body = #"{"error":{"code":"busy","message":"slow down","hint":"wait"}}"#
    let result = try await submit(.reply(status: status, body: body))
    #expect(result.failure == CommandFailure(.failed, "slow down", hint: "wait"))
    #expect(result.receipt.status == "rejected" && result.receipt.error?.code == "busy")
  }

  @Test func whatMayHaveHappenedIsUnknown() async throws {
    let outcomes: [TestAnswer] = [
      .hangUp, .garbage, .reply(status: 500, body: "{}"), .reply(status: 504, body: ""),
      .reply(status: 200, body: "surprise"), .reply(status: 502, body: "<html>"), .reply(status: 503, body: "<html>"),
      .reply(status: 503, body: #"{"error":{"code":"unknown","message":"not final in time","hint":""}}"#),
      .reply(status: 503, body: #"{"error":{"code":"stopping","message":"the node is stopping","hint":""}}"#),
    ]
    for answer in outcomes {
      let result = try await submit(answer)
      #expect(result.failure?.code == .unknown, "\(answer)")
      #expect(result.receipt.status == "unknown" && result.receipt.transaction == Self.hash.hex)
    }
  }

  @Test(arguments: [302, 400, 403, 404, 405, 408, 409, 422, 499, 500, 502, 503, 504, 520])
  func `ANSWER-3: a gateway's own error is no refusal`(status: Int) async throws {
    let bodies = [
      #"{"error":{"code":\#(status),"message":"reset","status":"UNAVAILABLE"}}"#, "<html>",
      #"{"error":{"code":"upstream","message":"reset"}}"#, #"{"status":"error","transaction":"trace-7"}"#,
      #"{"error":{"code":\#(status),"message":"reset","hint":"retry"}}"#,
    ]
    for body in bodies {
      #expect(try await submit(.reply(status: status, body: body)).failure?.code == .unknown, "\(body)")
    }
  }

  @Test(arguments: [("noLane", true), ("noQuorum", true), ("internal", false), ("later", false)])
  func `ANSWER-3: only two codes of status 503 are refusals`(code: String, isRefusal: Bool) async throws {
    let body = #"{"error":{"code":"\#(code)","message":"no","hint":""}}"#
    #expect(try await submit(.reply(status: 503, body: body)).failure?.code == (isRefusal ? .failed : .unknown))
  }

  @Test(arguments: [Self.hash, .zero])
  func `ANSWER-3: resent bytes are refused only if the node says that they never execute`(named: Digest) async throws {
    let body = #"{"error":{"code":"expired","message":"expired","hint":"","neverExecutes":"\#(named.hex)"}}"#
    let server = try await TestServer { _ in .reply(status: 409, body: body) }
    for isFirst in [true, false] {
      let result = await NodeAPI(socket: server.socket).submit(
        [1], hash: Self.hash, wait: .final, timeoutSeconds: Int64(Timeout.hang), isFirstAttempt: isFirst)
      #expect(result.failure?.code == (isFirst || named == Self.hash ? .failed : .unknown))
    }
  }

  @Test func unreachableNodeIsExitCodeThree() async throws {
    let result = await NodeAPI(socket: "/nonexistent/s").submit(
      [1], hash: Self.hash, wait: .final, timeoutSeconds: 1)
    #expect(result.failure?.code == .unreachable && result.receipt.status == "unknown")
    #expect(try await read(.hangUp)?.code == .unreachable)
  }

  @Test func readsSayWhatTheNodeSays() async throws {
    let refused = try await read(
      .reply(status: 404, body: #"{"error":{"code":"x","message":"no such","hint":"look"}}"#))
    #expect(refused == CommandFailure(.failed, "no such", hint: "look"))
    let old = try await read(
      .reply(status: 503, body: #"{"error":{"code":"x","message":"no","hint":"Read with consistency=local."}}"#))
    #expect(old?.hint == "Read with --consistency local.")
    #expect(try await read(.reply(status: 502, body: "<html>"))?.code == .unreachable)
    #expect(try await read(.reply(status: 200, body: "<html>"))?.code == .failed)
    #expect(try await read(.reply(status: 200, body: "{}")) == nil)
  }
}

@Suite struct ActionDocumentTests {
  private let terms = NetworkTerms(chain: Digest(words: (9, 9, 9, 9)), underlyings: [UnderlyingTerms(symbol: "BTC")])

  private func actions(_ text: String) throws -> ActionDocument {
    try ActionDocument(try #require(JSONText.parse(JSONValue.self, Array(text.utf8))), terms: terms)
  }

  private func refusal(_ entry: String) throws -> String? {
    do {
      _ = try actions(#"{"actions":[\#(entry)]}"#)
      return nil
    } catch let failure as CommandFailure {
      return failure.message
    }
  }

  @Test func everyTypeIsRead() throws {
    let to = String(repeating: "01", count: 32)
    let document = try actions(
      """
      {"mode":"bestEffort","clientId":"7","actions":[
        {"type":"place","instrument":"BTC-27MAR26-100000-C","side":"sell","quantity":"0.5","price":"1250.25",
         "timeInForce":"gtt","goodTill":"2026-03-01T00:00:00Z","postOnly":true,"slide":true,
         "clientId":8,"label":9},
        {"type":"place","instrument":"BTC-27MAR26","side":"buy","quantity":"1","price":"2","timeInForce":"gth",
         "untilHeight":12345},
        {"type":"cancel","order":"17"}, {"type":"cancel","all":true}, {"type":"cancel","instrument":"BTC-27MAR26"},
        {"type":"cancel","underlying":"BTC","all":true}, {"type":"cancel","clientId":3}, {"type":"cancel","label":7},
        {"type":"amend","clientId":3,"quantity":"1","price":"2"},
        {"type":"protect","underlying":"BTC","window":"5s","quantity":"10","delta":"2","vega":"500","trades":9},
        {"type":"transfer","to":"\(to)","amount":"0.000001"},
        {"type":"withdraw","amount":"5","destination":"x","public":true}]}
      """)
    #expect(document.mode == .bestEffort && document.clientID == 7)
    let option = try terms.instrument("BTC-27MAR26-100000-C")
    #expect(
      document.actions == [
        .place(
          PlaceOrder(
            instrument: option, side: .sell, quantity: 500, price: 1_250_250_000, timeInForce: .gtt,
            goodTill: 1_772_323_200_000_000_000, postOnly: true, slides: true, clientID: 8,
            label: 9)),
        .place(
          PlaceOrder(
            instrument: try terms.instrument("BTC-27MAR26"), side: .buy, quantity: 1_000, price: 2_000_000,
            timeInForce: .gth, goodTill: 12_345)),
        .cancel(.order(17)), .cancel(.all), .cancel(.resting(.instrument(try terms.instrument("BTC-27MAR26")))),
        .cancel(.underlying(0)), .cancel(.client(3)), .cancel(.label(7)),
        .amend(AmendOrder(order: .client(3), quantity: 1_000, price: 2_000_000)),
        .protect(
          Protection(
            underlying: 0, window: 5_000_000_000, quantity: 10_000, delta: 2_000, vega: 500_000_000, trades: 9)),
        .transfer(to: try #require(AccountID(hex: to)), amount: 1),
        .withdraw(amount: 5_000_000, destination: Array("x".utf8)),
      ])
  }

  @Test func `AMEND-2: an amendment has only what it names, which an earlier network cannot take`() throws {
    let sized = try actions(#"{"actions":[{"type":"amend","order":1,"quantity":"1"}]}"#)
    let moved = try actions(#"{"actions":[{"type":"amend","order":1,"price":"2","level":"3"}]}"#)
    #expect(sized.actions == [.amend(AmendOrder(order: .order(1), quantity: 1_000, price: nil))])
    for document in [sized, moved] {
      #expect(try document.suited(to: ProtocolRules(version: 7)).actions == document.actions)
      #expect(throws: CommandFailure.self) { try document.suited(to: ProtocolRules(version: 6)) }
    }
    #expect(try refusal(#"{"type":"amend","order":1}"#)?.contains("expected one of") == true)
  }

  @Test func anEarlierNetworkGetsTheMassCancelThatItHas() throws {
    let document = try actions(#"{"actions":[{"type":"cancel","side":"buy"}]}"#)
    #expect(try document.suited(to: ProtocolRules(version: 7)).actions == [.cancel(.resting(.side(.buy)))])
    #expect(try document.suited(to: ProtocolRules(version: 6)).actions == [.cancel(.side(.buy))])
  }

  @Test func moneyElsewhereAndListingRulesAreRead() throws {
    let sources = NetworkTerms(chain: terms.chain, underlyings: terms.underlyings, sources: ["bank", "chain"])
    let text = String(repeating: "01", count: 32)
    let document = try ActionDocument(
      try #require(
        JSONText.parse(
          JSONValue.self,
          Array(
            """
            {"actions":[{"type":"withdraw","amount":"5","destination":"x","source":"chain","public":true},
              {"type":"cancelWithdrawal","withdrawal":7},
              {"type":"attest","source":"bank","number":17,"account":"\(text)","amount":"2"},
              {"type":"attest","withdrawal":"7","paid":false},
              {"type":"setListingRule","underlying":"BTC","days":2,"strikes":3,"stepPpm":20000,"tick":"5","lot":"0.01"}]}
            """.utf8))), terms: sources)
    var rule = ListingRule(underlying: 0)
    (rule.days, rule.strikes, rule.step, rule.tick, rule.lot) = (2, 3, 20_000, 5_000_000, 10)
    #expect(
      document.actions == [
        .withdraw(amount: 5_000_000, destination: [0x78], source: 1), .cancelWithdrawal(number: 7),
        .attest(.deposit(source: 0, number: 17, account: try #require(AccountID(hex: text)), amount: 2_000_000)),
        .attest(.payment(withdrawal: 7, paid: false)), .setListingRule(rule),
      ])
    #expect(
      try refusal(#"{"type":"withdraw","amount":"5","destination":"x","source":"chain"}"#)?.contains("chain") == true)
    // Without sources the same words are the custodian's, whose number counts once as well.
    let alone = try actions(
      """
      {"actions":[{"type":"attest","number":17,"account":"\(text)","amount":"2"},
        {"type":"attest","withdrawal":7,"paid":true},
        {"type":"list","instruments":[{"instrument":"BTC-27MAR26","tick":"0.5","lot":"0.001"}]}]}
      """)
    let reference = Digest(words: (0, 0, 0, 17))
    #expect(
      alone.actions == [
        .deposit(Deposit(account: try #require(AccountID(hex: text)), amount: 2_000_000, reference: reference)),
        .closeWithdrawal(number: 7, paid: true),
        .list([Listing(instrument: try terms.instrument("BTC-27MAR26"), tick: 500_000, lot: 1)]),
      ])
    #expect(try refusal(#"{"type":"list","instruments":[]}"#)?.contains("a list of 1 to 1024 instruments") == true)
    #expect(try refusal(#"{"type":"attest","withdrawal":7}"#) == "actions[0].paid: expected true or false")
    #expect(
      try refusal(#"{"type":"setListingRule","underlying":"BTC","days":2}"#)?.contains("cannot be listed") == true)
    #expect(
      try refusal(#"{"type":"setListingRule","underlying":"BTC","days":256}"#)
        == "actions[0].days: expected at most 255")
  }

  @Test func delegationsAreRead() throws {
    let text = String(repeating: "01", count: 32)
    let key = try #require(PublicKey(hex: text))
    let document = try actions(
      """
      {"actions":[{"type":"delegate","key":"\(text)","scope":["trade","cancel"],"until":"12","underlyings":["BTC"],
        "orderNotional":"5000"}, {"type":"delegate","key":"\(text)","scope":["cancel"],"until":1},
        {"type":"revoke","key":"\(text)"}, {"type":"revoke","key":"\(text)","cancelOrders":false}]}
      """)
    #expect(
      document.actions == [
        .delegate(
          Delegation(key: key, scope: [.trade, .cancel], until: 12, underlyings: [0], orderNotional: 5_000_000_000)),
        .delegate(Delegation(key: key, scope: .cancel, until: 1)), .revoke(key, cancelsOrders: true), .revoke(key),
      ])
    #expect(try refusal(#"{"type":"revoke","key":"7"}"#)?.contains("64 hexadecimal") == true)
    let start = #"{"type":"delegate","key":""# + text + #"","#
    let trading = start + #""scope":["trade"],"until":1"#
    #expect(try refusal(trading + "}")?.contains("needs a limit") == true)
    #expect(try refusal(trading + #","orderNotional":"0"}"#)?.contains("must be above zero") == true)
    #expect(try refusal(trading + #","orderNotional":"5","underlyings":[]}"#)?.contains("omit it") == true)
    #expect(try refusal(trading + #","orderNotional":"unlimited"}"#) == nil)
    let paying = trading.replacing("trade", with: "withdraw")
    #expect(try refusal(paying + #","orderNotional":"5"}"#)?.contains("limits only orders") == true)
    #expect(
      try refusal(start + #""scope":"trade","until":1}"#)
        == "actions[0].scope: expected a list of strings, found \"trade\"")
    #expect(try refusal(start + #""scope":["all"],"until":1}"#)?.contains("cancel, trade, transfer") == true)
    #expect(try refusal(start + #""scope":["trade"]}"#)?.hasPrefix("actions[0].until: missing; give a block") == true)
    #expect(try refusal(start + #""scope":["trade"],"until":1,"underlyings":["X"]}"#)?.contains("X") == true)
  }

  @Test func misleadingValuesAreRefused() throws {
    func refusedPlace(_ action: String) throws -> String? {
      let document = try #require(JSONText.parse(JSONValue.self, Array(#"{"actions":[\#(action)]}"#.utf8)))
      do throws(CommandFailure) {
        try MisleadingValues.refuse(in: document)
        return nil
      } catch {
        return String(error.message.prefix { $0 != ":" })
      }
    }
    #expect(try refusedPlace(#"{"type":"amend","order":1,"price":"2"}"#) == nil)
    #expect(try refusedPlace(#"{"type":"Amend","order":1,"price":"2","quantity":0.0}"#) == "actions[0].quantity")
    #expect(try refusedPlace(#"{"type":"place","quantity":"1","display":"0"}"#) == "actions[0].display")
    let quote = #"{"type":"quote","quotes":[{"bidQuantity":"1","askQuantity":"0"}]}"#
    #expect(try refusedPlace(quote) == "actions[0].quotes[0].bidQuantity")
  }

  @Test func onlyTheWordOffDisarmsAProtectionOrALease() throws {
    let protect = #"{"type":"protect","underlying":"BTC","#
    let document = try actions(#"{"actions":[\#(protect)"off":true},{"type":"lease","off":true}]}"#)
    let unlimited = Protection(underlying: try terms.underlying("BTC"), window: Duration64.second)
    #expect(document.actions == [.protect(unlimited), .lease(span: 0)])
    #expect(try refusal(protect + #""window":"5s","freeze":"9s"}"#)?.contains("expected one of quantity") == true)
    #expect(try refusal(protect + #""window":"5s","trades":3,"delta":0}"#)?.contains("delta: must be above") == true)
    #expect(try refusal(protect + #""off":true,"trades":3}"#)?.contains("trades: unknown key") == true)
    #expect(try refusal(#"{"type":"lease","span":"0"}"#)?.contains("must be above zero") == true)
  }

  @Test func anAmendmentNamesOneOrderAndAPositiveTotal() throws {
    let amend = #"{"type":"amend","order":1,"price":"2","#
    #expect(try refusal(amend + #""clientId":2}"#)?.contains("either order or clientId") == true)
    #expect(try refusal(amend + #""total":0}"#)?.contains("must be above zero") == true)
  }

  @Test func triggersAreRead() throws {
    let order = #""instrument":"BTC-27MAR26","side":"sell","quantity":"0.5","price":"90000""#
    let stop = #"{"type":"trigger",\#(order),"timeInForce":"ioc","reduceOnly":true,"#
    let document = try actions(
      """
      {"actions":[\(stop)"trigger":{"when":"atOrBelow","level":"95000"}},
        {"type":"place",\(order),"display":"0.1"}, {"type":"cancel","triggers":true},
        {"type":"link","kind":"oneCancelsOther","order":{\(order)},"triggers":[
          {\(order),"trigger":{"source":"index","when":"atOrAbove","level":"1"}}]}]}
      """)
    let sell = PlaceOrder(
      instrument: try terms.instrument("BTC-27MAR26"), side: .sell, quantity: 500, price: 90_000_000_000)
    var (exit, slices) = (sell, sell)
    (exit.timeInForce, exit.reduceOnly, slices.display) = (.ioc, true, 100)
    #expect(
      document.actions == [
        .trigger(TriggerOrder(order: exit, source: .mark, condition: .atOrBelow, level: 95_000_000_000)),
        .place(slices), .cancel(.triggers),
        .linked(
          LinkedOrders(
            kind: .oneCancelsOther, order: sell,
            triggers: [TriggerOrder(order: sell, source: .index, condition: .atOrAbove, level: 1_000_000)])),
      ])
    #expect(try refusal(stop + #""a":1}"#) == "actions[0].trigger: missing")
    #expect(try refusal(stop + #""trigger":{"when":"below","level":"1"}}"#)?.contains("atOrBelow") == true)
    #expect(
      try refusal(stop + #""trigger":{"when":"atOrBelow","level":"1","on":"mark"}}"#)?.contains("unknown") == true)
    #expect(try refusal(#"{"type":"link","kind":"oco","triggers":[]}"#)?.contains("oneTriggersOther") == true)
  }

  private static let types =
    "actions[0].type: expected place, cancel, amend, quote, protect, lease, transfer, withdraw, bid, backstop, fund, "
    + "createCombo, negotiate, delegate, revoke, setState, trigger, link, openSubAccount, transferPositions, "
    + "acceptPositions, setMarginMode, cancelWithdrawal, attest, interchain, privateBook, list or setListingRule"

  @Test(arguments: [
    (#"{"type":"dance"}"#, Self.types),
    (#"7"#, Self.types),
    (
      #"{"type":"cancel"}"#,
      "actions[0]: expected one of order, clientId, label, instrument, underlying, expiry, side, quotes, triggers, all"
    ),
    (#"{"type":"cancel","order":-1}"#, "actions[0].order: expected a non-negative integer"),
    (#"{"type":"cancel","all":false}"#, "actions[0].order: missing; give order or clientId"),
    (#"{"type":"cancel","label":0}"#, "actions[0].label: expected 1 to 4294967295"),
    (
      #"{"type":"transfer","to":"x","amount":"1"}"#,
      "actions[0].to: expected an address or an account of 64 hexadecimal digits, found \"x\""
    ),
    (#"{"type":"withdraw","amount":true,"destination":"x"}"#, "actions[0].amount: expected a string or a number"),
    (
      #"{"type":"withdraw","amount":"1.0000001","destination":"x"}"#,
      "actions[0].amount: \"1.0000001\" has more than 6 decimals"
    ),
    (
      #"{"type":"withdraw","amount":"1","destination":""}"#,
      "actions[0].destination: must say where to pay, found \"\""
    ),
    (#"{"type":"amend","order":1,"quantity":"1","price":"1","pirce":"1"}"#, "actions[0].pirce: unknown key"),
    (
      #"{"type":"place","instrument":"BTC-27MAR26","side":"buy","quantity":"1","price":"1","untilHeight":5}"#,
      "actions[0].untilHeight: expected a height, with timeInForce gth"
    ),
    (
      #"{"type":"place","instrument":"BTC-1","side":"buy","quantity":"1","price":"1"}"#,
      "\"BTC-1\" is not an instrument name such as BTC-27MAR26-100000-C or BTC-27MAR26"
    ),
  ])
  func refusalsSayWhere(entry: String, message: String) throws {
    #expect(try refusal(entry) == message)
  }

  @Test func aMarketOrderIsAsMuchWorseAsItMayBe() {
    func price(_ side: Side, _ best: Price, _ protection: Int64 = 10_000, tick: Price = 10) -> Price {
      NodeAPI.marketPrice(side, best: best, protection: protection, tick: tick)
    }
    #expect(price(.buy, 2_000) == 2_020 && price(.sell, 2_000) == 1_980)
    // On the tick, but at the best price at least; a combo's may be negative, or beside the tick.
    #expect(price(.buy, 1_990) == 2_000 && price(.sell, 1_990) == 1_980 && price(.sell, 10, 999_999) == 10)
    #expect(price(.buy, -2_000) == -1_980 && price(.sell, -2_000) == -2_020)
    #expect([1_995, -1_995].map { price(.buy, $0, 0) } == [2_000, -1_990])
    #expect([1_995, -1_995].map { price(.sell, $0, 0) } == [1_990, -2_000])
  }

  @Test func signedTransactionIsCanonicalAndValid() throws {
    let key = try #require(SigningKey(seed: [UInt8](repeating: 5, count: 32)))
    let first = terms.sign([.cancel(.all)], key: key, clientID: 3, lifetime: 30 * Duration64.second)
    let second = terms.sign([.cancel(.all)], key: key, clientID: 3, lifetime: 30 * Duration64.second)
    let transaction = try WireReader.decode(Transaction.self, from: first.bytes)
    #expect(transaction.chain == terms.chain && transaction.signer == key.publicKey && transaction.clientID == 3)
    #expect(Ed25519.verify(transaction.signature, transaction.signingBytes, by: key.publicKey))
    #expect(transaction.expiry > Nonce.time(of: transaction.nonce))
    #expect(first.hash == Blake2b.hash(first.bytes) && first.hash != second.hash)
  }
}
