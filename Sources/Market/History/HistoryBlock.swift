// The input of the account history: a final block, and the transactions that its receipts answer.

public import ClearingModel
public import Primitives
import Wire

public struct HistoryBlock: Sendable {
  public var height: Height
  public var time: Timestamp
  /// The same as `time`, unless a test network has a clock of its own.
  public var marketTime: Timestamp
  /// The entries of its lane batches, by hash.
  public var transactions: [Digest: [UInt8]]
  public var outcomes: [TransactionOutcome]
  public var events: [Event]

  public init(
    height: Height, time: Timestamp, marketTime: Timestamp? = nil, transactions: [Digest: [UInt8]],
    outcomes: [TransactionOutcome], events: [Event]
  ) {
    self.height = height
    self.time = time
    self.marketTime = marketTime ?? time
    self.transactions = transactions
    self.outcomes = outcomes
    self.events = events
  }

  /// False if the block may have held its transactions back for a sealed batch (SEAL-8).
  public var hasExecuted: Bool {
    events.contains {
      switch $0.kind {
      case .book, .price, .sealClosed, .sealOpened, .sealAbandoned: true
      default: false
      }
    }
  }
}

/// Finds the transaction of each receipt. One that arrives while a sealed batch is locked executes in a later block.
struct TransactionFinder {
  private(set) var held: [Digest: [UInt8]]

  /// The transactions whose receipts in this block name orders.
  mutating func transactions(of block: HistoryBlock) -> [Digest: Transaction] {
    var arrived: [Digest: [UInt8]] = block.transactions
    var found: [Digest: Transaction] = [:]
    for outcome in block.outcomes {
      let earlier: [UInt8]? = held.removeValue(forKey: outcome.hash)
      arrived[outcome.hash] = nil
      guard !outcome.orders.isEmpty, let bytes = block.transactions[outcome.hash] ?? earlier else { continue }
      found[outcome.hash] = try? WireReader.decode(Transaction.self, from: bytes)
    }
    if block.hasExecuted {
      held = [:]
    } else {
      for (hash, bytes) in arrived where Self.mayPlaceOrders(bytes) { held[hash] = bytes }
    }
    return found
  }

  private static func mayPlaceOrders(_ bytes: [UInt8]) -> Bool {
    (try? WireReader.decode(Transaction.self, from: bytes))?.actions.contains {
      switch $0 {
      case .place, .placeInVolatility, .amend, .quote, .trigger, .linked: true
      default: false
      }
    } ?? false
  }
}
