// Judges a change that has left no record of its end by whether the state has what it asked for.

import Governance
import Platform
import Primitives
import Server

struct ChangeEffect {
  private let change: ValidatorChange

  init(of change: ValidatorChange) { self.change = change }

  /// - Parameter parameters: From after the change has ended. A change of the validators needs none.
  func verdict(_ roster: Roster, parameters: ParametersDocument?) -> ChangeEnding.Verdict {
    switch isPresent(in: roster, parameters: parameters) {
    case true?: .init(state: .inForce)
    case false?: .init(state: .dropped, explanation: possibleCauses)
    case nil: .init(state: .unknown, explanation: "It is no longer pending, and the node does not show its effect.")
    }
  }

  private func isPresent(in roster: Roster, parameters: ParametersDocument?) -> Bool? {
    func seated(_ key: PublicKey) -> Validator? { roster.validators.first { $0.key == key } }
    switch change {
    case .add(let new), .replace(_, let new): return seated(new.key) != nil
    case .remove(let key): return seated(key) == nil
    case .replaceKey(_, let key), .replaceKeyAndAddress(_, let key, _, _): return seated(key) != nil
    case .address(let key, let host, let port): return seated(key)?.address == SocketAddressText(host: host, port: port)
    case .data(let key, let data): return seated(key)?.data == data
    case .operatorKey(let key, let identity): return roster.member(identity).map { $0.operatorKey == key }
    case .upgrade(let upgrade): return parameters.map { $0.protocolVersion >= upgrade.version }
    case .timedUpgrade(let upgrade): return parameters.map { $0.protocolVersion >= upgrade.version }
    case .parameter(let new):
      return parameters?.parameters.first { $0.name == new.parameter.name }.map { $0.value == new.value }
    case .market, .attestationKey, .newGroupKey: return nil
    }
  }

  private var possibleCauses: String {
    if change.isOfCommittee {
      return "It was withdrawn, has lapsed, or its resharings failed; the chain has no record of which."
    }
    if case .upgrade = change {
      return "It was withdrawn, had no quorum in the first half of its blocks, or a later upgrade has replaced it."
    }
    if case .timedUpgrade = change { return "It was withdrawn, or a later upgrade has replaced it." }
    return "It was withdrawn, has lapsed, or a later change has replaced it."
  }
}
