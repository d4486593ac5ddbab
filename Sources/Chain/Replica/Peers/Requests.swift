// OBS-10: what validators may have of the ledger and of states, each of them by itself: one that was away needs much,
// and nobody needs more than it can take in.

import Primitives
import StateSync

/// The questions of one validator that wait or are being answered.
struct Requests: Sendable {
  /// Parts of a state: an honest node has half as many questions open.
  static let queriesMax = 2 * StateQuery.openMax

  enum Load {
    case blocks(from: Height)
    case state(StateQuery)
  }

  /// The last question counts: an honest node has one.
  private var blocksFrom: Height?
  private var isLoadingBlocks = false
  private var queries: [StateQuery] = []
  private var loads = 0
  private var bytes: Allowance

  static func none(validators: Int, bytesPerSecond rate: Int64) -> [Requests] {
    let none = Requests(bytes: Allowance(perSecond: rate, burst: rate, at: .min))
    return Array(repeating: none, count: validators)
  }

  private init(bytes: Allowance) { self.bytes = bytes }

  mutating func ask(forBlocksFrom height: Height) { if !isLoadingBlocks { blocksFrom = height } }

  mutating func ask(for query: StateQuery) { if queries.count + loads < Self.queriesMax { queries.append(query) } }

  /// What is to be read from the disk now; nil where nothing waits, or the validator has had its share.
  mutating func next(at now: Instant) -> Load? {
    guard blocksFrom != nil || !queries.isEmpty, bytes.take(1, at: now) else { return nil }
    if let height = blocksFrom {
      (blocksFrom, isLoadingBlocks) = (nil, true)
      return .blocks(from: height)
    }
    loads += 1
    return .state(queries.removeFirst())
  }

  mutating func loadedBlocks(bytes count: Int) {
    isLoadingBlocks = false
    spend(count)
  }

  mutating func loadedState(bytes count: Int) {
    loads = max(0, loads - 1)
    spend(count)
  }

  /// An answer that says no costs a look at the disk as well.
  private mutating func spend(_ count: Int) { bytes.spend(Int64(clamping: max(4_096, count))) }
}
