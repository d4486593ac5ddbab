// SEAL-2: gets the sealing key from a node, and accepts it only with a recent proof under the trusted group key.

import APIModel
public import Platform
public import Primitives
public import Verifier

public struct SealingKeySource: Sendable {
  private static let pollInterval: Duration = .milliseconds(100)
  private static let notReady: CommandFailure = CommandFailure(
    .failed, "the validators have not finished generating a sealing key",
    hint: "see `novation query sealing`, and try again")

  let api: NodeAPI
  let chain: Digest
  private let groupKey: TrustedKey?

  /// With a nil `groupKey` the node's word is taken for the group key. That is only for a node that the caller operates:
  /// any other could substitute a sealing key of its own, and read the orders.
  public init(api: NodeAPI, chain: Digest, groupKey: TrustedKey?) {
    self.api = api
    self.chain = chain
    self.groupKey = groupKey
  }

  /// The proven key. Waits for up to `timeout` while the validators are generating one, and fails at once if sealing is off.
  public func current(timeout: Duration) async throws(CommandFailure) -> PublicKey {
    guard let key: PublicKey = try await key(otherThan: [], until: .now + timeout) else { throw Self.notReady }
    return key
  }

  /// As `current`, but also waits while the key is one of `used`. Nil if it still is at the deadline.
  func key(otherThan used: [PublicKey], until deadline: ContinuousClock.Instant) async throws(CommandFailure)
    -> PublicKey?
  {
    while true {
      let key: PublicKey? = try await provenKey(timeout: max(.seconds(2), deadline - .now))
      if let key, !used.contains(key) { return key }
      guard ContinuousClock.now < deadline, (try? await Task.sleep(for: Self.pollInterval)) != nil else {
        guard key == nil else { return nil }
        throw Self.notReady
      }
    }
  }

  /// Nil while a key is being generated.
  private func provenKey(timeout: Duration) async throws(CommandFailure) -> PublicKey? {
    let path: RequestPath = RequestPath("sealing")
    do {
      return try await provenKey(at: path, timeout: timeout)
    } catch {
      // An election can outlast a linearizable read. The proof limits the key's age without one.
      guard error.code == .failed,
        let status = try? await api.condition(timeout: .seconds(2)),
        status.fallback.active
      else { throw error }
      return try await provenKey(at: path.with("consistency", "local"), timeout: timeout)
    }
  }

  private func provenKey(at path: RequestPath, timeout: Duration) async throws(CommandFailure) -> PublicKey? {
    // A proof needs a certificate, which a network without sealing may never make. So ask without one first.
    guard try Self.offersKey(try await api.read(SealingDocument.self, at: path, timeout: timeout)) else { return nil }
    let path = path.with("proof", "true")
    let answer = try NodeAnswer<SealingDocument>(await api.proof(at: path, knowing: groupKey, timeout: timeout))
    guard try Self.offersKey(answer.document) else { return nil }
    let claimed = answer.document.proof.flatMap { PublicKey(hex: $0.certificate.groupKey) }
    let trusted = groupKey ?? TrustedKey(claimed ?? .zero)
    do {
      return try await api.checking(answer.bytes, under: trusted, refetchingAt: path, timeout: timeout) {
        try ProofVerifier(chain: chain, trusting: trusted).sealingTerms(in: $0, now: Clock.wall).key
      }
    } catch {
      throw CommandFailure(.failed, "the sealing key is not proven: \(printable(String(describing: error)))")
    }
  }

  private static func offersKey(_ document: SealingDocument) throws(CommandFailure) -> Bool {
    if document.key != nil { return true }
    guard let reason = document.reason else {
      throw NodeAPI.failure(.malformed("/v1/sealing has neither a key nor a reason"))
    }
    switch reason {
    case .generating: return false
    case .notActive: throw CommandFailure(.failed, reason.explanation, hint: "see `novation validator propose upgrade`")
    case .noGroupKey: throw CommandFailure(.failed, reason.explanation)
    case .disabled:
      throw CommandFailure(
        .failed, reason.explanation,
        hint: "validators enable them with `novation validator propose parameter sealing 1`")
    }
  }
}
