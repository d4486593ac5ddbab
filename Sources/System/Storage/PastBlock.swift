// What a copy takes of each block.

public import Ledger
public import Primitives

/// A block with its events and its certificate, without the records that it changed.
struct PastBlock {
  let block: StoredBlock
  let events: [UInt8]?
  let certificate: [UInt8]?

  var member: BlockRun.Member { BlockRun.Member(block: block, events: events) }
}

/// All blocks of one run of a ledger, or a single block.
struct PastStretch {
  let blocks: [PastBlock]
  /// The run as the ledger stores it, so that nobody has to compress it again. Nil for a single block.
  let run: [UInt8]?

  var plainBytes: Int { blocks.reduce(0) { $0 + $1.member.plainBytes } }
}

extension LMDBStore {
  /// Throws `missing` for a height outside the ledger.
  func past(at height: Height, in view: Transaction) throws(StoreError) -> PastBlock {
    guard let block = try keptBlock(at: height, in: view) else {
      throw StoreError(.missing, "The ledger does not have block \(height).")
    }
    let key = height.keyBytes
    var certificate: [UInt8]?
    // A lookup would take a certificate whose key is damaged for none.
    try view.walk(.certificates, from: key) { (found, value) throws(StoreError) in
      if found == key { certificate = value }
      return false
    }
    return PastBlock(block: block, events: try events(at: height, in: view), certificate: certificate)
  }

  /// The same, and requires events, which only a ledger's first block may lack.
  private func wholePast(at height: Height, in view: Transaction) throws(StoreError) -> PastBlock {
    let found = try past(at: height, in: view)
    if found.events == nil, try first(in: view) != height {
      throw Schema.events.damage(at: height.keyBytes, in: path, "is missing")
    }
    return found
  }

  /// The first of these blocks, and the rest of its run if that lies within them. Each is decoded and must be whole.
  func stretch(beginning heights: ClosedRange<Height>) throws(StoreError) -> PastStretch {
    try environment.read { (view) throws(StoreError) -> PastStretch in
      var blocks: [PastBlock] = [try wholePast(at: heights.lowerBound, in: view)]
      guard let run = try RunTable(transaction: view).frame(beginning: heights) else {
        return PastStretch(blocks: blocks, run: nil)
      }
      for height in (heights.lowerBound...run.last).dropFirst() { blocks.append(try wholePast(at: height, in: view)) }
      return PastStretch(blocks: blocks, run: run.bytes)
    }
  }

  /// Whether this ledger has another block, or other events, at that height. Proofs and signatures differ between honest copies.
  public func contradicts(_ other: StoredBlock, events: [UInt8]?) throws(StoreError) -> Bool {
    guard let own = try block(at: other.height) else { return false }
    // The block at which a state sync began has neither receipts nor events.
    guard let ownEvents = try self.events(at: other.height), let events else {
      return own.hash != other.hash || own.stateRoot != other.stateRoot
    }
    return own.hash != other.hash || own.stateRoot != other.stateRoot || own.timestamp != other.timestamp
      || own.transactions != other.transactions || own.receipts != other.receipts || ownEvents != events
  }

  /// The highest of these blocks that is too damaged to be copied. `step` is called every thousand blocks.
  public func lastDamaged(in heights: Range<Height>, step: () -> Void) -> (height: Height, error: StoreError)? {
    for height in heights.reversed() {
      if height % 1000 == 0 { step() }
      do throws(StoreError) {
        _ = try environment.read { (view) throws(StoreError) -> PastBlock in try wholePast(at: height, in: view) }
      } catch {
        return error.isDamage ? (height, error) : nil
      }
    }
    return nil
  }
}
