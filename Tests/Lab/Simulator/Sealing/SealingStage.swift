// The steps that scripted runs with sealed orders share: a market with depth, and a client.

package import Clearing
import CommitteeKey
import Consensus
import Execution
package import Primitives
import Replica
package import SealQueue
package import Sodium

package final class SealingStage: ScriptedRun {
  /// Price levels are 100 USD apart, and hold a tenth of a contract.
  package static let step: Price = 100_000_000
  static let levelQuantity: Quantity = 100

  package let simulation: Simulation
  package let run: SealedRun
  /// The futures of the first underlying, and the price around which they are quoted.
  package let futures: [InstrumentID] = Identities.listings().map(\.instrument).filter {
    $0.kind == .future && $0.underlying == 0
  }
  package private(set) var centre: Price = 0
  private var purchases: Int = 0

  package var maker: Signer { simulation.identities.traders[0] }
  package var trader: Signer { simulation.identities.traders[1] }

  /// A calm network without a workload, in which sealing is on.
  package static func options(seed: UInt64, validators: Int) -> SimulationOptions {
    var options: SimulationOptions = .calm(seed: seed, validators: validators)
    (options.load.rate, options.load.reads, options.load.clockRate) = (0, 0, 1)
    options.clock.skew = Duration64.millisecond
    options.heartbeat = 200 * Duration64.millisecond
    options.epochBlocks = SimulationOptions.endlessEpoch
    options.sealing = SealingOptions()
    return options
  }

  package init(_ options: SimulationOptions) {
    simulation = Simulation(options)
    guard let run: SealedRun = simulation.sealed else { preconditionFailure("a stage needs sealing options") }
    self.run = run
  }

  /// Runs the script, and then goes on until the checkers have seen all of its blocks.
  package func perform(_ script: () throws -> Void) -> SimulationReport {
    simulation.begin()
    if (try? script()) != nil { try? awaitCheckers() }
    (run.onClose, run.onFinal, simulation.isBlocked) = (nil, nil, nil)
    return simulation.finish()
  }

  /// The barrier checker sees a block when it is stored.
  package func awaitCheckers() throws {
    let height: Height = simulation.checker.height
    try reach("final blocks are stored") { run.barrier?.height ?? 0 >= height }
  }

  // MARK: The chain

  /// Waits until there is an active key other than `former`.
  package func key(after former: PublicKey? = nil) throws -> PublicKey {
    var found: PublicKey?
    try reach("SEAL-1: the validators make a sealing key", seconds: 120) {
      found = run.key(at: front)
      return found != nil && found != former
    }
    return found ?? .zero
  }

  package func cash(of signer: Signer) -> Amount {
    front.process?.replica.account(AccountID(signer.publicKey))?.cash ?? 0
  }

  /// The maker quotes the second to the seventh level on both sides of each future.
  package func openMarket() throws {
    try reach("prices are fresh") {
      guard let clearing: ClearingHouse = front.process?.replica.clearing else { return false }
      return futures.allSatisfy(MarketSnapshot(clearing, wall: simulation.wall).tradable.contains)
    }
    centre = simulation.load.index[0] / Self.step * Self.step
    try quote(levels: 2...7, by: maker)
  }

  package func quote(levels: ClosedRange<Int64>, by signer: Signer) throws {
    var orders: [Action] = [.cancel(.all)]
    for future in futures {
      for level in levels {
        for side: Side in [.buy, .sell] {
          let price: Price = centre + (side == .buy ? -level : level) * Self.step
          orders.append(.place(PlaceOrder(instrument: future, side: side, quantity: Self.levelQuantity, price: price)))
        }
      }
    }
    try execute(orders, by: signer)
  }

  /// Sends a plain transaction, which has to execute.
  package func execute(_ actions: [Action], by signer: Signer) throws {
    let bytes: [UInt8] = simulation.transaction(by: signer, actions, mode: .allOrNothing)
    simulation.submit(bytes, to: front)
    try reach("a plain transaction executes") { status(of: bytes) == .executed }
  }

  /// Nil while no final block has an outcome for it.
  package func status(of bytes: [UInt8]) -> TransactionStatus? {
    let hash: Digest = TransactionCheck.hash(of: bytes)
    for block in simulation.checker.finals.reversed() {
      if let place: Int = block.transactions.firstIndex(of: hash) { return block.statuses[place] }
    }
    return nil
  }

  // MARK: The client

  /// An order that may take up to ten levels.
  func take(_ side: Side, _ quantity: Quantity, of future: InstrumentID) -> Action {
    let limit: Price = centre + (side == .buy ? 10 : -10) * Self.step
    return .place(PlaceOrder(instrument: future, side: side, quantity: quantity, price: limit, timeInForce: .ioc))
  }

  /// A small purchase or sale by the trader, unsigned.
  package func purchase(client: UInt64? = nil, milliseconds: Int64 = 5_000) -> Transaction {
    purchases += 1
    let order: Action = take(purchases.isMultiple(of: 2) ? .buy : .sell, 5, of: futures[0])
    return simulation.unsigned(by: trader, [order], client: client, lifetime: milliseconds * Duration64.millisecond)
  }

  package func seal(_ plain: Transaction) throws -> MadeEnvelope {
    run.envelopes.seal(plain, to: try key(), by: trader)
  }

  @discardableResult package func send(_ plain: Transaction, to host: SimulatedHost? = nil) throws -> MadeEnvelope {
    let envelope: MadeEnvelope = try seal(plain)
    simulation.submit(envelope.bytes, to: host ?? front)
    return envelope
  }

  package func receipt(of envelope: MadeEnvelope) throws -> TransactionOutcome {
    try reach("an envelope gets a receipt") { run.chain.receipts[envelope.hash] != nil }
    return run.chain.receipts[envelope.hash] ?? TransactionOutcome(hash: .zero, input: 0)
  }

  package func expect(_ envelope: MadeEnvelope, _ state: SealState?, _ rejection: RejectionCode?) throws {
    let found: TransactionOutcome = try receipt(of: envelope)
    try require(
      found.sealed?.state == state && found.rejection == rejection && found.fills.isEmpty == (rejection != nil),
      "an envelope has the expected receipt",
      "\(String(describing: envelope.forgery)): \(String(describing: found.sealed)), \(found.rejection?.name ?? "accepted")"
    )
  }

  /// One more sealed order is filled, once prices are fresh.
  package func trade(at host: SimulatedHost? = nil) throws {
    _ = try key()
    try reach("prices are fresh") {
      guard run.chain.lockedAt == nil, let clearing: ClearingHouse = front.process?.replica.clearing else {
        return false
      }
      return MarketSnapshot(clearing, wall: simulation.wall).tradable.contains(futures[0])
    }
    var envelope: MadeEnvelope = try send(purchase(), to: host)
    // A renewal may have been under way.
    if try receipt(of: envelope).rejection == .sealKeyChanged { envelope = try send(purchase(), to: host) }
    try expect(envelope, .opened, nil)
  }
}
