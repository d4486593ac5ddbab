// Sealed transactions as the engine sees them: the envelope, its label, and the actions in its body (SEAL-3, SEAL-4).

public import Primitives
public import SealQueue
public import Wire

extension Action {
  /// SEAL-4: whether a body may hold it. An order for a combo is a `place` that names the combo.
  public var isSealable: Bool {
    switch self {
    case .place, .placeInVolatility, .trigger, .linked, .amend, .cancel: true
    default: false
    }
  }
}

extension Transaction {
  /// Nil unless `sealed` is its only action.
  public var envelope: Envelope? {
    guard actions.count == 1, case .sealed(let envelope) = actions[0] else { return nil }
    return envelope
  }

  /// SEAL-3: the label for sealing this transaction to `key`. It does not depend on the actions or the signature.
  public func label(for key: PublicKey) -> EnvelopeLabel {
    EnvelopeLabel(
      chain: chain, key: key, signer: signer, account: account, nonce: nonce, expiry: expiry, clientID: clientID,
      isBestEffort: mode == .bestEffort)
  }

  /// The unsigned plain transaction that an opened envelope stands for.
  package init(_ label: EnvelopeLabel, actions: [Action]) {
    self.init(
      chain: label.chain, signer: label.signer, account: label.account, nonce: label.nonce, expiry: label.expiry,
      clientID: label.clientID, mode: label.isBestEffort ? .bestEffort : .allOrNothing, actions: actions)
  }
}

/// SEAL-4: a body is a counted list of 1 to 64 sealable actions. Padding is added when it is encrypted.
public enum SealedBody {
  /// Checks nothing: `decode` says whether the engine would accept the result.
  public static func encode(_ actions: [Action]) -> [UInt8] {
    var writer: WireWriter = WireWriter(capacity: 4 + 48 * actions.count)
    writer.write(actions)
    return writer.finish()
  }

  public static func decode(_ body: [UInt8], rules: ProtocolRules = .newest) throws(WireError) -> [Action] {
    var reader: WireReader = WireReader(body, rules: rules)
    guard body.count <= SealLimits.bodyBytes else { throw reader.invalid("size of a sealed body") }
    let actions: [Action] = try reader.readArray(limit: SealLimits.actions)
    guard !actions.isEmpty else { throw reader.invalid("empty list of actions") }
    guard actions.allSatisfy(\.isSealable) else { throw reader.invalid("action in a sealed body") }
    try reader.finish()
    return actions
  }
}
