// Reads every order that it can, and trades ahead of it. It reads plain orders from its own clients and in the other lanes, and
// envelopes as soon as one honest decryption share reaches it. What it does with an order does not depend on how it read it.
//
// It cancels its own quote, reports a price that suits it, takes the levels that the order would take, and offers them back
// just inside the next level. As a leader it proposes late and without the others' newest batches, which censors orders and
// share bundles alike. It keeps back half of its clients' envelopes, and submits a copy of each to get it decrypted.

import Clearing
import Consensus
import Execution
import Gossip
import Primitives
import Replica
import SealQueue
package import Sodium
import Threshold
import Wire

package final class FrontRunner: Adversary {
  /// The traders of a run that act for it: one trades ahead, one keeps quotes in the book, and one pays for copies.
  package struct Accounts {
    let taker: Signer
    package let quoter: Signer
    let copier: Signer

    package init(_ identities: Identities) {
      let last: [Signer] = identities.traders.suffix(3)
      (taker, quoter, copier) = (last[0], last[1], last[2])
    }
  }

  private struct Unread {
    let hash: Digest
    let key: PublicKey
    let content: DecryptionBatch.Envelope
  }

  private static let tick: Price = 10_000
  /// It forgets older envelopes that it could not read.
  private static let unreadMax: Int = 8

  private var random: SeededRandom
  private var seen: Set<Digest> = []
  private var unread: [Unread] = []
  /// The transactions that it wrote after reading each order.
  private(set) var reactions: [Digest: [Digest]] = [:]
  private(set) var censored: Int = 0

  init(_ tools: AdversaryTools) { random = tools.random }

  // MARK: Reading

  func intercepts(_ bytes: [UInt8], from sender: ValidatorIndex, at host: SimulatedHost, _ simulation: Simulation)
    -> Instant
  {
    guard let message: PeerMessage = try? WireReader.decode(PeerMessage.self, from: bytes),
      let isLeading: Bool = leadsSoon(host)
    else { return 0 }
    let lag: Instant = 2 * (simulation.options.network.latencyMin + simulation.options.network.latencyMean)
    let bare: PeerMessage = CommitteeEnvelope(epoch: host.epoch).open(message)
    guard case .lane(.batch(let batch)) = bare else { return isLeading && !unread.isEmpty ? lag : 0 }
    let owner: PublicKey = simulation.identities.validators[Int(sender)].publicKey
    for entry in batch.transactions { read(entry, from: owner, at: host, simulation) }
    return isLeading ? 2 * lag : 0
  }

  /// A client gives it a transaction for its lane.
  func serve(_ bytes: [UInt8], at host: SimulatedHost, _ simulation: Simulation) {
    read(bytes, from: host.signer.publicKey, at: host, simulation)
    guard let run: SealedRun = simulation.sealed, let envelope = run.envelopes[TransactionCheck.hash(of: bytes)],
      random.below(2) == 0
    else { return simulation.submit(bytes, to: host) }
    censored += 1
    let copier: Signer = Accounts(simulation.identities).copier
    let header: Transaction = simulation.unsigned(by: copier, [.cancel(.all)])
    simulation.submit(
      run.envelopes.forge(.copiedPayload, header, to: envelope.key, by: copier, copying: envelope).bytes, to: host)
  }

  /// Whether it leads this view or the next; nil if it is no validator.
  private func leadsSoon(_ host: SimulatedHost) -> Bool? {
    guard let process: Process = host.process, let index: ValidatorIndex = process.replica.index else { return nil }
    let view: View = process.replica.consensus.view
    return process.replica.committee.leader(of: view) == index
      || process.replica.committee.leader(of: view + 1) == index
  }

  private func read(_ entry: [UInt8], from sender: PublicKey, at host: SimulatedHost, _ simulation: Simulation) {
    if let shares: BundleEntry = try? WireReader.decode(BundleEntry.self, from: entry) {
      return decrypt(with: shares.bundle.points, from: sender, at: host, simulation)
    }
    let hash: Digest = TransactionCheck.hash(of: entry)
    guard let transaction: Transaction = try? WireReader.decode(Transaction.self, from: entry),
      seen.insert(hash).inserted
    else { return }
    guard let envelope: Envelope = transaction.envelope else {
      return exploit(transaction.actions, of: hash, at: host, simulation)
    }
    let label: [UInt8] = transaction.label(for: envelope.key).wireBytes
    unread.append(Unread(hash: hash, key: envelope.key, content: .init(label: label, payload: envelope.payload)))
    unread = unread.suffix(Self.unreadMax)
  }

  private func decrypt(
    with points: [PointEncoding], from sender: PublicKey, at host: SimulatedHost, _ simulation: Simulation
  ) {
    guard let run: SealedRun = simulation.sealed, run.coalition.isHonest(sender) else { return }
    for point in points {
      for envelope in unread.reversed() {
        guard let body: [UInt8] = run.coalition.read(envelope.content, key: envelope.key, with: point, from: sender)
        else { continue }
        unread.removeAll { $0.hash == envelope.hash }
        exploit((try? SealedBody.decode(body)) ?? [], of: envelope.hash, at: host, simulation)
        for own in reactions[envelope.hash] ?? [] { run.barrier?.sees(own, writtenAfterReading: envelope.hash) }
        break
      }
    }
  }

  // MARK: Trading

  private func exploit(_ actions: [Action], of victim: Digest, at host: SimulatedHost, _ simulation: Simulation) {
    guard case .place(let order)? = actions.first, order.timeInForce == .ioc || order.timeInForce == .fok,
      let process: Process = host.process
    else { return }
    let accounts: Accounts = Accounts(simulation.identities)
    let quotes: [OrderView] = process.replica.account(AccountID(accounts.quoter.publicKey))?.orders ?? []
    let round: Round = process.replica.clearing.round(at: host.clock.wall(at: simulation.now))
    let direction: Int64 = order.side == .buy ? 1 : -1
    let prices: [IndexQuote] = simulation.load.index.enumerated().map {
      IndexQuote(underlying: UInt8($0.offset), price: $0.element / 1_000_000 * (1_000 + direction) * 1_000)
    }
    var transactions: [[UInt8]] = [
      simulation.transaction(by: accounts.quoter, [.cancel(.instrument(order.instrument))]),
      simulation.transaction(by: host.signer, [.observe(Observation(round: round, prices: prices, surfaces: []))]),
    ]
    if let book: BookView = process.replica.clearing.book(order.instrument, depth: 16),
      let trade: [Action] = Self.sandwich(order, in: book, without: quotes)
    {
      transactions.append(simulation.transaction(by: accounts.taker, trade, mode: .allOrNothing))
    }
    reactions[victim] = transactions.map { TransactionCheck.hash(of: $0) }
    simulation.submit(together: transactions, to: host)
  }

  /// Fills only if the levels are still there, so it risks nothing if it comes too late. Nil if the book offers no gain.
  private static func sandwich(_ order: PlaceOrder, in book: BookView, without quotes: [OrderView]) -> [Action]? {
    let direction: Int64 = order.side == .buy ? 1 : -1
    var (needed, worst, next): (Quantity, Price?, Price?) = (order.quantity, nil, nil)
    for level in order.side == .buy ? book.asks : book.bids where next == nil {
      let own: Quantity = quotes.filter { $0.instrument == order.instrument && $0.price == level.price }
        .reduce(0) { $0 + $1.remaining }
      guard level.quantity > own else { continue }
      if needed > 0 { (needed, worst) = (needed - (level.quantity - own), level.price) } else { next = level.price }
    }
    guard needed == 0, let worst, let next else { return nil }
    let offer: Price = direction * min(direction * order.price, direction * next - tick)
    guard direction * offer > direction * worst else { return nil }
    return [
      .place(
        PlaceOrder(
          instrument: order.instrument, side: order.side, quantity: order.quantity, price: worst, timeInForce: .fok)),
      .place(
        PlaceOrder(
          instrument: order.instrument, side: order.side == .buy ? .sell : .buy, quantity: order.quantity, price: offer)
      ),
    ]
  }
}
