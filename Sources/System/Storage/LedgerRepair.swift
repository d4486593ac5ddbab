// Looks at a damaged place in a ledger again, and replaces what is damaged. The caller vouches for the replacement (SCRUB-3).

public import Ledger
import Primitives
import Wire

public struct LedgerRepair {
  /// What can be read of a height.
  struct Inspection {
    var isKept: Bool = false
    var block: StoredBlock?
    var hasEvents: Bool = false
    var isCertificateWhole: Bool = false

    var isWhole: Bool { !isKept || block != nil && hasEvents && isCertificateWhole }
  }

  /// Room for the commits that come during a check of all pages.
  private static let growth: Int = 4 << 30

  private let store: LMDBStore

  public init(_ store: LMDBStore) { self.store = store }

  /// Whether the damage is gone: repaired, overwritten, pruned or readable again. Removes damaged entries that no block needs.
  public func isHealed(_ site: DamageLog.Site) throws(StoreError) -> Bool {
    if let (table, key) = site.entry {
      if Schema.byHeight.contains(table) || table == .notes && (CutOffNotes.isOne(key) || HistoryMarkNotes.isOne(key)) {
        try removeIfDamaged(table, key)
      }
      return try store.environment.read { (view) throws(StoreError) in try view.isWhole(table, key) }
    }
    if site == .unreadablePage {
      try store.reserve(Self.growth)
      return try store.environment.isStructureReadable()
    }
    guard let height = site.height else { return false }
    let found = try store.environment.read(runs: RunCache()) { (view) throws(StoreError) in
      try inspect(height, in: view)
    }
    guard found.isWhole else { return false }
    if store.damage.isUnreadable(site), let places = found.block.map(missingPlaces(of:)), !places.isEmpty {
      try store.environment.write { (transaction) throws(StoreError) in
        try transaction.put(.transactions, places, .unlessPresent)
      }
    }
    for table in Schema.byHeight {
      let keys = try store.environment.read { (view) throws(StoreError) in try view.keys(table, at: height) }
      for key in keys { try removeIfDamaged(table, key) }
    }
    return true
  }

  /// Notes the other blocks of a damaged block's run, which are lost with it.
  public func noteNeighbours(of site: DamageLog.Site) throws(StoreError) {
    guard let height = site.height else { return }
    let known = store.damage.sites
    try store.environment.read(runs: RunCache()) { (view) throws(StoreError) in
      for step in [1, Height.max] {
        for distance in 1..<Height(64) {
          let next = height &+ step &* distance
          guard known[.block(next)] == nil, try !inspect(next, in: view).isWhole else { break }
        }
      }
    }
  }

  /// Writes those of the three parts that are damaged. Without a certificate, a damaged one is removed.
  public func replace(_ block: StoredBlock, events: [UInt8]?, certificate: [UInt8]?) throws(StoreError) {
    try checkPages()
    let places = missingPlaces(of: block)
    try store.environment.write { (transaction) throws(StoreError) in
      var transaction = transaction
      transaction.runs = RunCache()
      let (found, key) = (try inspect(block.height, in: transaction), block.height.keyBytes)
      guard found.isKept else { return }
      if found.block == nil {
        for old in try transaction.keys(.blocks, at: block.height) { try transaction.remove(.blocks, old) }
        try BlockTable(transaction: transaction).put([(block, mayPack: true)])
        try transaction.put(.transactions, places, .unlessPresent)
      }
      if found.block == nil || !found.hasEvents { try Self.set(.events, key, events, in: transaction) }
      if !found.isCertificateWhole { try Self.set(.certificates, key, certificate, in: transaction) }
    }
  }

  /// STORE-4: the index entries that are lacking because a start could not read the block.
  private func missingPlaces(of block: StoredBlock) -> [(key: [UInt8], value: [UInt8])] {
    block.transactions.enumerated().filter { (try? store.place(of: $1)) == nil }.map {
      (key: $1.bytes, value: TransactionPlace(height: block.height, index: UInt32(truncatingIfNeeded: $0)).wireBytes)
    }
  }

  func inspect(_ height: Height, in view: Transaction) throws(StoreError) -> Inspection {
    guard try store.keeps(height, in: view) else { return Inspection() }
    let block = try unlessDamaged { () throws(StoreError) in try store.keptBlock(at: height, in: view) }
    // The block with which a ledger begins may have no events.
    let isFirst = try store.first(in: view) == height
    let hasEvents = try unlessDamaged { () throws(StoreError) -> Bool? in
      try store.events(at: height, in: view) != nil || isFirst
    }
    if hasEvents == false { _ = view.damage(.events, height.keyBytes, "is missing") }
    return Inspection(
      isKept: true, block: block, hasEvents: hasEvents == true,
      isCertificateWhole: try view.isWhole(.certificates, height.keyBytes))
  }

  /// An entry that cannot be read stays, since it may be whole.
  func removeIfDamaged(_ table: Schema, _ key: [UInt8]) throws(StoreError) {
    guard try store.environment.read({ (view) throws(StoreError) in try view.isCorrupt(table, key) }) else { return }
    if Schema.byHeight.contains(table) { try checkPages() }
    try store.environment.write { (transaction) throws(StoreError) in
      if try transaction.isCorrupt(table, key) { try transaction.remove(table, key) }
    }
  }

  private func checkPages() throws(StoreError) {
    try store.reserve(Self.growth)
    try store.environment.checkWhole()
  }

  private static func set(_ table: Schema, _ key: [UInt8], _ value: [UInt8]?, in transaction: Transaction)
    throws(StoreError)
  {
    try transaction.remove(table, key)
    if let value { try transaction.put(table, key, value) }
  }
}
