// A new private book on a devnet, with one proven batch in which every client has traded every series.

import APIModel
import Benchmarks
import BookWallet
import Books
import Clearing
import Client
import DevTools
import Platform
import Primitives
import Sodium
import ZeroKnowledge

struct BenchBook: Sendable {
  /// The sheet may be as old as the rules allow, so that one proof serves the whole run.
  static let terms: BookTerms = BookTerms(sheetAge: BookTerms.sheetAges.upperBound)
  private static let dollar: Amount = 1_000_000
  private static let timeout: Duration = .seconds(30)

  let number: BookID
  let batch: BookBatch
  private let sheet: UInt64
  private let sender: BatchSender

  /// The keys have accounts with `Bench.funds`. The wallets are kept in the devnet's directory.
  init(on bench: Bench, devnet: Devnet, member: SigningKey, clients: [SigningKey]) async throws {
    let (api, chain): (NodeAPI, Digest) = (NodeAPI(socket: bench.network.sockets[0]), bench.network.chain)
    let series: [InstrumentID] = try await Self.chooseSeries(api)
    let number: BookID = try await Self.unusedNumber(api)
    func send(_ action: BookAction, by key: SigningKey) async throws {
      if let failure = await api.submit(action.request, chain: chain, key: key).failure { throw failure }
    }
    let authority: SigningKey = try LoadedKeyFile(path: devnet.layout.keys.path(of: DevnetLayout.authority)).file
      .open { () throws(KeyError) in throw KeyError("the authority's key is encrypted", hint: "use a devnet's own key")
      }
    try await send(
      .create(number, member: AccountID(member.publicKey), series: series, terms: Self.terms), by: authority)
    try await send(.fund(number, amount: Bench.funds / 10), by: member)
    for (seat, client) in zip(SeatNumber(0)..., clients) {
      bench.progress("admitting client \(seat + 1) of \(clients.count)")
      try await send(.admit(number, client: client.publicKey), by: member)
      try await send(.deposit(number, seat: seat, amount: 10_000 * Self.dollar), by: client)
    }

    let directory: String = devnet.layout.directory + "/bench-wallets"
    let wallet: MemberWallet = MemberWallet(directory: directory, chain: chain, book: number)
    let clientWallet: ClientWallet = ClientWallet(directory: directory, chain: chain, book: number)
    sender = BatchSender(api: api, wallet: wallet, key: member)
    let state: BookState = try await sender.takeSheet()
    for (seat, client) in zip(SeatNumber(0)..., clients) {
      bench.progress("trading with client \(seat + 1) of \(clients.count)")
      // Neighbours take opposite sides, so the pool needs no hedge.
      let legs: [PrivateTrade.Leg] = series.map {
        PrivateTrade.Leg(instrument: $0, quantity: seat.isMultiple(of: 2) ? 10 : -10, price: 100 * Self.dollar)
      }
      let offer: Offer = try wallet.offer(PrivateTrade(legs: legs), seat: seat, key: member, state: state)
      _ = try wallet.record(clientWallet.sign(offer, key: client, state: state), state: state)
    }
    bench.progress("proving")
    batch = try await wallet.draft(state: state, pool: nil).prove { bench.progress("proving, \($0) of \($1)") }
    sheet = state.book.sheets
    self.number = number
  }

  /// Submits the batch and waits until it is due. With a `flaw` other than zero, that number is mixed into the last scalar
  /// of the proof: nodes then have a batch that they have never seen, and can refuse it only at the very end of
  /// verifying it. The sheet stays usable.
  func submit(flaw: UInt8) async throws {
    var batch: BookBatch = batch
    batch.proof[batch.proof.count - 32] ^= flaw
    let height: Height = try await sender.submit(batch, sheet: sheet)
    // Polling all the while would add load that the quiet windows lack.
    try await Task.sleep(for: .nanoseconds(Self.terms.spacing))
    let refusal: RejectionCode? = try await sender.outcome(sheet: sheet, after: height).refusal
    guard refusal != (flaw == 0 ? nil : .badRangeProof) else { return }
    throw refusal.map { CommandFailure(refusal: $0, "the batch was refused") }
      ?? CommandFailure(.failed, "a batch with a false proof was committed")
  }

  /// The first 24 open series of the latest expiry that has so many.
  private static func chooseSeries(_ api: NodeAPI) async throws(CommandFailure) -> [InstrumentID] {
    let underlyings: [UnderlyingTerms] = try await NetworkTerms.load(from: api, timeout: timeout).underlyings
    let open: [InstrumentID] = try await BenchNetwork.instruments(of: api).compactMap { entry in
      entry.state == "open" ? InstrumentName.parse(entry.name, underlyings: underlyings) : nil
    }.sorted()
    for first in open.sorted(by: { $0.expiry > $1.expiry }) {
      let term: [InstrumentID] = open.filter { $0.underlying == first.underlying && $0.expiry == first.expiry }
      if term.count >= BookLimits.series { return Array(term.prefix(BookLimits.series)) }
    }
    throw CommandFailure(.failed, "no expiry has \(BookLimits.series) open series", hint: "use a devnet's own listing")
  }

  private static func unusedNumber(_ api: NodeAPI) async throws(CommandFailure) -> BookID {
    let numbers: [BookID] = (0..<BookLimits.numbers).map { BookID($0) }
    let records: [[UInt8]?] = try await api.records(numbers.map { .book($0) }, timeout: timeout).values
    guard let unused = zip(numbers, records).first(where: { $0.1 == nil }) else {
      throw CommandFailure(.failed, "every book number has been used", hint: "start a new devnet")
    }
    return unused.0
  }
}
