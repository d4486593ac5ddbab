// Judges a change that has left no record of its end by whether the state has what it asked for.

import CommandKit
import Governance
import Platform
import Primitives

struct ChangeEffect {
  private let change: ValidatorChange

  init(of change: ValidatorChange) { self.change = change }

  /// - Parameter parameters: `/v1/parameters`, from after the change has ended.
  func verdict(_ roster: Roster, parameters: JSONValue) -> ChangeEnding.Verdict {
    switch isPresent(in: roster, parameters: parameters) {
    case true?: .init(state: .inForce)
    case false?: .init(state: .dropped, explanation: possibleCauses)
    case nil: .init(state: .unknown, explanation: "It is no longer pending, and the node does not show its effect.")
    }
  }

  private func isPresent(in roster: Roster, parameters: JSONValue) -> Bool? {
    func seated(_ key: PublicKey) -> Validator? { roster.validators.first { $0.key == key } }
    switch change {
    case .add(let new), .replace(_, let new): return seated(new.key) != nil
    case .remove(let key): return seated(key) == nil
    case .replaceKey(_, let key), .replaceKeyAndAddress(_, let key, _, _): return seated(key) != nil
    case .address(let key, let host, let port): return seated(key)?.address == SocketAddressText(host: host, port: port)
    case .data(let key, let data): return seated(key)?.data == data
    case .operatorKey(let key, let identity): return roster.member(identity).map { $0.operatorKey == key }
    case .upgrade(let upgrade): return parameters["protocolVersion"]?.integer.map { $0 >= upgrade.version }
    case .parameter(let new):
      let entry = parameters["parameters"]?.array?.first { $0.text("name") == new.parameter.name }
      return entry?["value"]?.integer.map { $0 == new.value }
    case .market, .attestationKey: return nil
    }
  }

  private var possibleCauses: String {
    if change.isOfCommittee {
      return "It was withdrawn, has lapsed, or its resharings failed; the chain has no record of which."
    }
    if case .upgrade = change {
      return "It was withdrawn, had no quorum in the first half of its blocks, or a later upgrade has replaced it."
    }
    return "It was withdrawn, has lapsed, or a later change has replaced it."
  }
}
