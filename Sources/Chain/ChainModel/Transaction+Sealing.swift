// The sender's side of SEAL-3 and SEAL-4: turns a plain transaction into an envelope.

public import ClearingModel
public import Primitives
import SealQueue
public import Sodium
import Threshold
import Wire

/// Why actions cannot be put into an envelope.
public enum SealingFault: Error, Hashable, Sendable {
  /// The action at this index is not an order, an amendment or a cancel.
  case notSealable(Int)
  /// There are this many actions: none, or more than `actionsMax`.
  case actionCount(Int)
  /// Their encoding has this many bytes, which is more than `bytesMax`.
  case tooLarge(Int)
  case invalidKey

  public static let actionsMax: Int = SealLimits.actions
  public static let bytesMax: Int = SealPadding.bodyBytesMax

  /// What prevents sealing these actions to any key; nil if nothing does.
  public static func find(in actions: [Action]) -> SealingFault? {
    find(in: actions, bodyBytes: SealedBody.encode(actions).count)
  }

  fileprivate static func find(in actions: [Action], bodyBytes: Int) -> SealingFault? {
    if let place: Int = actions.firstIndex(where: { !$0.isSealable }) { return .notSealable(place) }
    guard (1...actionsMax).contains(actions.count) else { return .actionCount(actions.count) }
    return bodyBytes > bytesMax ? .tooLarge(bodyBytes) : nil
  }
}

extension Transaction {
  /// The unsigned envelope that holds this transaction's actions. All other fields stay public, and cannot be changed afterwards.
  ///
  /// - Parameters:
  ///   - key: the sealing key. Whoever supplies it can read the actions, so verify its proof first (SEAL-2).
  ///   - seed: at least 32 secret random bytes, which may serve many envelopes.
  public func sealed(to key: PublicKey, seed: SecretBytes) throws(SealingFault) -> Transaction {
    let body: [UInt8] = SealedBody.encode(actions)
    if let fault: SealingFault = SealingFault.find(in: actions, bodyBytes: body.count) { throw fault }
    let payload: SealedPayload
    do throws(SealError) {
      payload = try SealedPayload(sealing: body, label: label(for: key).wireBytes, key: key, seed: seed)
    } catch {
      throw error == .invalidKey ? .invalidKey : .tooLarge(body.count)
    }
    return Transaction(
      chain: chain, signer: signer, account: account, nonce: nonce, expiry: expiry, clientID: clientID, mode: mode,
      actions: [.sealed(Envelope(key: key, payload: payload.bytes))])
  }

  /// The key that this transaction is sealed to; nil unless it is an envelope.
  public var sealingKey: PublicKey? { envelope?.key }
}
