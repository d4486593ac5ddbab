// What became final lately, for streams that begin there. Those of earlier heights read the ledger first.

public import Clearing
public import Consensus
public import Execution
public import Primitives
public import Replica
public import Threshold

/// Of an executed block, what events are made from.
public struct StreamBlock: Sendable {
  public var hash: Digest
  public var header: Header
  public var stateRoot: Digest
  public var transactions: Int
  public var events: [Event]

  public init(hash: Digest, header: Header, stateRoot: Digest, transactions: Int, events: [Event]) {
    self.hash = hash
    self.header = header
    self.stateRoot = stateRoot
    self.transactions = transactions
    self.events = events
  }

  public init(_ hash: Digest, _ header: Header, _ executed: ExecutedBlock) {
    self.init(
      hash: hash, header: header, stateRoot: executed.stateRoot, transactions: executed.result.outcomes.count,
      events: executed.result.events)
  }

  public var height: Height { header.height }
  public var hasPrices: Bool { events.contains { if case .price = $0.kind { true } else { false } } }

  /// Whether it has an event of the topic `instruments`.
  public var changesInstruments: Bool {
    events.contains {
      switch $0.kind {
      case .listed, .stateChanged, .auctionCalled, .measure, .expirySettled: true
      default: false
      }
    }
  }
}

/// The newest blocks, without a gap. Old ones go when there are too many, or too many events in them.
struct EventWindow: Sendable {
  static let blocksMax = 8192
  static let eventsMax = 50_000

  private var blocks: [StreamBlock?] = Array(repeating: nil, count: blocksMax)
  private(set) var first: Height = 1
  private(set) var last: Height = 0
  private var events = 0

  private func place(_ height: Height) -> Int { Int(height % Height(Self.blocksMax)) }

  mutating func add(_ block: StreamBlock) {
    if last == 0 || block.height != last + 1 {
      // The first one since the start.
      while last >= first, last > 0 { drop() }
      first = block.height
    }
    if block.height - first >= Height(Self.blocksMax) { drop() }
    blocks[place(block.height)] = block
    last = block.height
    events += block.events.count
    while events > Self.eventsMax, first < last { drop() }
  }

  private mutating func drop() {
    events -= blocks[place(first)]?.events.count ?? 0
    blocks[place(first)] = nil
    first += 1
  }

  /// The blocks from `height` on; nil if the first of them are not here any more.
  func blocks(from height: Height) -> [StreamBlock]? {
    guard height >= first else { return nil }
    guard height <= last else { return [] }
    return (height...last).compactMap { blocks[place($0)] }
  }
}

/// What a stream is told.
public enum StreamItem: Sendable {
  /// It is final.
  case block(StreamBlock)
  /// It is not: the same block, or its end, follows.
  case speculation(SpeculativeReader.Change)
  case certificate(GroupCertificate)
}

/// The state that a new stream's events change.
public struct StreamSnapshot: Sendable {
  public var books: [BookView] = []
  public var instruments: [InstrumentView] = []
  public var measures: [ActiveMeasure] = []

  public init() {}
}

/// How a stream begins.
public enum StreamStart: Sendable {
  /// With these blocks and then what follows; or with this snapshot, taken after `height`, and what follows.
  case accepted(subscriber: UInt64, backlog: [StreamBlock], snapshot: StreamSnapshot?, height: Height)
  case full
  /// It begins before what is kept in memory.
  case gone
  /// This node is not that far: its last block is this.
  case ahead(last: Height)
}
