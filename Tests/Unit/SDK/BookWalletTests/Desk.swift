// A member and two clients with real wallets, on a simulated network with the real engine and real proofs.

import BlockSimulator
import BookWallet
import Books
import Clearing
import Client
import Execution
import Foundation
import Interchain
import Ledger
import Platform
import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

final class Desk {
  let network: SimulatedNetwork
  let directory = FileManager.default.temporaryDirectory.appendingPathComponent("wallet-\(UUID().uuidString)").path
  let memberKey = SimulatedNetwork.key("trader 0")
  let keys = [SimulatedNetwork.key("trader 1"), SimulatedNetwork.key("trader 2")]

  var call: InstrumentID { network.market.nearCall }
  var future: InstrumentID { network.market.nearFuture }
  var member: MemberWallet { MemberWallet(directory: directory, chain: network.chain, book: 0) }
  var client: ClientWallet { ClientWallet(directory: directory, chain: network.chain, book: 0) }
  var terms: NetworkTerms { NetworkTerms(chain: network.chain, underlyings: network.genesis.market.underlyings) }

  /// Each client has deposited 50,000 USD.
  init(clients: Int = 1, lot: Quantity = 1) throws {
    network = SimulatedNetwork("desk", clock: VirtualClock(), scheme: .ed25519) { genesis in
      // Tests skip time, which looks like an outage.
      genesis.market.liquidation.grace = 0
      genesis.market.listings = genesis.market.listings.map {
        Listing(instrument: $0.instrument, tick: $0.tick, lot: lot)
      }
    }
    let account = AccountID(memberKey.publicKey)
    let terms = BookTerms(silence: Duration64.day, spacing: Duration64.second)
    let create = BookAction.create(0, member: account, series: [call, future].sorted(), terms: terms)
    try #require(network.send(create.request, by: network.authority) == nil)
    try send(.fund(0, amount: dollars(300_000)))
    for (seat, key) in keys.prefix(clients).enumerated() {
      try send(.admit(0, client: key.publicKey))
      try send(.deposit(0, seat: SeatNumber(seat), amount: dollars(50_000)), by: key)
    }
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  func send(_ action: BookAction, by key: SigningKey? = nil) throws {
    try #require(network.send(action.request, by: .ed25519(key ?? memberKey)) == nil)
  }

  func state() throws -> BookState {
    let book: BookRecord = try #require(record(.book(0)))
    return BookState(
      height: network.height, time: network.clock.now, book: book,
      seats: book.seats.compactMap { record(.seat($0, of: 0)) }, sheet: record(.sheet(of: 0)), pending: nil,
      isProven: false)
  }

  private func record<Record: WireDecodable>(_ name: RecordName) -> Record? {
    network.value(name).flatMap { try? WireReader.decode(Record.self, from: $0) }
  }

  func path(_ name: String) -> String {
    WalletFolder(directory: directory, chain: network.chain, book: 0).path + "/" + name
  }

  // MARK: Trading

  func buying(_ lots: Quantity, _ instrument: InstrumentID? = nil, at price: Int64 = 300) -> PrivateTrade {
    PrivateTrade(legs: [.init(instrument: instrument ?? call, quantity: lots, price: dollars(price))])
  }

  func offer(_ trade: PrivateTrade, seat: SeatNumber = 0, after: UInt64? = nil) throws -> Offer {
    try member.offer(trade, seat: seat, key: memberKey, state: state(), validFor: Duration64.day, after: after)
  }

  func sign(_ offer: Offer, replacing: Bool = false) throws -> Offer {
    try client.sign(offer, key: keys[Int(offer.seat)], state: state(), replacing: replacing)
  }

  @discardableResult func trade(_ trade: PrivateTrade, seat: SeatNumber = 0) throws -> Offer {
    let signed = try sign(offer(trade, seat: seat))
    try member.record(signed, state: state())
    return signed
  }

  func check(_ seat: Int = 0) throws -> SeatReport { try client.check(client: keys[seat].publicKey, state: state()) }

  // MARK: Batches

  func takeSheet(next: [InstrumentID] = []) throws {
    try send(.sheet(0, nextSeries: next))
    try member.remember(#require(try state().sheet))
  }

  func draft(without: Set<SeatNumber> = []) throws -> BatchDraft {
    let state = try state()
    let series = try #require(state.sheet).series
    let pool = Dictionary(uniqueKeysWithValues: series.map { ($0, network.lots(state.book.pool, $0)) })
    var instruments: [InstrumentID: InstrumentRecord] = [:]
    for id in series { instruments[id] = network.house.trading.tables.instruments[id] }
    return try member.draft(state: state, pool: PoolHoldings(pool, instruments: instruments), without: without)
  }

  /// Returns why the network refused the batch.
  func submit(_ batch: BookBatch, sheet: UInt64) throws -> RejectionCode? {
    for part in batch.actions(book: 0, sheet: sheet) { try send(part) }
    network.advance(by: 2 * Duration64.second)
    let outcome = try #require(try state().book.lastBatch)
    try #require(outcome.sheet == sheet)
    return outcome.refusal
  }

  func commit(next: [InstrumentID] = []) async throws {
    try takeSheet(next: next)
    let draft = try draft()
    let batch = try await draft.prove()
    try #require(try submit(batch, sheet: draft.sheet) == nil)
  }

  /// Returns the payoffs per lot.
  func expire(at price: Price) throws -> [Amount] {
    network.indexPrices[0] = price
    network.clock.now = call.expiry - Duration64.minute
    for _ in 0..<2_000 where try state().book.payoffs == nil { network.advance(by: 2 * Duration64.second) }
    return try #require(try state().book.payoffs)
  }
}

/// The sentence with which `body` fails, or "no failure".
func failure<Value>(_ body: () throws -> Value) -> String {
  do {
    _ = try body()
    return "no failure"
  } catch { return "\(error)" }
}
