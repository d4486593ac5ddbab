// HISTORY-9: lists for each account the blocks that have its events, so that a search of the ledger can skip all others.
//
// The events themselves stay in the ledger. A save writes one record for each account that had any since the save before. Its key
// ends with the last of its heights, so one seek finds the first record that matters. An order that only rests or is cancelled
// adds nothing.
//
// The lists have a store of their own, apart from the account history, because they are cheap enough for every node to keep.

public import ClearingModel
public import Ledger
public import Primitives
import Wire

/// What the lists need of one block.
public struct BlockAccounts: Sendable {
  /// Reading a block from the ledger costs about as much as this many of its events.
  private static let emptyWeight: Int = 16

  public let height: Height
  /// The work of reading the block from the ledger, in events.
  public let weight: Int
  fileprivate let accounts: [AccountID]

  public init(_ events: [Event], height: Height) {
    var accounts: [AccountID] = []
    for event in events { event.kind.forEachAccount { accounts.append($0) } }
    self.accounts = accounts
    self.height = height
    weight = Self.emptyWeight + events.count
  }
}

/// Takes blocks in memory, and saves them in groups. After an error, open it again.
public struct EventHeights {
  /// The lists are whole for the blocks from `first` to `height`. There are none while `first` is above `height`.
  fileprivate struct Header {
    /// Raise it when a record or its meaning changes: a store of another format is rebuilt.
    static let format: UInt32 = 1

    let chain: Digest
    var first: Height = 1
    var height: Height = 0
  }

  private enum Keys {
    static let header: [UInt8] = [0]
    static let saves: [UInt8] = [1]
    static let listKeyBytes: Int = 41

    /// The keys of the lists that were saved together after a block, for pruning.
    static func save(_ height: Height) -> [UInt8] { saves + HistoryKeys.bytes(height) }
    /// The last height of a list follows.
    static func lists(of account: AccountID) -> [UInt8] { [2] + account.bytes }
  }

  /// The weight of the blocks since the last save.
  public private(set) var unsavedWeight: Int = 0
  private var header: Header
  /// Nil until the first save.
  private var saved: (any HistoryStore)?
  /// Each list ascends.
  private var unsaved: [AccountID: [Height]] = [:]

  public init(chain: Digest) { header = Header(chain: chain) }

  /// Nil if the store is empty, of another chain or of another format.
  public init?(opening store: any HistoryStore, chain: Digest) throws(StoreError) {
    guard let bytes = try store.value(for: Keys.header), let found = try? WireReader.decode(Header.self, from: bytes),
      found.chain == chain
    else { return nil }
    header = found
    saved = store
  }

  /// The latest block.
  public var height: Height { header.height }

  /// Takes the block after `height`.
  public mutating func add(_ block: BlockAccounts) {
    invariant(block.height == height + 1, "blocks must be listed in order")
    header.height = block.height
    unsavedWeight += block.weight
    for account in block.accounts where unsaved[account]?.last != block.height {
      unsaved[account, default: []].append(block.height)
    }
  }

  /// Skips the block after `height`, which is gone, and any others below `first`. The lists are whole only after them.
  public mutating func skip(to first: Height) {
    header.first = max(first, height + 2)
    header.height = header.first - 1
  }

  /// The blocks among `heights` that may have events of the account. The selection ends before the account's next block once
  /// it has `limit` of them.
  public func blocks(of account: AccountID, in heights: Range<Height>, limit: Int) throws(StoreError) -> BlockSelection
  {
    let known = heights.clamped(to: header.first..<height + 1)
    guard !known.isEmpty else { return .all }
    let prefix = Keys.lists(of: account)
    var found: [Height] = []
    try saved?.scan(from: prefix + HistoryKeys.bytes(known.lowerBound)) { key, list in
      guard key.starts(with: prefix) else { return false }
      found += Self.decode(list).filter { known.contains($0) }
      return found.count <= limit && HistoryKeys.lastNumber(of: key) < known.upperBound
    }
    found += unsaved[account, default: []].filter { known.contains($0) }
    let end = found.count > limit ? found[limit] : known.upperBound
    return BlockSelection(found.prefix(limit), among: known.lowerBound..<end)
  }

  /// `store` is the one that was opened or last saved to, or else an empty one. The same write removes the saves that ended
  /// below `oldest`, up to the one with which it has removed `limit` records.
  public mutating func save(to store: any HistoryStore, pruningBelow oldest: Height, limit: Int) throws(StoreError) {
    var changes: [HistoryChange] = []
    var first = header.first
    try store.scanKeyLists(Keys.saves, below: oldest, keyBytes: Keys.listKeyBytes) { block, keys in
      for key in keys + [Keys.save(block)] { changes.append((key, nil)) }
      first = max(first, block + 1)
      return changes.count < limit
    }
    header.first = first
    var keys: [UInt8] = []
    for (account, heights) in unsaved {
      guard let last = heights.last else { continue }
      let key = Keys.lists(of: account) + HistoryKeys.bytes(last)
      changes.append((key, Self.encode(heights)))
      keys += key
    }
    if !keys.isEmpty { changes.append((Keys.save(height), keys)) }
    changes.append((Keys.header, header.wireBytes))
    try store.write(changes)
    saved = store
    unsaved = [:]
    unsavedWeight = 0
  }

  private static func encode(_ heights: [Height]) -> [UInt8] { heights.map(\.bigEndian).withUnsafeBytes { Array($0) } }

  private static func decode(_ list: [UInt8]) -> [Height] {
    let size = MemoryLayout<Height>.size
    return stride(from: 0, to: list.count, by: size).map { HistoryKeys.lastNumber(of: list[$0...].prefix(size)) }
  }
}

extension EventHeights.Header: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(Self.format)
    writer.write(chain)
    writer.write(first)
    writer.write(height)
  }

  init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(UInt32.self) == Self.format else { throw reader.invalid("format") }
    self.init(chain: try reader.readBytes32(), first: try reader.readOrdinal(), height: try reader.readOrdinal())
    guard first <= height + 1 else { throw reader.invalid("first") }
  }
}
