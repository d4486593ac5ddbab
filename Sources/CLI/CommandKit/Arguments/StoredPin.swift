// The file of `novation verify --trust`: when it is read, created and written.

import Platform
package import Primitives
package import Verifier

/// A succession is saved at once, so the old key is refused from then on even if the proof fails. A key from the command line
/// is saved only after a proof has verified under it, so a typing error cannot retire the right key.
package struct StoredPin {
  package private(set) var trust: TrustFile
  private let path: String
  private let memory: KeyMemory = .standard
  /// What the file holds; nil while there is none.
  private var stored: String?
  private var isKeyFromFile: Bool = false
  private var wantsCommittee: Bool = false

  /// Reads the file, or starts a new pin.
  package init(at path: String, chain: Digest?, confirmedKey: PublicKey?) throws {
    self.path = path
    guard FileAccess.exists(path) else {
      guard let chain, let confirmedKey else {
        throw CommandFailure(.usage, "\(path) does not exist", hint: "give --chain and --group-key to create it")
      }
      trust = TrustFile(chain: chain, groupKey: confirmedKey)
      return
    }
    trust = try Self.read(path)
    stored = trust.text
    if let chain, chain != trust.chain {
      throw CommandFailure(
        .failed, "\(path) pins the chain \(trust.chain.hex), not \(chain.hex)", hint: "use one file for each chain")
    }
    try trust.adopt(key)
    isKeyFromFile = true
    // A key that leads to the file's is only an earlier start.
    if let confirmedKey, try !TrustedKey(confirmedKey, memory: memory).isKnown(trust.groupKey) {
      isKeyFromFile = !trust.confirm(confirmedKey)
    }
  }

  /// The pinned key. What it follows reaches the file with the next call of `catchUp`.
  package var key: TrustedKey { trust.key(memory: memory) }

  package static func read(_ path: String) throws -> TrustFile {
    let bytes = try FileAccess.read(path, limit: TrustFile.bytesMax)
    do { return try TrustFile(bytes) } catch { throw CommandFailure(.failed, "\(path): \(error)") }
  }

  /// Follows the successions that this user's clients have verified, and then those in the file at `successions`.
  package mutating func catchUp(successions: String?) throws {
    wantsCommittee = successions != nil
    try saving { trust, memory in
      try trust.adopt(trust.key(memory: memory))
      guard let successions else { return }
      try trust.follow(try FileAccess.read(successions, limit: TrustFile.bytesMax), now: Clock.wall, memory: memory)
    }
  }

  /// `accept` has the last word on a valid proof, before the pin moves to its block.
  package mutating func verify(
    _ proof: [UInt8], with verifier: ProofVerifier, accept: (inout ProofReport) throws -> Void
  ) throws -> ProofReport {
    var moved: TrustFile = trust
    var report: ProofReport
    do {
      report = try moved.verify(proof, with: verifier, now: Clock.wall)
    } catch {
      try catchUp(successions: nil)
      throw CommandFailure(.failed, "\(error)", hint: stored == nil ? nil : "the pin is in \(path)")
    }
    try accept(&report)
    trust = moved
    try save()
    if wantsCommittee, !trust.hasCommittee {
      Terminal.error.line(
        """
        \(path) has no pinned validators yet, so it cannot follow the replacement of a lost group key: verify a recent \
        proof with --successions
        """)
    }
    return report
  }

  private mutating func saving(_ change: (inout TrustFile, KeyMemory) throws -> Void) throws {
    let outcome = Result { try change(&trust, memory) }
    if isKeyFromFile { try save() }
    try outcome.get()
  }

  private mutating func save() throws {
    let text: String = trust.text
    guard text != stored else { return }
    // Another run may have moved the file further meanwhile.
    if (try? Self.read(path))?.hasRetired(trust.groupKey) == true { return }
    try FileAccess.write(Array(text.utf8), to: path, mode: FileAccess.mode(of: path) ?? 0o644, isNew: stored == nil)
    stored = text
  }
}
