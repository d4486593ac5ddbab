// The kind of a change, and one line that says what it does. Neither needs the state, so they also describe past changes.

import APIModel
import Clearing
import Governance
import Platform
import Primitives

struct ChangeSummary {
  let kind: String
  let text: String

  /// Only a change of the market needs the `underlyings`.
  init(_ change: ValidatorChange, names: ValidatorNames, underlyings: [UnderlyingTerms] = []) {
    let name = names.within(change).label
    (kind, text) =
      switch change {
      case .add(let new): ("add", "add \(Self.introduction(of: new))")
      case .remove(let key): ("remove", "remove \(name(key))")
      case .replace(let key, let new): ("replace", "replace \(name(key)) with \(Self.introduction(of: new))")
      case .replaceKey(let key, let new): ("replaceKey", "replace the identity key of \(name(key)) with \(new.hex)")
      case .replaceKeyAndAddress(let key, let new, let host, let port):
        (
          "replaceKey",
          "replace the identity key of \(name(key)) with \(new.hex) at \(Self.address(host, port))"
        )
      case .operatorKey(let key, let identity): ("operatorKey", "let \(key.hex) vote for \(name(identity))")
      case .attestationKey(let key?): ("attestationKey", "let \(key.hex) attest deposits and payments")
      case .attestationKey(nil): ("attestationKey", "revoke the attestation key")
      case .address(let key, let host, let port): ("address", "move \(name(key)) to \(Self.address(host, port))")
      case .data(let key, _): ("data", "update the operator data of \(name(key))")
      case .newGroupKey: ("groupKey", "replace the group key")
      case .upgrade(let upgrade): ("upgrade", "upgrade to protocol version \(upgrade.version) at block \(upgrade.from)")
      case .timedUpgrade(let upgrade):
        ("upgrade", "upgrade to protocol version \(upgrade.version) at \(ISO8601.format(upgrade.time))")
      case .parameter(let new): ("parameter", "set \(new.parameter.name) to \(new.value)")
      case .market(let change): (change.kind, change.summary(underlyings: underlyings))
      }
  }

  static func address(_ host: String, _ port: UInt16) -> String {
    SocketAddressText(host: host, port: port).description
  }

  private static func introduction(of new: Validator) -> String {
    "\(new.name) (\(new.key.hex)) at \(address(new.host, new.port))"
  }
}

extension ChangeCause {
  /// The word in documents and in the log.
  var name: String {
    switch self {
    case .proposal: "proposal"
    case .evidence: "evidence"
    case .health: "health"
    case .departure: "departure"
    }
  }
}
