// Offline verification of positions, orders, instruments and blocks: nothing printed may differ from what is proven, and
// what is not proven is named.

import ProofFixtures
import Consensus
import Ledger
import Platform
import Primitives
import Testing
import Verifier
import Wire

@Suite struct ProvenMarketTests {
  let fixture: ProofFixture
  let verifier: ProofVerifier

  init() throws {
    fixture = try ProofFixture()
    verifier = try fixture.verifier
  }

  private func unproven(_ report: ProofReport) -> Set<String> { Set(report.unproven.map(\.field)) }

  /// Whoever asks for one of an account's positions gets the proof of that one.
  @Test func onePositionOfSeveralIsProven() throws {
    let one = try fixture.positionsDocument([ProofFixture.call])
    let report = try verifier.verify(one.bytes)
    #expect(report.kind == .account)
    #expect(Set(report.proven).isSuperset(of: ["positions.0.instrument", "positions.0.quantity", "account"]))
    #expect(unproven(report) == ["positions", "positions.0.markPrice", "consistency"])
    let both = try fixture.positionsDocument([ProofFixture.future, ProofFixture.call])
    #expect(try verifier.verify(both.bytes).kind == .account)
    // Printed without its record, and proven without being printed.
    let (shown, all) = try (#require(one["positions"]), #require(both["positions"]))
    #expect(verifier.refuses(one.replacing("positions", with: all), "positions has 2 entries in the document but 1"))
    #expect(verifier.refuses(both.replacing("positions", with: shown), "positions has 1 entries in the document but 2"))
    #expect(
      verifier.refuses(one.replacing("positions", "0", "quantity", with: "0.100"), "positions.0.quantity is printed as")
    )
    #expect(
      verifier.refuses(
        one.replacing("positions", "0", "instrument", with: "BTC-27MAR26"), "positions.0.instrument is printed as"))
  }

  @Test func ordersAndTriggersAreProven() throws {
    let document = fixture.ordersDocument()
    let report = try verifier.verify(document.bytes)
    #expect(report.proven.contains("triggers") && report.proven.contains("orders.0.postOnly"))
    #expect(unproven(report) == ["orders", "triggers", "orders.0.shown", "orders.0.volatility", "consistency"])
    // People read it once for all orders.
    #expect(report.render(style: Style(isOn: false)).contains("orders.*.shown"))
    #expect(
      verifier.refuses(
        document.replacing("triggers", "0", "level", with: "91000.000000"), "triggers.0.level is printed as"))
    #expect(verifier.refuses(document.replacing("triggers", with: []), "triggers has 0 entries in the document but 1"))
    #expect(verifier.refuses(document.replacing("orders", with: []), "orders has 0 entries in the document but 1"))
  }

  @Test func anOrderIsProvenAndNothingInItCanBeChanged() throws {
    let document = fixture.orderDocument()
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .order && report.height == 5)
    #expect(unproven(report) == ["order.shown", "order.volatility", "consistency"])
    for (field, value) in [
      ("id", "8"), ("instrument", "BTC-27MAR26-100000-C"), ("side", "buy"), ("price", "97000.000000"),
      ("quantity", "0.400"), ("filled", "0.100"), ("remaining", "0.400"), ("state", "filled"), ("timeInForce", "gtt"),
      ("goodTill", "2026-03-27T08:00:00Z"), ("untilHeight", 9), ("reduceOnly", true), ("postOnly", false),
      ("clientId", .null),
      ("label", .null),
    ] as [(String, JSONValue)] {
      #expect(verifier.refuses(document.replacing("order", field, with: value), "order.\(field) is printed as"))
    }
    #expect(verifier.refuses(document.replacing("account", with: .string(Digest.zero.hex)), "account is printed as"))
    #expect(verifier.refuses(document.replacing("height", with: 6), "height is printed as"))
    let others = try #require(fixture.ordersDocument()["proof"])
    #expect(verifier.refuses(document.replacing("proof", with: others), "not the record of one order"))
    #expect(verifier.refuses(document.replacing("proof", with: .null), "the order has no proof"))
  }

  @Test func anInstrumentIsProvenButForWhatPricesAndOrdersMakeOfIt() throws {
    let document = try fixture.instrumentDocument(ProofFixture.future)
    let computed: Set = ["markPrice", "index", "bestBid", "bestAsk", "auction"]
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .instrument)
    #expect(unproven(report) == Set(computed.map { "instrument.\($0)" }).union(["instrument.state", "consistency"]))
    // Rule 19: old prices halt what is open; they settle nothing.
    #expect(throws: Never.self) {
      try verifier.verify(document.replacing("instrument", "state", with: "halted").bytes)
    }
    #expect(
      verifier.refuses(document.replacing("instrument", "state", with: "settled"), "instrument.state is printed as"))
    for (field, value) in [
      ("name", "BTC-28MAR26"), ("kind", "call"), ("underlying", "ETH"), ("strike", "1.000000"),
      ("expiry", "2026-03-28T08:00:00Z"), ("tick", "1.000000"), ("lot", "0.010"), ("lastPrice", .null),
      ("volume", "5.001"), ("openInterest", "0.000"), ("settlementPrice", "97000.000000"),
    ] as [(String, JSONValue)] {
      #expect(
        verifier.refuses(document.replacing("instrument", field, with: value), "instrument.\(field) is printed as"))
    }
    let settled = try fixture.instrumentDocument(ProofFixture.settled)
    #expect(try verifier.verify(settled.bytes).proven.contains("instrument.settlementPrice"))
    #expect(
      verifier.refuses(settled.replacing("instrument", "state", with: "halted"), "instrument.state is printed as"))
    #expect(
      verifier.refuses(
        settled.replacing("instrument", "settlementPrice", with: "96000.000000"),
        "instrument.settlementPrice is printed"))
  }

  /// By its own certificate, or by a later one and the headers between.
  @Test(arguments: Height(3)...5) func aBlockIsProven(height: Height) throws {
    let document = fixture.blockDocument(height)
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .block && report.height == height)
    // Nobody has said what state was after 3.
    #expect(unproven(report).subtracting(["transactions", "consistency"]) == (height == 3 ? ["stateRoot"] : []))
    #expect(report.stateRoot == (height == 3 ? nil : document["stateRoot"]?.string))
    for (field, value) in [
      ("height", 6), ("hash", .string(Digest.zero.hex)), ("parent", "00"), ("timestamp", "2026-01-05T08:00:02Z"),
      ("view", 1), ("leader", 2), ("leaderBy", height == 4 ? "rotation" : "coin"),
    ] as [(String, JSONValue)] {
      #expect(verifier.refuses(document.replacing(field, with: value), "\(field) is printed as"))
    }
    if height > 3 {
      #expect(
        verifier.refuses(document.replacing("stateRoot", with: .string(Digest.zero.hex)), "stateRoot is printed as"))
    }
    let first = JSONValue.string(Hex.encode(fixture.headers[0].wireBytes))
    let own = document["proof"]?["headers"]?.array ?? []
    #expect(
      verifier.refuses(
        document.replacing("proof", "headers", with: .array(own + [first])), "is not the parent of the block"))
    #expect(verifier.refuses(document.replacing("proof", "headers", with: .null), "proof.headers is not a list"))
    #expect(verifier.refuses(document.replacing("proof", with: .null), "the block has no proof"))
  }
}
