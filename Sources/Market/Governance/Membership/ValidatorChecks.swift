// Whether a validator is well formed, and whether a change fits a list of validators.

import Primitives

extension Validator {
  var isComplete: Bool {
    (1...Self.nameBytesMax).contains(name.utf8.count) && port > 0 && Self.isHost(host) && data.isWithinBounds
  }

  static func isHost(_ host: String) -> Bool { (1...hostBytesMax).contains(host.utf8.count) }

  func isAt(_ host: String, _ port: UInt16) -> Bool { self.host == host && self.port == port }
}

extension OperatorData {
  public var isWithinBounds: Bool {
    [operatorName, network, country, version].allSatisfy { $0.utf8.count <= Self.bytesMax }
  }
}

extension [Validator] {
  /// V3: these validators after the change; as they are, and why, where it does not fit.
  public mutating func take(_ change: ValidatorChange) -> GovernanceError? {
    let place = change.subject.flatMap { key in firstIndex { $0.key == key } }
    if change.subject != nil, place == nil { return .unknownValidator }
    if let key = change.newKey, contains(where: { $0.key == key }) { return .validatorConflict }
    switch (change, place) {
    case (.add(let new), _):
      guard new.isComplete else { return .badTerms }
      guard !contains(where: { $0.name == new.name || $0.isAt(new.host, new.port) }) else { return .validatorConflict }
      guard count < NetworkLimits.maxValidators else { return .limitReached }
      append(new)
    case (.remove, let place?):
      guard count > GovernanceLimits.minValidators else { return .tooFewValidators }
      remove(at: place)
    case (.replace(let key, let new), let place?):
      guard new.isComplete else { return .badTerms }
      guard !contains(where: { $0.key != key && ($0.name == new.name || $0.isAt(new.host, new.port)) }) else {
        return .validatorConflict
      }
      self[place] = new
    case (.replaceKey(_, let key), let place?): self[place].key = key
    case (.replaceKeyAndAddress(let former, let key, let host, let port), let place?):
      if let error = take(.address(former, host: host, port: port)) { return error }
      self[place].key = key
    case (.address(let key, let host, let port), let place?):
      guard port > 0, Validator.isHost(host) else { return .badTerms }
      guard !contains(where: { $0.key != key && $0.isAt(host, port) }) else { return .validatorConflict }
      self[place].host = host
      self[place].port = port
    case (.data(_, let data), let place?):
      guard data.isWithinBounds else { return .badTerms }
      self[place].data = data
    // It leaves them as they are.
    case (.upgrade, _), (.timedUpgrade, _), (.parameter, _), (.market, _), (.operatorKey, _), (.attestationKey, _),
      (.newGroupKey, _):
      break
    case (_, nil): return .unknownValidator
    }
    return nil
  }
}
