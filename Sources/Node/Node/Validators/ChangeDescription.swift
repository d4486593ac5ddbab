// A proposed change in words, with the values that it replaces.

public import APIModel
public import Clearing
public import Governance
import Primitives

public struct ChangeDescription {
  let names: ValidatorNames
  private let members: [Validator]
  private let voters: [Validator]
  private let terms: MarketTerms
  private let version: ProtocolVersion
  private let parameters: [Parameter: Int64]

  public init(of clearing: ClearingHouse) {
    names = ValidatorNames(of: clearing)
    members = clearing.validators
    voters = clearing.voters.validators
    terms = clearing.terms
    version = clearing.protocolVersion
    parameters = Dictionary(uniqueKeysWithValues: Parameter.allCases.map { ($0, clearing.parameter($0)) })
  }

  public func describe(_ change: ValidatorChange) -> (kind: String, summary: String, values: [ChangedValue]) {
    let summary = ChangeSummary(change, names: names, underlyings: terms.underlyings)
    let keptKey = change.rotation.flatMap { operatorKey(of: $0.former) }
    let remark = keptKey.map { ", and keep its operator key \($0.hex)" } ?? ""
    return (summary.kind, summary.text + remark, values(of: change))
  }

  private func operatorKey(of identity: PublicKey) -> PublicKey? {
    zip(members, voters).first { $0.key == identity && $1.key != identity }?.1.key
  }

  private func values(of change: ValidatorChange) -> [ChangedValue] {
    let subject = members.first { $0.key == change.subject }
    switch change {
    case .add(let new), .replace(_, let new):
      let address = ChangeSummary.address(new.host, new.port)
      let values = [("name", new.name), ("key", new.key.hex), ("address", address)] + Self.fields(new.data)
      return values.filter { !$0.1.isEmpty }.map { ChangedValue($0, old: nil, new: $1) }
    case .remove, .attestationKey, .newGroupKey: return []
    case .replaceKey(let key, let new): return [ChangedValue("key", old: key.hex, new: new.hex)]
    case .replaceKeyAndAddress(let key, let new, let host, let port):
      let move = values(of: .address(key, host: host, port: port)).filter { $0.old != $0.new }
      return values(of: .replaceKey(key, by: new)) + move
    case .operatorKey(let key, let identity):
      return [ChangedValue("operatorKey", old: operatorKey(of: identity)?.hex, new: key.hex)]
    case .address(_, let host, let port):
      let old = subject.map { ChangeSummary.address($0.host, $0.port) }
      return [ChangedValue("address", old: old, new: ChangeSummary.address(host, port))]
    case .data(_, let data):
      let pairs = zip(Self.fields(subject?.data ?? OperatorData()), Self.fields(data))
      return pairs.filter { $0.1 != $1.1 }.map { ChangedValue($0.0, old: $0.1, new: $1.1) }
    case .upgrade(let upgrade):
      return [ChangedValue("protocolVersion", old: String(version), new: String(upgrade.version))]
    case .timedUpgrade(let upgrade):
      return [ChangedValue("protocolVersion", old: String(version), new: String(upgrade.version))]
    case .parameter(let new):
      let old = parameters[new.parameter].map { String($0) }
      return [ChangedValue(new.parameter.name, old: old, new: String(new.value))]
    case .market(let change): return change.values(under: terms, underlyings: terms.underlyings)
    }
  }

  private static func fields(_ data: OperatorData) -> [(String, String)] {
    [
      ("operatorName", data.operatorName), ("network", data.network), ("country", data.country),
      ("version", data.version),
    ]
  }
}
