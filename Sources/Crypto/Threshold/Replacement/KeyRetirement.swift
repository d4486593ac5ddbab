// The last service of a group key: it certifies its successor (REKEY-5 of docs/spec/cryptography/threshold.md).
//
// A retirement begins in the block in which the successors have proven their shares of a fresh key, and that block names the key in
// the state. From then on anybody may hold a certificate of that promise, and may have dropped the old key for it. So a retirement
// cannot fail, has no deadline, and ends only with the hand-over.

import Primitives
import Sodium
public import Wire

/// Collects what verifiers need in order to follow a hand-over to its fresh key: the old committee's signatures, and a
/// certificate of the old key. The state keeps that certificate elsewhere.
public struct KeyRetirement: Hashable, Sendable, WireCodable {
  /// A longer gap between two blocks is an outage, in which nobody could have signed, so only this much of it counts as waiting.
  private static let gapMax: Int64 = 2 * Duration64.second

  /// Its committee is the one that leaves office.
  public private(set) var succession: KeySuccession
  /// Whether the state has the old key's certificate of the succession.
  public private(set) var isCertified: Bool = false
  /// Whether the hand-over no longer waits for either.
  public private(set) var isSettled: Bool = false
  /// How long the chain has run without that certificate, in nanoseconds.
  private var waited: Int64 = 0
  private var lastBlockTime: Timestamp

  init(_ succession: KeySuccession, time: Timestamp) {
    self.succession = succession
    lastBlockTime = time
  }

  mutating func endorse(_ endorsement: KeySuccession.Endorsement, chain: Digest, scheme: SignatureScheme) {
    succession.add(endorsement, chain: chain, scheme: scheme)
  }

  mutating func noteCertificate() { isCertified = true }

  /// After the entries of each block. `quorum` is the old committee's.
  mutating func endBlock(_ height: Height, quorum: Int, _ terms: KeyScheduleTerms) {
    guard !isSettled else { return }
    let gap = terms.time.subtracting(lastBlockTime) ?? 0
    waited = waited.saturatingAdding(min(max(gap, 0), Self.gapMax))
    lastBlockTime = terms.time
    let isEndorsed = succession.endorsements.count >= quorum || Mutant.has(.successionWithoutQuorum)
    isSettled = isEndorsed && (isCertified || isOldKeyLost(at: height, terms))
  }

  /// Each faulty validator can spoil a few signing rounds before plans leave it out (TSS-7), and those of its own turns as
  /// leader. The wait has blocks enough for all that, however short `rekeySeconds` is.
  private func isOldKeyLost(at height: Height, _ terms: KeyScheduleTerms) -> Bool {
    if Mutant.has(.handoverAwaitsNoCertificate) { return true }
    let blocks = 64 + 8 * UInt64(succession.committee.count)
    return height >= succession.height.saturatingAdding(blocks) && waited >= terms.rekeyAfter ?? .max
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(succession)
    writer.write(isCertified)
    writer.write(isSettled)
    writer.write(waited)
    writer.write(lastBlockTime)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    succession = try KeySuccession(from: &reader)
    isCertified = try reader.readBool()
    isSettled = try reader.readBool()
    waited = try reader.read()
    lastBlockTime = try reader.read()
  }
}
