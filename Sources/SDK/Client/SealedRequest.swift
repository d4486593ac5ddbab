// SEAL-2: actions that leave this process only in an envelope. Nothing here can send them in plain text.

import APIModel
import ChainModel
public import ClearingModel
public import Platform
public import Primitives
import Sodium
import Threshold
import Wire

public struct SealedRequest: Sendable {
  /// What a submission is waiting for.
  public enum Stage: Sendable { case key, signature, receipt, newKey }

  /// An envelope's default lifetime. It limits how long a node can hold one back and still have it executed.
  public static let defaultLifetime: Int64 = 5 * Duration64.second

  /// An abandoned batch may have been read, and a node can pass it off as a change of key. No batch is abandoned this soon
  /// after it was sent, even with two seconds between the validators' clocks.
  private static let resealingWindow: Duration = .nanoseconds(BarrierRule.patience) - .seconds(2)

  /// Public, like the account and the mode. Every envelope of this request carries it, so at most one of them executes.
  public let clientID: UInt64
  private let actions: [Action]
  private let account: AccountID?
  private let mode: TransactionMode
  private let lifetime: Int64

  /// Throws unless the actions fit into one envelope. `clientID` must not be derived from them; the default is random.
  public init(
    _ actions: [Action], account: AccountID? = nil, mode: TransactionMode = .allOrNothing, clientID: UInt64? = nil,
    lifetime: Int64 = defaultLifetime
  ) throws(CommandFailure) {
    if let fault: SealingFault = SealingFault.find(in: actions) { throw Self.failure(fault) }
    self.actions = actions
    self.account = account
    self.mode = mode
    // Below 2^53, so that programs which read JSON numbers as doubles see it exactly.
    self.clientID = clientID ?? SecureRandom.uint64() >> 11
    self.lifetime = lifetime
  }

  /// A signed envelope with a fresh nonce and expiry. `sealingKey` must come from a `SealingKeySource`.
  public func envelope(chain: Digest, to sealingKey: PublicKey, signedBy key: any KeyHolder) throws(CommandFailure)
    -> SignedTransaction
  {
    let now: Timestamp = Clock.wall
    let plain: Transaction = Transaction(
      chain: chain, signer: key.publicKey, account: account,
      nonce: Nonce.make(time: now, random: SecureRandom.uint64()), expiry: now.saturatingAdding(lifetime),
      clientID: clientID, mode: mode, actions: actions)
    var envelope: Transaction
    do { envelope = try plain.sealed(to: sealingKey, seed: .random(32)) } catch { throw Self.failure(error) }
    envelope.signature = try key.signature(of: envelope.signingBytes, lifetime: lifetime)
    return SignedTransaction(bytes: envelope.wireBytes)
  }

  /// Seals, submits and waits. If the sealing key changes before the envelope is opened, seals again (SEAL-11), but only to
  /// another proven key and within `resealingWindow`. Throws only if nothing was sent.
  public func submit(
    through source: SealingKeySource, signedBy key: any KeyHolder, wait: NodeAPI.Wait, timeoutSeconds: Int64,
    onStage: (Stage) -> Void = { _ in }
  ) async throws(CommandFailure) -> NodeAPI.Submission {
    onStage(.key)
    var sealingKey: PublicKey = try await source.current(timeout: .seconds(timeoutSeconds))
    onStage(.signature)
    var sent: SignedTransaction = try envelope(chain: source.chain, to: sealingKey, signedBy: key)
    let deadline: ContinuousClock.Instant = .now + min(.seconds(timeoutSeconds), Self.resealingWindow)
    var earlier: [(key: PublicKey, hash: Digest)] = []
    while true {
      onStage(.receipt)
      var result: NodeAPI.Submission = await source.api.submit(
        sent.bytes, hash: sent.hash, wait: wait, timeoutSeconds: timeoutSeconds, isFirstAttempt: true)
      let code: String? = result.failure == nil ? nil : result.receipt.error?.code
      if code == RejectionCode.duplicateClientId.name,
        let first: Digest = earlier.map(\.hash).first(where: { $0.hex == result.receipt.duplicateOf })
      {
        return NodeAPI.unknown(first, "the node reported an envelope as refused, but now says that it was admitted")
      }
      guard code == RejectionCode.sealKeyChanged.name || code == RejectionCode.sealingUnavailable.name,
        result.receipt.sealed?.state != .abandoned
      else { return result }
      earlier.append((sealingKey, sent.hash))
      onStage(.newKey)
      do throws(CommandFailure) {
        guard let next: PublicKey = try await source.key(otherThan: earlier.map(\.key), until: deadline) else {
          return NodeAPI.unknown(sent.hash, "the node refused the envelope's sealing key, but proves no other")
        }
        guard ContinuousClock.now < deadline else { return result }
        sealingKey = next
        onStage(.signature)
        sent = try envelope(chain: source.chain, to: next, signedBy: key)
      } catch {
        result.failure = CommandFailure(
          .failed, "the node refused the envelope, and it cannot be sealed again: \(error.message)", hint: error.hint)
        return result
      }
    }
  }

  private static func failure(_ fault: SealingFault) -> CommandFailure {
    switch fault {
    case .notSealable(let place):
      CommandFailure(
        .failed, "actions[\(place)] cannot be sealed",
        hint: "an envelope holds only orders, amendments and cancels; send the rest in a plain transaction")
    case .actionCount(let count):
      CommandFailure(
        .failed, "an envelope holds 1 to \(SealingFault.actionsMax) actions, not \(count)",
        hint: "split them between several envelopes")
    case .tooLarge(let bytes):
      CommandFailure(
        .failed, "the actions take \(bytes) bytes, but an envelope holds \(SealingFault.bytesMax)",
        hint: "split them between several envelopes")
    case .invalidKey: CommandFailure(.failed, "the network's sealing key is not a valid public key")
    }
  }
}
