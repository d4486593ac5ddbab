// Reads a configuration file and refuses what it does not know.

import Platform
import Primitives
import TOMLKit

extension NodeConfiguration {
  /// Reads `path`. Relative paths in it start at its directory. All problems are reported at once.
  public static func load(from path: String) throws(ConfigurationError) -> NodeConfiguration {
    try parse(try TOMLSource.read(path), file: path)
  }

  /// Reads `text`; `file` is its path, for messages and relative paths.
  public static func parse(_ text: String, file: String) throws(ConfigurationError) -> NodeConfiguration {
    let table = try TOMLSource.table(of: text, file: file)
    var reader = ConfigurationReader(file: file, lines: SourceLines(text))
    reader.read(table)
    if !reader.problems.isEmpty {
      throw ConfigurationError(problems: reader.problems.sorted { ($0.line ?? 0) < ($1.line ?? 0) })
    }
    return reader.configuration
  }
}

private struct ConfigurationReader {
  let file: String
  let lines: SourceLines
  var configuration = NodeConfiguration()
  var problems: [ConfigurationError.Problem] = []

  init(file: String, lines: SourceLines) {
    self.file = file
    self.lines = lines
  }

  mutating func refuse(_ path: [String], _ message: String) {
    problems.append(
      .init(file: file, line: lines.line(of: path), key: path.joined(separator: "."), message: message))
  }

  mutating func read(_ table: TOMLTable) {
    for name in table.keys.sorted() {
      guard Setting.sections.contains(where: { $0.name == name }) else {
        let known = Setting.sections.map { "[\($0.name)]" }.joined(separator: " ")
        refuse([name], "unknown \(table[name]?.type == .table ? "section" : "key"); expected one of \(known)")
        continue
      }
      guard let section = table[name]?.table else {
        refuse([name], "expected a section [\(name)]")
        continue
      }
      readSection(name, section)
    }
    if problems.isEmpty { resolvePaths() }
    // A configuration with a short queue was right when messages were shorter.
    if table["limits"]?.table?["peer_message"] == nil {
      let queue = max(configuration.limits.peerQueue, 8 << 20)
      configuration.limits.peerMessage = min(configuration.limits.peerMessage, queue)
    }
    if problems.isEmpty { checkTogether() }
  }

  private mutating func readSection(_ name: String, _ table: TOMLTable) {
    let settings = Setting.all.filter { $0.section == name }
    for key in table.keys.sorted() {
      guard let setting = settings.first(where: { $0.name == key }) else {
        refuse([name, key], "unknown key; [\(name)] accepts \(settings.map(\.name).joined(separator: ", "))")
        continue
      }
      if let value = table[key], !assign(value, to: setting.kind) {
        refuse([name, key], "expected \(setting.kind.accepted), found \(describe(culprit(in: value, setting.kind)))")
      }
    }
  }

  /// False if the value is not accepted.
  private mutating func assign(_ value: any TOMLValueConvertible, to kind: Setting.Kind) -> Bool {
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
    _ place: Setting.Place<Int64>, _ value: Int64?, _ range: ClosedRange<Int64>
  ) -> Bool {
    guard let value, range.contains(value) else { return false }
    configuration[keyPath: place] = value
    return true
  }

  private mutating func set(
    optional place: Setting.Place<Int64?>, _ text: String?, _ parse: (String) -> Int64?, _ range: ClosedRange<Int64>
  ) -> Bool {
    configuration[keyPath: place] = text.flatMap(parse)
    return configuration[keyPath: place].map { range.contains($0) } ?? (text == "")
  }

  /// The entry of a list that is wrong, or the value itself.
  private func culprit(in value: any TOMLValueConvertible, _ kind: Setting.Kind) -> any TOMLValueConvertible {
    guard case .peers(_, let limit) = kind, let list = value.array, list.count <= limit else { return value }
    return list.first { $0.string.flatMap(Peer.init) == nil } ?? value
  }

  private func describe(_ value: any TOMLValueConvertible) -> String {
    switch value.type {
    case .table: "a table"
    case .array: "a list\(value.array.map { " of \($0.count)" } ?? "")"
    case .string: "\"\(value.string.map { String($0.prefix(60)) } ?? "")\""
    case .int: value.int.map { String($0) } ?? "an integer"
    case .bool: value.bool.map { String($0) } ?? "a boolean"
    default: "a \(value.type)"
    }
  }

  private mutating func resolvePaths() {
    let paths: ConfiguredPaths = ConfiguredPaths(file: file, configuration)
    for setting in Setting.all {
      switch setting.kind {
      case .path(let place):
        let text: String = configuration[keyPath: place]
        // The socket exists only while the node runs, so its own name cannot be judged.
        let judged: String = place == \.api.socket && !text.contains("\0") ? FilePaths.directory(of: text) : text
        if let reason = paths.refusal(of: judged, isSecret: false) { refuse([setting.section, setting.name], reason) }
        configuration[keyPath: place] = paths.absolute(text)
      case .optionalPath(let place):
        let text: String = configuration[keyPath: place]
        if !text.isEmpty { configuration[keyPath: place] = paths.absolute(text) }
      case .secret(let place, _):
        let text = configuration[keyPath: place]
        if !text.isEmpty, !text.hasPrefix(SecretSource.credentialPrefix) {
          if let reason = paths.refusal(of: text, isSecret: true) { refuse([setting.section, setting.name], reason) }
          configuration[keyPath: place] = paths.absolute(text)
        }
      default: break
      }
    }
  }

  /// Values that are right alone and wrong together.
  private mutating func checkTogether() {
    if configuration.consensus.minimumDelay > configuration.consensus.maximumDelay {
      refuse(
        ["consensus", "minimum_delay"],
        "expected at most maximum_delay (\"\(TimeSpan.format(configuration.consensus.maximumDelay))\"), "
          + "found \"\(TimeSpan.format(configuration.consensus.minimumDelay))\"")
    }
    if configuration.api.socket.utf8.count > 107 {
      refuse(
        ["api", "socket"],
        "expected at most 107 bytes, the system's limit for a socket (the server's is \(UnixSocketPath.bytesMax)), found \(configuration.api.socket.utf8.count)"
          + " in \(printable(configuration.api.socket)); choose a shorter path")
    }
    if configuration.limits.peerQueue < configuration.limits.peerMessage {
      refuse(
        ["limits", "peer_queue"],
        "expected at least peer_message (\"\(ByteSize.format(configuration.limits.peerMessage))\"), "
          + "found \"\(ByteSize.format(configuration.limits.peerQueue))\"")
    }
    let ledger: NodeConfiguration.Ledger = configuration.ledger
    for (key, value) in [("keep_age", ledger.keepAge), ("keep_size", ledger.keepSize)]
    where value != nil && ledger.history == .full {
      refuse(["ledger", key], "has no effect with history = \"full\": set history = \"pruned\", or remove this key")
    }
    if let size = ledger.keepSize, size > ledger.mapSize {
      refuse(
        ["ledger", "keep_size"],
        "expected at most map_size (\"\(ByteSize.format(ledger.mapSize))\"), found \"\(ByteSize.format(size))\"")
    }
  }
}
