// REKEY-6: how a client's trusted key keeps up with a node, and what it does with a proof that a hand-over has overtaken.

public import APIModel
public import ChainModel
import ClearingModel
public import Platform
public import Primitives
import Threshold
public import Verifier

extension NodeAPI {
  /// Between the requests for a proof that has come under a retired key. An honest node gives one while it lags, and so
  /// does a reply that was under way during the hand-over.
  private static let refetchPauses: [Duration] = [100, 200, 400, 800, 1_600].map { .milliseconds($0) }
  private static let successionHint: String = "trust no proof from this source until that is explained"

  /// Whether a failure of `learnSuccessions` is about a succession that the node showed, and not about reaching the node.
  public static func isOfSuccession(_ failure: CommandFailure) -> Bool { failure.hint == successionHint }

  /// Follows the successions that come with the node's latest certificate, and returns that. Without one, it costs no signature check.
  ///
  /// - Parameter isLocal: False makes the node confirm with a quorum that it is up to date.
  @discardableResult
  public func learnSuccessions(of key: TrustedKey, chain: Digest, isLocal: Bool = true, timeout: Duration)
    async throws(CommandFailure) -> CertificateDocument
  {
    let path = RequestPath("certificates", "latest").with("consistency", isLocal ? "local" : nil)
    return try await learnSuccessions(of: key, chain: chain, at: path, timeout: timeout)
  }

  /// Like `certifiedRecords`, but verified under the newest key that follows from `key`. Nil if the node does not prove them.
  public func provenRecords(
    _ names: [RecordName], under key: TrustedKey, chain: Digest, atLeast: Height = 0, after: Height? = nil,
    timeout: Duration
  ) async throws(CommandFailure) -> CertifiedRecords? {
    var pauses = Self.refetchPauses[...]
    while true {
      let records = try await certifiedRecords(names, atLeast: atLeast, after: after, timeout: timeout)
      guard records.entries.allSatisfy({ $0.isProven(under: records.stateRoot) }) else { return nil }
      if records.certificate.verify(chain: chain, groupKey: try key.newest()) { return records }
      // These bytes name no key and bring no successions, but the same certificate as a document does.
      let path = RequestPath("certificates", String(records.height)).with("consistency", "causal")
        .with("atLeast", String(records.height))
      let printed: CertificateDocument
      do {
        printed = try await learnSuccessions(of: key, chain: chain, at: path, timeout: timeout)
      } catch {
        guard error.code == .unreachable || Self.isOfSuccession(error) else { return nil }
        throw error
      }
      if records.certificate.verify(chain: chain, groupKey: try key.newest()) { return records }
      guard let signer = PublicKey(hex: printed.groupKey), (try? key.isKnown(signer)) == true,
        try key.newest() != key.start, await Self.pause(&pauses)
      else { return nil }
    }
  }

  /// What `check` makes of a proof. While that is under a retired key, or has only a part of many successions, the proof at
  /// `path` is fetched in its place. Throws what `check` threw last.
  func checking<Value>(
    _ answer: [UInt8], under key: TrustedKey, refetchingAt path: RequestPath, timeout: Duration,
    _ check: ([UInt8]) throws -> Value
  ) async throws -> Value {
    var answer = answer
    var pauses = Self.refetchPauses[...]
    while true {
      let before = try key.current()
      do {
        return try check(answer)
      } catch let fault as ProofFault {
        let isWorthAskingAgain = fault.isUnderRetiredKey ? await Self.pause(&pauses) : try key.current() != before
        guard isWorthAskingAgain, let fresh = try? await proof(at: path, knowing: key, timeout: timeout) else {
          throw fault
        }
        answer = fresh
      }
    }
  }

  /// The answer at `path`, whose proof lacks the successions that `key` has followed.
  func proof(at path: RequestPath, knowing key: TrustedKey?, timeout: Duration) async throws(CommandFailure) -> [UInt8]
  {
    var request = HTTPRequest.get(Self.limited(path, timeout))
    if !wantsWholeProofs { request.knownKey = try key?.newest() }
    return try await body(request, timeout)
  }

  private func learnSuccessions(of key: TrustedKey, chain: Digest, at path: RequestPath, timeout: Duration)
    async throws(CommandFailure) -> CertificateDocument
  {
    while true {
      var request = HTTPRequest.get(Self.limited(path, timeout))
      request.knownKey = try key.newest()
      let certificate = try NodeAnswer<CertificateDocument>(await body(request, timeout)).document
      guard certificate.chainId == chain.hex else { return certificate }
      do {
        try key.follow(printed: certificate.successions ?? [], chain: chain)
      } catch {
        throw CommandFailure(.failed, error.description, hint: Self.successionHint)
      }
      // One reply holds a limited number of successions.
      let newest = try key.newest()
      if newest == request.knownKey || newest.hex == certificate.groupKey { return certificate }
    }
  }

  /// Takes the next pause. False once there is none left, or the task is cancelled.
  private static func pause(_ pauses: inout ArraySlice<Duration>) async -> Bool {
    guard let pause = pauses.popFirst() else { return false }
    return (try? await Task.sleep(for: pause)) != nil
  }
}

extension TrustedKey {
  /// `current`, for a command.
  func newest() throws(CommandFailure) -> PublicKey {
    do { return try current() } catch { throw CommandFailure(.failed, error.description) }
  }
}
