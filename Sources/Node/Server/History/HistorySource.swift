// The blocks and the starting state of the account history, from the ledger.

import Clearing
import Execution
import Gossip
import History
import Ledger
import Node
import Primitives
import Storage
import Wire

struct HistorySource: EventLedger, Sendable {
  /// The ledger, not the index, could not be read.
  struct Fault: Error, CustomStringConvertible {
    let description: String
  }

  enum Lookup {
    case found(HistoryBlock)
    /// Not committed, or damaged and being fetched again.
    case notYet
    /// Pruned, skipped by state sync, or damaged beyond repair.
    case gone
  }

  /// More than a lock on a sealed batch lasts.
  private static let waitingBlocksMax: Height = 4_096

  let store: LMDBStore
  let genesis: Genesis
  let scrubber: Scrubber

  /// Whether the whole history can be built from this ledger.
  var isComplete: Bool { genesis.resume == nil && ((try? store.firstHeight()) ?? 0) <= 1 }

  func block(at height: Height) throws(Fault) -> Lookup {
    do {
      guard let head = try store.head()?.height, height <= head else { return .notYet }
      guard let stored = try store.block(at: height), let events = try store.events(at: height) else { return .gone }
      return .found(
        HistoryBlock(
          height: height, time: stored.timestamp, in: genesis.market,
          batches: try stored.batches.map { try WireReader.decode(LaneBatch.self, from: $0).transactions },
          outcomes: try stored.receipts.map { try WireReader.decode(TransactionOutcome.self, from: $0) },
          events: try WireReader.decode(BlockEvents.self, from: events).events))
    } catch {
      if (error as? StoreError)?.isDamage == true { return scrubber.isLost(height) ? .gone : .notYet }
      throw Fault(description: "block \(height) of the ledger cannot be read: \(error)")
    }
  }

  /// Nil if the ledger has not reached that height, or no longer has it.
  func events(at height: Height) throws(Fault) -> BlockEvents? {
    do {
      return try store.events(at: height).map { try WireReader.decode(BlockEvents.self, from: $0) }
    } catch {
      if scrubber.isLost(height) { return nil }
      throw Fault(description: "the events of block \(height) cannot be read: \(error)")
    }
  }

  /// The ledger's oldest and newest block.
  func extent() throws(Fault) -> (first: Height, head: Height) {
    do {
      return (try store.firstHeight() ?? 0, try store.head()?.height ?? 0)
    } catch {
      throw Fault(description: "the ledger cannot be read: \(error)")
    }
  }

  /// The newest state, with the transactions that wait in it for a sealed batch.
  func newestState() throws(Fault) -> (seed: HistorySeed, held: [Digest: [UInt8]]) {
    let seed: HistorySeed
    do {
      seed = try HistorySeed(state: store)
    } catch {
      throw Fault(description: "the ledger's state cannot be read: \(error)")
    }
    var held: [Digest: [UInt8]] = [:]
    for back in 0..<min(seed.height, Self.waitingBlocksMax) {
      guard case .found(let block) = try block(at: seed.height - back), !block.hasExecuted else { break }
      held.merge(block.transactions) { known, _ in known }
    }
    return (seed, held)
  }
}

extension HistoryBlock {
  init(
    height: Height, time: Timestamp, in market: MarketGenesis, batches: [[[UInt8]]], outcomes: [TransactionOutcome],
    events: [Event]
  ) {
    var transactions: [Digest: [UInt8]] = [:]
    for bytes in batches.joined() { transactions[TransactionCheck.hash(of: bytes)] = bytes }
    self.init(
      height: height, time: time, marketTime: market.marketTime(atRealTime: time), transactions: transactions,
      outcomes: outcomes, events: events)
  }
}
