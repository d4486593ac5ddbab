// Reads the description of a run: a kind, and then settings of the form "name=value".

public import Primitives

public struct RunSettings {
  let kind: String
  private var unread: [String: String] = [:]

  public init(_ description: String) throws(RunFault) {
    let words = description.split(separator: " ")
    kind = String(words.first ?? "")
    for word in words.dropFirst() {
      let parts = word.split(separator: "=").map(String.init)
      guard parts.count == 2, unread.updateValue(parts[1], forKey: parts[0]) == nil else {
        throw RunFault("\(word) is no setting, or repeats one")
      }
    }
  }

  public mutating func optional<Value>(_ name: String, _ parse: (String) -> Value?) throws(RunFault) -> Value? {
    guard let text = unread.removeValue(forKey: name) else { return nil }
    guard let value = parse(text) else { throw RunFault("\(text) is no value for \(name)") }
    return value
  }

  public mutating func required<Value>(_ name: String, _ parse: (String) -> Value?) throws(RunFault) -> Value {
    guard let value = try optional(name, parse) else { throw RunFault("the setting \(name) is missing") }
    return value
  }

  /// Values with commas between them. Empty if the setting is missing.
  public mutating func list<Value>(_ name: String, _ parse: (String) -> Value?) throws(RunFault) -> [Value] {
    let values = try optional(name) { text -> [Value]? in
      let words = text.split(separator: ",")
      let values = words.compactMap { parse(String($0)) }
      return values.count == words.count ? values : nil
    }
    return values ?? []
  }

  /// The situations that the run exists for.
  public mutating func purposes() throws(RunFault) -> [Situation] { try list("reaches", Situation.init) }

  public mutating func seed() throws(RunFault) -> UInt64 { try required("seed") { UInt64($0) } }

  public mutating func version() throws(RunFault) -> ProtocolVersion { try required("version") { ProtocolVersion($0) } }

  /// The run begins at `version`, and upgrades step by step if `to` names a later one.
  public mutating func versions() throws(RunFault) -> ClosedRange<ProtocolVersion> {
    let first = try version()
    let last = try optional("to") { ProtocolVersion($0).flatMap { $0 > first ? $0 : nil } }
    return first...(last ?? first)
  }

  /// A misspelt setting would otherwise give another run than the intended one.
  public func requireAllRead() throws(RunFault) {
    if let name = unread.keys.min() { throw RunFault("a run of the kind \(kind) has no setting \(name)") }
  }
}

extension ClosedRange<ProtocolVersion> {
  /// The version that a run should have reached at a step, so that each version gets an equal share of the steps.
  public func due(at step: Int, of steps: Int) -> ProtocolVersion { lowerBound + ProtocolVersion(step * count / steps) }
}
