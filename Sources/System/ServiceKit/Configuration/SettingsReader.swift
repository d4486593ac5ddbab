// Reads a TOML file by a table of settings, and collects every problem with its key.

import Platform
import TOMLKit

public struct SettingsReader<Configuration> {
  public let file: String
  /// The defaults, with the file's values in their places.
  public var configuration: Configuration
  public private(set) var problems: [ConfigurationError.Problem] = []
  private let table: [String: SettingValue]

  /// Reads `text`, the contents of `file`. Throws only if it is not TOML; `result()` reports everything else.
  public init(
    _ text: String, file: String, settings: [Setting<Configuration>], defaults: Configuration
  ) throws(ConfigurationError) {
    self.file = file
    configuration = defaults
    table = SettingValue.members(of: try TOMLSource.table(of: text, file: file))
    read(settings)
  }

  /// Whether the file sets this key.
  public func has(_ section: String, _ name: String) -> Bool { table[section]?.table?[name] != nil }

  /// Records a problem with a key or a section.
  public mutating func refuse(_ path: [String], _ message: String) {
    problems.append(.init(file: file, key: path.joined(separator: "."), message: message))
  }

  /// The configuration, or all problems.
  public func result() throws(ConfigurationError) -> Configuration {
    guard problems.isEmpty else { throw ConfigurationError(problems: problems) }
    return configuration
  }

  private mutating func read(_ settings: [Setting<Configuration>]) {
    var sections: [String] = []
    for setting in settings where !sections.contains(setting.section) { sections.append(setting.section) }
    for name in table.keys.sorted() {
      guard sections.contains(name) else {
        let known: String = sections.map { "[\($0)]" }.joined(separator: " ")
        refuse([name], "unknown \(table[name]?.table != nil ? "section" : "key"); expected one of \(known)")
        continue
      }
      guard let section = table[name]?.table else {
        refuse([name], "expected a section [\(name)]")
        continue
      }
      readSection(name, section, settings)
    }
  }

  private mutating func readSection(_ name: String, _ table: [String: SettingValue], _ all: [Setting<Configuration>]) {
    let settings = all.filter { $0.section == name }
    for key in table.keys.sorted() {
      guard let setting = settings.first(where: { $0.name == key }) else {
        refuse([name, key], "unknown key; [\(name)] accepts \(settings.map(\.name).joined(separator: ", "))")
        continue
      }
      if let value = table[key], !assign(value, to: setting.kind) {
        refuse([name, key], "expected \(setting.kind.accepted), found \(culprit(in: value, setting.kind))")
      }
    }
  }

  /// False if the value is not accepted.
  private mutating func assign(_ value: SettingValue, to kind: Setting<Configuration>.Kind) -> Bool {
    switch kind {
    case .integer(let place, let range):
      return set(place, value.int.map(Int64.init), range)
    case .size(let place, let range):
      return set(place, value.string.flatMap(ByteSize.parse), range)
    case .duration(let place, let range):
      return set(place, value.string.flatMap(TimeSpan.parse), range)
    case .optionalSize(let place, let range):
      return set(optional: place, value.string, ByteSize.parse, range)
    case .optionalDuration(let place, let range):
      return set(optional: place, value.string, TimeSpan.parse, range)
    case .peers(let place, let limit):
      guard let list = value.array, list.count <= limit else { return false }
      let peers = list.map { $0.string.flatMap(Peer.init) }
      configuration[keyPath: place] = peers.compactMap(\.self)
      return peers.allSatisfy { $0 != nil }
    case .choice(let choices, _, let set):
      guard let text = value.string, choices.contains(text) else { return false }
      set(&configuration, text)
      return true
    case .list(let place, _, let isAccepted):
      guard let list = value.array else { return false }
      configuration[keyPath: place] = list.compactMap(\.string).filter(isAccepted)
      return configuration[keyPath: place].count == list.count
    case .text(let place, _, let isAccepted):
      guard let text = value.string, isAccepted(text) else { return false }
      configuration[keyPath: place] = text
      return true
    case .path(let place):
      guard let text = value.string, (1...4095).contains(text.utf8.count) else { return false }
      configuration[keyPath: place] = text
      return true
    case .optionalPath(let place):
      guard let text = value.string, text.utf8.count <= 4095, !text.utf8.contains(0) else { return false }
      configuration[keyPath: place] = text
      return true
    case .secret(let place, let optional):
      guard let text = value.string, optional && text.isEmpty || SecretSource(text) != nil else { return false }
      configuration[keyPath: place] = text
      return true
    }
  }

  private mutating func set(
    _ place: Setting<Configuration>.Place<Int64>, _ value: Int64?, _ range: ClosedRange<Int64>
  ) -> Bool {
    guard let value, range.contains(value) else { return false }
    configuration[keyPath: place] = value
    return true
  }

  private mutating func set(
    optional place: Setting<Configuration>.Place<Int64?>, _ text: String?, _ parse: (String) -> Int64?,
    _ range: ClosedRange<Int64>
  ) -> Bool {
    configuration[keyPath: place] = text.flatMap(parse)
    return configuration[keyPath: place].map { range.contains($0) } ?? (text == "")
  }

  /// The entry of a list that is wrong, or the value itself.
  private func culprit(in value: SettingValue, _ kind: Setting<Configuration>.Kind)
    -> SettingValue
  {
    if case .list(_, _, let isAccepted) = kind, let list = value.array {
      return list.first { $0.string.map(isAccepted) != true } ?? value
    }
    guard case .peers(_, let limit) = kind, let list = value.array, list.count <= limit else { return value }
    return list.first { $0.string.flatMap(Peer.init) == nil } ?? value
  }
}

/// A TOML value without the library's existentials, on which Swift 6.3 crashes in a generic type.
private struct SettingValue: CustomStringConvertible {
  let string: String?
  let int: Int?
  let array: [SettingValue]?
  let table: [String: SettingValue]?
  /// For "found ..." in a message.
  let description: String

  init(_ value: any TOMLValueConvertible) {
    string = value.string
    int = value.int
    array = value.array.map { $0.map(SettingValue.init) }
    table = value.table.map(Self.members)
    description =
      switch value.type {
      case .table: "a table"
      case .array: "a list of \(value.array?.count ?? 0)"
      case .string: "\"\(value.string?.prefix(60) ?? "")\""
      case .int: value.int.map { String($0) } ?? "an integer"
      case .bool: value.bool.map { String($0) } ?? "a boolean"
      default: "a \(value.type)"
      }
  }

  static func members(of table: TOMLTable) -> [String: SettingValue] {
    var members: [String: SettingValue] = [:]
    for key in table.keys { members[key] = table[key].map(SettingValue.init) }
    return members
  }
}
