// O10: what validators may have of the ledger and of states, each of them by itself: one that was away needs much, and
// nobody needs more than it can take in.

import Consensus
import Execution
import Gossip
import Ledger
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

  static func none(validators: Int, _ settings: ReplicaSettings) -> [Requests] {
    let rate = settings.answerBytesPerSecond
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

extension Replica {
  mutating func serve(_ validator: ValidatorIndex, at now: Instant, into effects: inout [Effect]) {
    while let load = requests[Int(validator)].next(at: now) {
      switch load {
      case .blocks(let height): effects.append(.loadBlocks(for: validator, from: height))
      case .state(let query): effects.append(.loadState(for: validator, query))
      }
    }
  }

  /// Those who had had their share.
  mutating func serveValidators(at now: Instant, into effects: inout [Effect]) {
    for place in requests.indices { serve(ValidatorIndex(truncatingIfNeeded: place), at: now, into: &effects) }
  }

  mutating func loaded(
    _ blocks: [FinalBlock], forValidator peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    if requests.indices.contains(Int(peer)) {
      requests[Int(peer)].loadedBlocks(bytes: Self.bytes(of: blocks))
      serve(peer, at: now, into: &effects)
    }
    effects.append(.send(to: peer, .answer(blocks)))
  }

  /// More or less.
  static func bytes(of blocks: [FinalBlock]) -> Int {
    blocks.reduce(blocks.last?.descendantProof?.bytesRead ?? 0) { sum, block in
      block.batches.reduce(sum + 4096) { $1.transactions.reduce($0 + 256) { $0 + $1.count } }
    }
  }
}
