// STORE-9: leaves out of a run the hashes that follow from its other bytes (docs/spec/protocol/blocks.md).
//
// The offsets and domains repeat those of `Header`, `LaneBatch`, `LaneCut`, `Certificate`, `BlockEvents` and the state tree.
// They are written out here because they are part of ledger format 4, and must stay as they are if those types change.

import Ledger
import Primitives
import Sodium

/// Converts the blocks of one run, in their order. Where a field holds the hash that can be computed for it, zeros take its
/// place, and those compress to almost nothing.
///
/// A field that holds zeros gets the computed hash in exchange, and any other value stays. The conversion is therefore
/// reversible for all bytes, also for those that are no block: a wrong guess costs space and never data.
struct DerivedHashes {
  enum Direction { case omit, restore }

  /// Longer batches and events are not hashed, since 32 bytes would not repay the time.
  private static let hashedBytesMax: Int = 8 << 10
  private static let hashBytes: Int = 32
  private static let signatureBytes: Int = 64

  /// Offsets in a proposal, which begins with its header.
  private enum InProposal {
    static let parentHash: Int = 24
    static let cutHash: Int = 64
    static let executedRoot: Int = 104
    /// The header has the extension slot of version 2 and later.
    static let signature: Int = 275
    static let cutLength: Int = 339
    static let cut: Int = 343
  }

  /// Offsets in a batch, and in a cut's tip. Both begin with the lane (2), a sequence number (8) and a hash.
  private enum InLane {
    static let hash: Int = 10
    static let afterHash: Int = 42
    static let transactions: Int = 46
    static let voucherBytes: Int = 66
  }

  /// A block's `receiptsProof` is the path of the record of table 64. If there is a record of table 73 (PROOF-1), its value and
  /// its path follow. Each of the three is a count (4) and a list, and a path ends with one more byte.
  private enum InProof {
    static let rootsPosition: [UInt8] = Blake2b.hash([73, 0]).bytes
    /// The depth at which the paths of the two records part.
    static let forkDepth: Int = {
      let other: [UInt8] = Blake2b.hash([64, 0]).bytes
      return (0..<256).first { isBitSet($0, in: rootsPosition) != isBitSet($0, in: other) } ?? 0
    }()
    /// A height and a root.
    static let entryBytes: Int = 40
    static let leafTag: UInt8 = 0x10
    static let innerTag: UInt8 = 0x11

    static func isBitSet(_ depth: Int, in position: [UInt8]) -> Bool {
      position[depth / 8] & (0x80 >> (depth % 8)) != 0
    }
  }

  private static let blockInVotes: Int = 18
  private static let rootInVotes: Int = 50
  private static let previousInEvents: Int = 8

  private let chain: Digest
  private let direction: Direction
  // What the earlier blocks of the run have shown. Zero stands for a hash that is not known, and its exchange changes nothing.
  private var parent: Digest = .zero
  private var parentEvents: Digest = .zero
  private var laneTips: [Int: Digest] = [:]
  /// By the low four bytes of their heights.
  private var stateRoots: [Int: Digest] = [:]

  init(_ direction: Direction, chain: Digest) {
    self.direction = direction
    self.chain = chain
  }

  mutating func convert(_ block: inout StoredBlock) {
    guard let cutBytes = Self.number(in: block.proposal, at: InProposal.cutLength, bytes: 4),
      cutBytes <= block.proposal.count - InProposal.cut
    else { return }
    let laneChain: Digest = laneChain(epoch: Array(block.proposal[..<8]))
    for place in block.batches.indices { convert(batch: &block.batches[place], laneChain: laneChain) }

    // Each hash is computed from bytes whose own hashes are in place, so the order is cut, header, block.
    let given: [UInt8] = original(block.proposal)
    let cut: Range<Int> = InProposal.cut..<InProposal.cut + cutBytes
    convertTips(in: &block.proposal, cut: cut)
    let cutHash: Digest = Blake2b.hash(domain: "novation/cut/v1", Array(whole(given, block.proposal)[cut]))
    exchange(cutHash, in: &block.proposal, at: InProposal.cutHash)
    exchange(parent, in: &block.proposal, at: InProposal.parentHash)
    exchangeRoot(in: &block.proposal, at: InProposal.executedRoot)
    let header: [UInt8] = Array(whole(given, block.proposal)[..<InProposal.signature])
    parent = Blake2b.hash(domain: "novation/header/v1", chain.bytes, header)
    block.hash = Self.exchanged(block.hash, with: parent)
    exchange(parent, in: &block.certificates, at: Self.blockInVotes)

    let givenRoot: Digest = block.stateRoot
    block.stateRoot = Self.exchanged(givenRoot, with: convert(proof: &block.receiptsProof))
    let root: Digest = direction == .omit ? givenRoot : block.stateRoot
    exchange(root, in: &block.certificates, at: Self.rootInVotes)
    stateRoots[Int(UInt32(truncatingIfNeeded: block.height))] = root
  }

  mutating func convert(events: inout [UInt8]) {
    let given: [UInt8] = original(events)
    exchange(parentEvents, in: &events, at: Self.previousInEvents)
    let isHashed: Bool = events.count <= Self.hashedBytesMax
    parentEvents = isHashed ? Blake2b.hash(domain: "novation/events/v1", whole(given, events)) : .zero
  }

  // MARK: Lanes

  private func laneChain(epoch: [UInt8]) -> Digest {
    epoch.allSatisfy { $0 == 0 } ? chain : Blake2b.hash(domain: "novation/lanes/v1", chain.bytes + epoch)
  }

  private mutating func convert(batch: inout [UInt8], laneChain: Digest) {
    guard batch.count >= InLane.transactions + Self.signatureBytes, let lane = Self.number(in: batch, at: 0, bytes: 2)
    else { return }
    let previous: Digest = exchange(laneTips[lane] ?? .zero, in: &batch, at: InLane.hash)
    guard batch.count <= Self.hashedBytesMax else { return laneTips[lane] = nil }
    laneTips[lane] = batch.withUnsafeBytes { bytes in
      let transactions = bytes[InLane.transactions..<bytes.count - Self.signatureBytes]
      var stream: Blake2bStream = Blake2bStream(domain: "novation/lane-batch/v1")
      stream.update(laneChain)
      stream.update(UnsafeRawBufferPointer(rebasing: bytes[..<InLane.hash]))
      stream.update(previous)
      stream.update(Blake2b.hash(UnsafeRawBufferPointer(rebasing: transactions)))
      return stream.finish()
    }
  }

  /// A cut is a count and its tips. After a tip's hash comes a flag, and if that is set the tip again with its vouchers.
  private mutating func convertTips(in proposal: inout [UInt8], cut: Range<Int>) {
    var offset: Int = cut.lowerBound + 4
    while offset + InLane.afterHash < cut.upperBound, let lane = Self.number(in: proposal, at: offset, bytes: 2) {
      let tip: Digest = exchange(laneTips[lane] ?? .zero, in: &proposal, at: offset + InLane.hash)
      laneTips[lane] = tip
      let hasProof: Bool = proposal[offset + InLane.afterHash] != 0
      offset += InLane.afterHash + 1
      guard hasProof else { continue }
      guard offset + InLane.afterHash + 4 <= cut.upperBound,
        let vouchers = Self.number(in: proposal, at: offset + InLane.afterHash, bytes: 4)
      else { return }
      exchange(tip, in: &proposal, at: offset + InLane.hash)
      offset += InLane.afterHash + 4 + vouchers * InLane.voucherBytes
    }
  }

  // MARK: State roots

  /// Converts an earlier state root, which its height (8) precedes.
  private func exchangeRoot(in bytes: inout [UInt8], at offset: Int) {
    let root: Digest? = Self.number(in: bytes, at: offset - 8, bytes: 4).flatMap { stateRoots[$0] }
    exchange(root ?? .zero, in: &bytes, at: offset)
  }

  /// Returns the state root that the record of table 73 and its path lead to; zero if the proof has none.
  private func convert(proof: inout [UInt8]) -> Digest {
    guard let recordDepth = Self.number(in: proof, at: 0, bytes: 4) else { return .zero }
    let valueStart: Int = 4 + recordDepth * Self.hashBytes + 1
    guard let entries = Self.number(in: proof, at: valueStart, bytes: 4) else { return .zero }
    let valueEnd: Int = valueStart + 4 + entries * InProof.entryBytes
    guard let rootsDepth = Self.number(in: proof, at: valueEnd, bytes: 4), rootsDepth <= 256,
      valueEnd + 4 + rootsDepth * Self.hashBytes <= proof.count, let position = Digest(InProof.rootsPosition)
    else { return .zero }

    let given: [UInt8] = original(proof)
    for entry in 0..<entries { exchangeRoot(in: &proof, at: valueStart + 4 + entry * InProof.entryBytes + 8) }
    let valueHash: Digest = Blake2b.hash(Array(whole(given, proof)[valueStart..<valueEnd]))
    var node: Digest = Blake2b.hashPair(tag: InProof.leafTag, position, valueHash)
    for depth in (0..<rootsDepth).reversed() {
      // Where the paths part, this one's node is the other one's sibling.
      if depth == InProof.forkDepth, depth < recordDepth { exchange(node, in: &proof, at: 4 + depth * Self.hashBytes) }
      let start: Int = valueEnd + 4 + depth * Self.hashBytes
      let sibling: Digest = Digest(proof[start..<start + Self.hashBytes]) ?? .zero
      let isRight: Bool = InProof.isBitSet(depth, in: InProof.rootsPosition)
      node = Blake2b.hashPair(tag: InProof.innerTag, isRight ? sibling : node, isRight ? node : sibling)
    }
    return node
  }

  // MARK: Fields

  /// What `whole` needs of the bytes before an exchange. Keeping them makes the exchange copy them all.
  private func original(_ bytes: [UInt8]) -> [UInt8] { direction == .omit ? bytes : [] }

  /// Of the bytes before and after an exchange, those that have the real hashes.
  private func whole(_ before: [UInt8], _ after: [UInt8]) -> [UInt8] { direction == .omit ? before : after }

  private static func exchanged(_ value: Digest, with computed: Digest) -> Digest {
    if value == computed { return .zero }
    return value == .zero ? computed : value
  }

  /// Converts the field at `offset`, and returns its real value; zero if the bytes end before it does.
  @discardableResult private func exchange(_ computed: Digest, in bytes: inout [UInt8], at offset: Int) -> Digest {
    let field: Range<Int> = offset..<offset + Self.hashBytes
    guard field.upperBound <= bytes.count, let before = Digest(bytes[field]) else { return .zero }
    let after: Digest = Self.exchanged(before, with: computed)
    if after != before {
      bytes.withUnsafeMutableBytes { bytes in
        let target: UnsafeMutableRawBufferPointer = UnsafeMutableRawBufferPointer(rebasing: bytes[field])
        after.withBytes { target.copyMemory(from: $0) }
      }
    }
    return direction == .omit ? before : after
  }

  /// A little-endian number; nil if the bytes end before it does.
  private static func number(in source: [UInt8], at offset: Int, bytes: Int) -> Int? {
    guard offset + bytes <= source.count else { return nil }
    return (offset..<offset + bytes).reversed().reduce(0) { $0 << 8 | Int(source[$1]) }
  }
}
