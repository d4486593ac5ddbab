// The file of `novation verify --trust`: when it is read, created and written.

import Platform
package import Primitives
package import Verifier

package struct StoredPin {
  package private(set) var trust: TrustFile
  private let path: String
  /// What the file holds; nil while there is none.
  private var stored: String?

  /// Reads the file, or starts a new pin, and follows the successions in the file at `successions`.
  ///
  /// A succession is saved at once, so the old key is refused from then on even if the proof fails. A key from the command line
  /// is saved only after a proof has verified under it, so a typing error cannot retire the right key.
  package init(at path: String, chain: Digest?, confirmedKey: PublicKey?, successions: String?) throws {
    self.path = path
    var isKeyFromFile: Bool = false
    if FileAccess.exists(path) {
      trust = try Self.read(path)
      stored = trust.text
      if let chain, chain != trust.chain {
        throw CommandFailure(
          .failed, "\(path) pins the chain \(trust.chain.hex), not \(chain.hex)", hint: "use one file for each chain")
      }
      isKeyFromFile = confirmedKey == nil || confirmedKey == trust.groupKey
      if let confirmedKey { try trust.confirm(confirmedKey) }
    } else {
      guard let chain, let confirmedKey else {
        throw CommandFailure(.usage, "\(path) does not exist", hint: "give --chain and --group-key to create it")
      }
      trust = TrustFile(chain: chain, groupKey: confirmedKey)
    }
    guard let successions else { return }
    do {
      try trust.follow(try FileAccess.read(successions, limit: TrustFile.bytesMax), now: Clock.wall)
    } catch {
      if isKeyFromFile { try save() }
      throw error
    }
    if isKeyFromFile { try save() }
  }

  package static func read(_ path: String) throws -> TrustFile {
    let bytes = try FileAccess.read(path, limit: TrustFile.bytesMax)
    do { return try TrustFile(bytes) } catch { throw CommandFailure(.failed, "\(path): \(error)") }
  }

  package mutating func verify(_ proof: [UInt8], with verifier: ProofVerifier) throws -> ProofReport {
    let report: ProofReport
    do {
      report = try trust.verify(proof, with: verifier, now: Clock.wall)
    } catch {
      throw CommandFailure(.failed, "\(error)", hint: stored == nil ? nil : "the pin is in \(path)")
    }
    try save()
    if !trust.hasCommittee {
      Terminal.error.line(
        """
        \(path) has no pinned validators yet, so it cannot follow a group key replacement: verify a recent \
        proof with --successions
        """)
    }
    return report
  }

  private mutating func save() throws {
    let text: String = trust.text
    guard text != stored else { return }
    try FileAccess.write(Array(text.utf8), to: path, mode: FileAccess.mode(of: path) ?? 0o644, isNew: stored == nil)
    stored = text
  }
}
