// Fetching the chunks of one checkpoint from everybody who has them, at once and in any order.

import Consensus
import Execution
import Ledger
public import Primitives
import Sodium
public import Wire

/// Asks for one thing: a chunk of the manifest of this name, or the newest checkpoint.
public struct StateQuery: Hashable, Sendable, WireCodable {
  /// Zero for the newest.
  public var manifest: Digest
  public var chunk: UInt32

  public init(manifest: Digest, chunk: UInt32) {
    self.manifest = manifest
    self.chunk = chunk
  }

  /// Queries that an honest node has open at one peer.
  public static let openMax: Int = 4
  public static let newest = StateQuery(manifest: .zero, chunk: Checkpoint.place)

  public func encode(to writer: inout WireWriter) {
    writer.write(manifest)
    writer.write(chunk)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    manifest = try reader.readBytes32()
    chunk = try reader.read()
  }
}

/// CKPT-4: what of a checkpoint is here, what is asked of whom, and who is not asked.
struct StateFetch {
  /// Without an answer for this long the question goes to somebody else.
  static let patience: Instant = 5 * Duration64.second
  /// Who does not have a chunk is asked again after this: it may still be cutting the same state.
  static let rest: Instant = Duration64.second
  /// Chunks in memory and on their way to it.
  static let underWayMax = 64
  /// Without a new chunk for this long another checkpoint is looked for; and where all of them take longer than `timeMin`
  /// and what came since takes at 4 MB a second. Nobody keeps a node waiting by giving it little by little, into however many
  /// chunks he has cut the state.
  static let standstill: Instant = 30 * Duration64.second
  static let timeMin: Instant = 60 * Duration64.second
  static let timeOfByte: Instant = 250

  struct Question {
    var chunk: UInt32
    var peer: ValidatorIndex
    var at: Instant
  }

  let checkpoint: Checkpoint
  /// Who offered it; nil where it was found on the disk.
  private(set) var source: ValidatorIndex?
  /// An honest one offers the same: nobody alone is to blame when it takes too long.
  private(set) var isShared: Bool
  let name: Digest
  /// Chunks of the checkpoint.
  let total: Int
  /// CKPT-1: what must vouch for the voters, once the chunk that names them has come. Nil if they are its own committee.
  private let trusted: TrustPoint?
  /// The last one is asked for first.
  private var missing: [UInt32]
  private var open: [Question] = []
  /// By peer.
  private var restsUntil: [Instant]
  /// Chunks that are on the disk, and on their way there.
  private(set) var kept: Int
  private var writing = 0
  /// When the first question left, and when the last chunk came.
  private var since: Instant?
  private var movedAt: Instant = 0
  /// What it may take.
  private var time = Self.timeMin

  /// `peers`: the numbers that they have are below it. `has`: what an earlier start of the node has fetched.
  init(
    _ checkpoint: Checkpoint, from source: ValidatorIndex?, isShared: Bool, trusting trusted: TrustPoint, peers: Int,
    has: (UInt32) -> Bool = { _ in false }
  ) {
    self.checkpoint = checkpoint
    self.source = source
    self.isShared = isShared
    name = checkpoint.manifest.name
    let first = checkpoint.committeeChunk
    let chunks: [Int] = checkpoint.manifest.chunks
    total = chunks.count
    missing = chunks.map { UInt32(truncatingIfNeeded: $0) }
      .filter { $0 != first && !has($0) }
    self.trusted = checkpoint.votes.epoch == trusted.epoch ? nil : trusted
    if !has(first) { missing.append(first) }
    kept = total - missing.count
    restsUntil = Array(repeating: .min, count: peers)
  }

  var isComplete: Bool { kept == total }

  func isOf(_ other: Checkpoint) -> Bool { checkpoint.height == other.height && name == other.manifest.name }

  /// `extensions`: how often the time is doubled.
  func isSlow(at now: Instant, extensions: Int) -> Bool {
    guard let since, !isComplete else { return false }
    return now - movedAt >= Self.standstill || (now - since) >> Int64(min(extensions, 10)) >= time
  }

  /// It is offered again.
  mutating func goOn(with source: ValidatorIndex, isShared: Bool, at now: Instant) {
    (self.source, self.isShared) = (source, isShared)
    (since, movedAt, time) = (now, now, Self.timeMin)
  }

  /// Another one has the number of this peer from now on.
  mutating func forget(_ peer: ValidatorIndex) {
    if restsUntil.indices.contains(Int(peer)) { restsUntil[Int(peer)] = .min }
  }

  /// What to ask of whom now.
  mutating func questions(to peers: [ValidatorIndex], at now: Instant) -> [Question] {
    // A node without peers does not wait for them.
    if since == nil || peers.isEmpty { (since, movedAt) = (now, now) }
    for question in open where now - question.at >= Self.patience {
      missing.append(question.chunk)
      rest(question.peer, until: now + Self.rest)
    }
    open.removeAll { now - $0.at >= Self.patience }
    var asked: [Question] = []
    for peer in peers where restsUntil.indices.contains(Int(peer)) && restsUntil[Int(peer)] <= now {
      while open.count(where: { $0.peer == peer }) < StateQuery.openMax, open.count + writing < Self.underWayMax {
        guard let chunk = missing.popLast() else { return asked }
        asked.append(Question(chunk: chunk, peer: peer, at: now))
        open.append(Question(chunk: chunk, peer: peer, at: now))
      }
    }
    return asked
  }

  private mutating func rest(_ peer: ValidatorIndex, until time: Instant) {
    if restsUntil.indices.contains(Int(peer)) { restsUntil[Int(peer)] = max(restsUntil[Int(peer)], time) }
  }

  enum Outcome {
    /// Nobody asked for it, or the peer does not have it.
    case nothing
    /// To be kept.
    case chunk
    /// No chunk of the manifest: the peer is not asked again.
    case lie
    /// The checkpoint itself is wrong.
    case forgery
    /// Too few of its voters are trusted here. It may be true all the same.
    case unvouched
  }

  /// CKPT-4: holds an answer against the manifest.
  mutating func take(
    _ bytes: [UInt8]?, for query: StateQuery, from peer: ValidatorIndex, scheme: SignatureScheme,
    at now: Instant
  ) -> Outcome {
    guard query.manifest == name, let place = open.firstIndex(where: { $0.chunk == query.chunk && $0.peer == peer })
    else { return .nothing }
    open.remove(at: place)
    guard let bytes else {
      missing.append(query.chunk)
      rest(peer, until: now + Self.rest)
      return .nothing
    }
    guard checkpoint.manifest.holds(bytes, as: Int(query.chunk)) else {
      missing.append(query.chunk)
      rest(peer, until: .max)
      return .lie
    }
    if query.chunk == checkpoint.committeeChunk, let objection = objection(toVotersIn: bytes, scheme: scheme) {
      return objection
    }
    movedAt = now
    time = time.saturatingAdding(Self.timeOfByte * Int64(clamping: bytes.count))
    writing += 1
    return .chunk
  }

  /// CKPT-1: why the committee that `chunk` names does not prove the checkpoint; nil if it does.
  func objection(toVotersIn chunk: [UInt8], scheme: SignatureScheme) -> Outcome? {
    guard let trusted else { return nil }
    guard let voters = checkpoint.voters(in: chunk, chain: trusted.chain, scheme: scheme) else { return .forgery }
    let isVouched = trusted.hasTrustedSigners(checkpoint.votes, voters: voters)
    return isVouched || Mutant.has(.groupKeyVouchesAlone) ? nil : .unvouched
  }

  /// A chunk is on the disk.
  mutating func keep() {
    guard writing > 0 else { return }
    writing -= 1
    kept += 1
    invariant(kept + writing + open.count + missing.count <= total, "a chunk is counted twice")
  }
}
