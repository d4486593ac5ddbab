// A proposed change in words, with the values that it replaces.

import APIModel
import Clearing
import Governance
import Platform
import Primitives
import Replica

struct ChangeDescription {
  private let members: [Validator]
  private let voters: [Validator]
  private let terms: MarketTerms
  private let version: ProtocolVersion
  private let parameters: [Parameter: Int64]

  init(of replica: Replica) {
    (members, terms, version) = (replica.members, replica.clearing.terms, replica.clearing.protocolVersion)
    voters = replica.clearing.voters.validators
    parameters = Dictionary(uniqueKeysWithValues: Parameter.allCases.map { ($0, replica.clearing.parameter($0)) })
  }

  /// Of the validator with this identity key or voting key.
  func name(_ key: PublicKey) -> String { (members + voters).first { $0.key == key }?.name ?? key.hex }

  private func operatorKey(of identity: PublicKey) -> PublicKey? {
    zip(members, voters).first { $0.key == identity && $1.key != identity }?.1.key
  }

  func describe(_ change: ValidatorChange) -> (kind: String, summary: String, values: [ChangedValue]) {
    let subject = members.first { $0.key == change.subject }
    switch change {
    case .add(let new):
      let address = Self.address(new.host, new.port)
      let values = [("name", new.name), ("key", new.key.hex), ("address", address)] + Self.fields(new.data)
      return (
        "add", "add \(new.name) (\(new.key.hex)) at \(address)",
        values.filter { !$0.1.isEmpty }.map { ChangedValue($0, old: nil, new: $1) }
      )
    case .remove(let key): return ("remove", "remove \(name(key))", [])
    case .replace(let key, let new):
      let address = Self.address(new.host, new.port)
      return (
        "replace", "replace \(name(key)) with \(new.name) (\(new.key.hex)) at \(address)",
        describe(.add(new)).values
      )
    case .replaceKeyAndAddress(let key, let new, let host, let port):
      let (rotation, move) = (describe(.replaceKey(key, by: new)), describe(.address(key, host: host, port: port)))
      return ("replaceKey", "\(rotation.summary), and \(move.summary)", rotation.values + move.values)
    case .attestationKey(let key):
      return ("attestationKey", key.map { "let \($0.hex) attest" } ?? "revoke the attestation key", [])
    case .replaceKey(let key, let new):
      let kept = operatorKey(of: key).map { ", and keep its operator key \($0.hex)" } ?? ""
      return (
        "replaceKey", "replace the identity key of \(name(key)) with \(new.hex)\(kept)",
        [ChangedValue("key", old: key.hex, new: new.hex)]
      )
    case .operatorKey(let key, let identity):
      return (
        "operatorKey", "let \(key.hex) vote for \(name(identity))",
        [ChangedValue("operatorKey", old: operatorKey(of: identity)?.hex, new: key.hex)]
      )
    case .address(let key, let host, let port):
      let (old, new) = (subject.map { Self.address($0.host, $0.port) }, Self.address(host, port))
      return ("address", "move \(name(key)) to \(new)", [ChangedValue("address", old: old, new: new)])
    case .data(let key, let data):
      let pairs = zip(Self.fields(subject?.data ?? OperatorData()), Self.fields(data))
      return (
        "data", "update the operator data of \(name(key))",
        pairs.filter { $0.1 != $1.1 }.map { ChangedValue($0.0, old: $0.1, new: $1.1) }
      )
    case .upgrade(let upgrade):
      return (
        "upgrade", "upgrade to protocol version \(upgrade.version) at block \(upgrade.from)",
        [ChangedValue("protocolVersion", old: String(version), new: String(upgrade.version))]
      )
    case .parameter(let new):
      return (
        "parameter", "set \(new.parameter.name) to \(new.value)",
        [ChangedValue(new.parameter.name, old: parameters[new.parameter].map { String($0) }, new: String(new.value))]
      )
    case .market(let change):
      return (
        change.kind, change.summary(underlyings: terms.underlyings),
        change.values(under: terms, underlyings: terms.underlyings)
      )
    }
  }

  private static func address(_ host: String, _ port: UInt16) -> String {
    SocketAddressText(host: host, port: port).description
  }

  private static func fields(_ data: OperatorData) -> [(String, String)] {
    [
      ("operatorName", data.operatorName), ("network", data.network), ("country", data.country),
      ("version", data.version),
    ]
  }
}
