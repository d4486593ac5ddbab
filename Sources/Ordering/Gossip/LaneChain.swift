// The batches of one lane that a node holds (D1, D9). The main branch continues the final tip link by link; loose
// batches wait for their predecessors or belong to another branch of a forked lane; retained ones are final and kept for
// peers a little behind. It checks links, not signatures.

public import Primitives

/// A batch with what hashing it gave. An object, for it is large, never changes and is looked up all the time.
public final class HeldBatch: Sendable {
  public let batch: LaneBatch
  let header: LaneHeader
  public let hash: Digest
  let bytes: Int

  init(_ batch: LaneBatch, header: LaneHeader, hash: Digest) {
    self.batch = batch
    self.header = header
    self.hash = hash
    bytes = batch.encodedBytes
  }

  public convenience init(_ batch: LaneBatch, chain: Digest) {
    let header = batch.header
    self.init(batch, header: header, hash: header.hash(chain: chain))
  }
}

struct LaneChain: Sendable {
  /// Up to where the lane is final; (0, zero) at genesis.
  private(set) var base: LanePoint
  /// Hashes of the main branch: `main[i]` has sequence `base.sequence + 1 + i`.
  private(set) var main: [Digest] = []
  private(set) var mainBytes = 0
  /// In order of arrival.
  private(set) var loose: [Digest] = []
  private(set) var looseBytes = 0
  /// Tips that this node acknowledged and finality has not passed. With a proof a leader may name one whatever branch is
  /// final below it, and this node may be the only honest one that has the data: so it keeps them (D3).
  private(set) var vouched: [LanePoint] = []
  private var retained: [Digest] = []
  private var retainedBytes = 0
  private var held: [Digest: HeldBatch] = [:]

  init(lane: ValidatorIndex) { base = LanePoint(lane: lane, sequence: 0, hash: .zero) }

  /// Where the main branch ends.
  var tip: LanePoint {
    guard let last = main.last else { return base }
    return LanePoint(lane: base.lane, sequence: base.sequence + UInt64(main.count), hash: last)
  }

  subscript(hash: Digest) -> HeldBatch? { held[hash] }

  func contains(_ hash: Digest) -> Bool { held.index(forKey: hash) != nil }

  /// The main branch's point at `sequence`; nil below the final tip and above the tip.
  func point(at sequence: UInt64) -> LanePoint? {
    if sequence == base.sequence { return base }
    guard sequence > base.sequence, sequence - base.sequence <= UInt64(main.count) else { return nil }
    return LanePoint(lane: base.lane, sequence: sequence, hash: main[Int(sequence - base.sequence) - 1])
  }

  func isMain(_ point: LanePoint) -> Bool { self.point(at: point.sequence) == point }

  /// A held header of `sequence` that is not `hash`: with the one of `hash`, proof of a fork.
  func rival(of hash: Digest, at sequence: UInt64) -> LaneHeader? {
    if let point = point(at: sequence), point.hash != hash, let rival = held[point.hash] { return rival.header }
    for other in loose where other != hash {
      if let rival = held[other], rival.batch.sequence == sequence { return rival.header }
    }
    return nil
  }

  /// False if the batch contradicts the sequence of the one it names as its predecessor.
  func mayFollow(_ batch: LaneBatch) -> Bool {
    if batch.sequence == 1 { return batch.previousHash == .zero }
    if batch.previousHash == .zero { return false }
    if batch.previousHash == base.hash { return batch.sequence - 1 == base.sequence }
    guard let previous = held[batch.previousHash] else { return true }
    return previous.batch.sequence + 1 == batch.sequence
  }

  /// Appends to the main branch where it fits, with the loose batches that then follow; else keeps it loose.
  mutating func insert(_ new: HeldBatch) {
    held[new.hash] = new
    if new.batch.sequence == tip.sequence + 1, new.batch.previousHash == tip.hash {
      append(new)
      relink()
    } else {
      loose.append(new.hash)
      looseBytes += new.bytes
    }
  }

  private mutating func append(_ new: HeldBatch) {
    main.append(new.hash)
    mainBytes += new.bytes
  }

  /// Moves to the main branch the loose batches that continue it.
  private mutating func relink() {
    while let index = loose.firstIndex(where: { continuesTip($0) }) {
      let hash = loose.remove(at: index)
      guard let next = held[hash] else { continue }
      looseBytes -= next.bytes
      append(next)
    }
  }

  private func continuesTip(_ hash: Digest) -> Bool {
    guard let next = held[hash] else { return false }
    return next.batch.sequence == tip.sequence + 1 && next.batch.previousHash == tip.hash
  }

  /// What loose batches above the main branch wait for. One that follows a sequence of the main branch, but not its
  /// batch, waits for nothing: it is of another branch.
  var missingPredecessors: [LanePoint] {
    loose.compactMap { hash in
      guard let batch = held[hash]?.batch, batch.sequence > tip.sequence + 1, held[batch.previousHash] == nil else {
        return nil
      }
      return LanePoint(lane: base.lane, sequence: batch.sequence - 1, hash: batch.previousHash)
    }
  }

  /// Forgets the loose batches whose predecessors cannot be had.
  mutating func dropOrphans() {
    while let orphan = loose.firstIndex(where: { isOrphan($0) }) { held[loose.remove(at: orphan)] = nil }
    looseBytes = size(of: loose)
  }

  private func isOrphan(_ hash: Digest) -> Bool {
    guard let batch = held[hash]?.batch else { return true }
    return batch.sequence > tip.sequence + 1 && held[batch.previousHash] == nil
  }

  /// Notes that this node vouches for `point`; false if it would have to keep more than it may (D9).
  mutating func vouch(for point: LanePoint, count: Int, bytes: Int) -> Bool {
    // The later of two tips on one branch stands for both.
    let branch = batches(upTo: [point])
    let points = vouched.filter { !branch.contains($0.hash) } + [point]
    let kept = batches(upTo: points)
    guard kept.count <= count, size(of: kept) <= bytes else { return false }
    vouched = points
    return true
  }

  /// What the journal says this node vouched for.
  mutating func restore(vouched point: LanePoint) {
    if point.sequence > base.sequence, !vouched.contains(point) { vouched.append(point) }
  }

  /// What is held of the chains that end in `tips`, above the final tip.
  private func batches(upTo tips: [LanePoint]) -> Set<Digest> {
    var found: Set<Digest> = []
    for tip in tips {
      var hash = tip.hash
      while let step = held[hash], step.batch.sequence > base.sequence, found.insert(hash).inserted {
        hash = step.batch.previousHash
      }
    }
    return found
  }

  private func size(of hashes: some Sequence<Digest>) -> Int { hashes.reduce(0) { $0 + (held[$1]?.bytes ?? 0) } }

  /// Forgets the oldest loose batches until at most `count` and `bytes` are left. Those that are `pinned` or that this node vouched
  /// for stay, and take no room from the others.
  mutating func evictLoose(downTo count: Int, bytes: Int, sparing pinned: [Digest]) {
    let kept = batches(upTo: vouched).union(pinned)
    var others = loose.filter { !kept.contains($0) }
    var othersBytes = size(of: others)
    while let oldest = others.first, others.count > count || othersBytes > bytes {
      others.removeFirst()
      othersBytes -= held.removeValue(forKey: oldest)?.bytes ?? 0
    }
    loose.removeAll { held[$0] == nil }
    looseBytes = size(of: loose)
  }

  enum Walk {
    /// Oldest first.
    case complete([HeldBatch])
    case missing(LanePoint)
    /// A batch on the way has another sequence than its successor implies: the owner signed nonsense.
    case broken
  }

  /// The batches after sequence `after` up to `end`, found by walking back by hash. What `end` follows from is not
  /// compared with the block's parent: the walk gives everybody the same batches, and that is all that is asked of it.
  func walk(to end: LanePoint, after: UInt64) -> Walk {
    var path: [HeldBatch] = []
    var point = end
    while point.sequence > after {
      guard let step = held[point.hash] else { return .missing(point) }
      guard step.batch.sequence == point.sequence else { return .broken }
      path.append(step)
      point = LanePoint(lane: point.lane, sequence: point.sequence - 1, hash: step.batch.previousHash)
    }
    path.reverse()
    return .complete(path)
  }

  /// Makes everything up to `point` final: it becomes retained, the rest stays. False if that is no progress.
  @discardableResult mutating func advance(to point: LanePoint, retaining count: Int, bytes: Int) -> Bool {
    guard point.sequence > base.sequence else { return false }
    if isMain(point) {
      for hash in main.prefix(Int(point.sequence - base.sequence)) { retain(hash) }
      main.removeFirst(Int(point.sequence - base.sequence))
      base = point
    } else {
      switchBranch(to: point)
    }
    mainBytes = size(of: main)
    vouched.removeAll { $0.sequence <= base.sequence }
    dropLooseBelowBase()
    relink()
    while let oldest = retained.first, retained.count > count || retainedBytes > bytes {
      retained.removeFirst()
      retainedBytes -= held.removeValue(forKey: oldest)?.bytes ?? 0
    }
    return true
  }

  private mutating func retain(_ hash: Digest) {
    retained.append(hash)
    retainedBytes += held[hash]?.bytes ?? 0
  }

  /// The lane was ordered along another branch than the main one, or without this node's holding it.
  private mutating func switchBranch(to point: LanePoint) {
    var path: [Digest] = []
    var hash = point.hash
    while let step = held[hash], step.batch.sequence > base.sequence, !retained.contains(hash) {
      path.append(hash)
      hash = step.batch.previousHash
    }
    for hash in main where !path.contains(hash) {
      loose.append(hash)
      looseBytes += held[hash]?.bytes ?? 0
    }
    main = []
    loose.removeAll { path.contains($0) }
    looseBytes = size(of: loose)
    for hash in path.reversed() { retain(hash) }
    base = point
  }

  private mutating func dropLooseBelowBase() {
    guard !loose.isEmpty else { return }
    let kept = loose.filter { (held[$0]?.batch.sequence ?? 0) > base.sequence }
    for hash in loose where !kept.contains(hash) { held[hash] = nil }
    loose = kept
    looseBytes = size(of: loose)
  }

  /// What must survive a restart, besides the final tip: main branch first, then the loose ones.
  var unfinal: [LaneBatch] { (main + loose).compactMap { held[$0]?.batch } }
}
