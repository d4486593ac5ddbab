// A trusted group key that moves forward through certified successions, and never back (REKEY-6 of
// docs/spec/cryptography/threshold.md).

public import ChainModel
public import Primitives
import Synchronization
import Wire

/// The key that the user has named is only where trust starts. Any number of tasks can share an instance.
///
///     let key = TrustedKey(pinned, memory: .standard)
///     try key.follow(successions, chain: chain)
///     let isValid = certificate.verify(chain: chain, groupKey: try key.current())
///
/// With a `KeyMemory` it also takes every step that this user's other programs have verified, even while it runs.
public final class TrustedKey: Sendable {
  private struct Lineage {
    var current: PublicKey
    /// Each key that was followed from the start, oldest first, without the start itself.
    var followed: [PublicKey] = []
    var successors: [PublicKey: PublicKey] = [:]
    var retired: Set<PublicKey>

    func contains(_ key: PublicKey) -> Bool { key == current || retired.contains(key) }

    mutating func advance(to next: PublicKey) {
      successors[current] = next
      retired.insert(current)
      followed.append(next)
      current = next
    }
  }

  public let start: PublicKey
  private let memory: KeyMemory?
  private let lineage: Mutex<Lineage>

  /// `retired` are keys from before `start`.
  public init(_ start: PublicKey, retired: [PublicKey] = [], memory: KeyMemory? = nil) {
    self.start = start
    self.memory = memory
    lineage = Mutex(Lineage(current: start, retired: Set(retired)))
  }

  /// The newest known key, and the only one whose certificates count. Throws if the memory is damaged.
  public func current() throws(ProofFault) -> PublicKey {
    try lineage.withLock { lineage throws(ProofFault) in
      try recall(&lineage)
      return lineage.current
    }
  }

  /// Whether it is the current key or a retired one.
  public func isKnown(_ key: PublicKey) throws(ProofFault) -> Bool {
    try lineage.withLock { lineage throws(ProofFault) in
      try recall(&lineage)
      return lineage.contains(key)
    }
  }

  /// The keys after `start`, oldest first.
  var followed: [PublicKey] { lineage.withLock { $0.followed } }

  /// Follows those successions, oldest first, that lead on from the current key, at one signature check each. Throws for
  /// one that this key has not signed, and if a retired key has signed a second successor. Earlier steps then stay taken.
  public func follow(_ successions: [CertifiedSuccession], chain: Digest) throws(ProofFault) {
    try lineage.withLock { lineage throws(ProofFault) in
      try recall(&lineage)
      let before = lineage.current
      defer { if lineage.current != before { memory?.flush() } }
      for succession in successions {
        if succession.oldKey == lineage.current {
          try take(succession, chain: chain, in: &lineage)
        } else if lineage.retired.contains(succession.oldKey) {
          try refuseIfRival(succession, chain: chain, in: lineage)
        }
      }
    }
  }

  /// The same for successions as a document prints them, in hexadecimal.
  public func follow(printed: [String], chain: Digest) throws(ProofFault) {
    var successions: [CertifiedSuccession] = []
    for text in printed {
      guard let succession = CertifiedSuccession(printed: text) else {
        throw ProofFault("a succession of the group key is malformed")
      }
      successions.append(succession)
    }
    try follow(successions, chain: chain)
  }

  /// Throws unless a certificate under `key` counts, once the successions that came with it have been followed.
  func require(_ key: PublicKey, after successions: [String], chain: Digest) throws(ProofFault) {
    guard try key != current() else { return }
    try follow(printed: successions, chain: chain)
    let trusted = try current()
    guard key != trusted else { return }
    let mismatch = "the certificate is under the group key \(key.hex), not under the trusted \(trusted.hex)"
    guard try isKnown(key) else { throw ProofFault(mismatch) }
    throw ProofFault(
      "\(mismatch): that key has been replaced, so fetch the proof again from an up-to-date node",
      isUnderRetiredKey: true)
  }

  private func recall(_ lineage: inout Lineage) throws(ProofFault) {
    guard let memory else { return }
    while let next = try memory.successor(of: lineage.current) {
      guard !lineage.contains(next) else { throw memory.damage(at: lineage.current) }
      lineage.advance(to: next)
    }
  }

  private func take(_ succession: CertifiedSuccession, chain: Digest, in lineage: inout Lineage) throws(ProofFault) {
    let old = succession.oldKey
    let new = succession.next.newKey
    guard succession.isSigned(chain: chain) else {
      throw ProofFault("the succession to \(new.hex) is not signed by the trusted group key \(old.hex)")
    }
    guard !lineage.contains(new) else { throw ProofFault("a succession leads back to the group key \(new.hex)") }
    // Another process may have noted a successor since the last look.
    let noted = try memory?.note(new, asSuccessorOf: old) ?? new
    guard noted == new else { throw forgery(by: old, followed: noted, rival: new) }
    lineage.advance(to: new)
  }

  /// An honest key names one successor. The one that was seen first stays trusted, or any retired key could stop a client.
  private func refuseIfRival(_ succession: CertifiedSuccession, chain: Digest, in lineage: Lineage) throws(ProofFault) {
    let old = succession.oldKey
    var followed = lineage.successors[old]
    if followed == nil { followed = try memory?.successor(of: old) }
    guard let followed, followed != succession.next.newKey, succession.isSigned(chain: chain) else { return }
    throw forgery(by: old, followed: followed, rival: succession.next.newKey)
  }

  private func forgery(by old: PublicKey, followed: PublicKey, rival: PublicKey) -> ProofFault {
    let removal = memory.map { "delete \($0.path(of: old)) and any trust file that followed it, and " } ?? ""
    return ProofFault(
      """
      FORGERY: the group key \(old.hex) has certified two successors, first \(followed.hex) and now \(rival.hex). \
      Ask validators whom you trust which is theirs. Only if it is the second, \(removal)pin that key
      """)
  }
}

extension CertifiedSuccession {
  /// Nil unless the text is exactly its bytes in hexadecimal.
  init?(printed text: String) {
    guard let bytes = Hex.decode(text), let succession = try? WireReader.decode(Self.self, from: bytes) else {
      return nil
    }
    self = succession
  }
}
