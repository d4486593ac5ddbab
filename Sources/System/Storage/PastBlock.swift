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
enum PastStretch {
  /// The run as the ledger stores it, and the certificate of each of its blocks. Its checksums match, but it was not decoded.
  case run([UInt8], certificates: [[UInt8]?])
  case single(PastBlock)

  var count: Int {
    switch self {
    case .run(_, let certificates): certificates.count
    case .single: 1
    }
  }

  var plainBytes: Int {
    switch self {
    case .run(let frame, _): Zstandard.plainBytes(of: frame, limit: BlockRun.plainBytesMax) ?? frame.count
    case .single(let past): past.member.plainBytes
    }
  }
}

extension LMDBStore {
  /// Throws `missing` for a height outside the ledger.
  func past(at height: Height, in view: Transaction) throws(StoreError) -> PastBlock {
    guard let block = try keptBlock(at: height, in: view) else {
      throw StoreError(.missing, "The ledger does not have block \(height).")
    }
    let certificate: [UInt8]? = try checkedCertificate(at: height, in: view)
    return PastBlock(block: block, events: try events(at: height, in: view), certificate: certificate)
  }

  private func checkedCertificate(at height: Height, in view: Transaction) throws(StoreError) -> [UInt8]? {
    let key = height.keyBytes
    var certificate: [UInt8]?
    // A lookup would take a certificate whose key is damaged for none.
    try view.walk(.certificates, from: key) { (found, value) throws(StoreError) in
      if found == key { certificate = value }
      return false
    }
    return certificate
  }

  /// The same as `past`, and requires events, which only a ledger's first block may lack.
  private func wholePast(at height: Height, in view: Transaction) throws(StoreError) -> PastBlock {
    let found = try past(at: height, in: view)
    if found.events == nil, try first(in: view) != height { throw missingEvents(at: height) }
    return found
  }

  func missingEvents(at height: Height) -> StoreError {
    Schema.events.damage(at: height.keyBytes, in: path, "is missing")
  }

  /// The run that begins with the first of these blocks and lies within them, or else that block, which must be whole.
  func stretch(beginning heights: ClosedRange<Height>) throws(StoreError) -> PastStretch {
    try environment.read { (view) throws(StoreError) -> PastStretch in
      let start: Height = heights.lowerBound
      guard try keeps(start, in: view), let run = try RunTable(transaction: view).frame(beginning: heights),
        try keeps(run.last, in: view)
      else { return .single(try wholePast(at: start, in: view)) }
      var certificates: [[UInt8]?] = []
      for height in start...run.last { certificates.append(try checkedCertificate(at: height, in: view)) }
      return .run(run.bytes, certificates: certificates)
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
