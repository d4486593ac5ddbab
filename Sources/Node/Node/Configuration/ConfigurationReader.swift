// Reads a configuration file and refuses what it does not know.

import Platform
import Primitives
public import ServiceKit

extension NodeConfiguration {
  /// Reads `path`. Relative paths in it start at its directory. All problems are reported at once.
  public static func load(from path: String) throws(ConfigurationError) -> NodeConfiguration {
    try parse(try TOMLSource.read(path), file: path)
  }

  /// Reads `text`; `file` is its path, for messages and relative paths.
  public static func parse(_ text: String, file: String) throws(ConfigurationError) -> NodeConfiguration {
    var reader: SettingsReader<NodeConfiguration> = try SettingsReader(
      text, file: file, settings: Setting.all, defaults: NodeConfiguration())
    reader.complete()
    return try reader.result()
  }
}

extension SettingsReader<NodeConfiguration> {
  fileprivate mutating func complete() {
    if problems.isEmpty { resolvePaths() }
    // A configuration with a short queue was right when messages were shorter.
    if !has("limits", "peer_message") {
      let queue = max(configuration.limits.peerQueue, 8 << 20)
      configuration.limits.peerMessage = min(configuration.limits.peerMessage, queue)
    }
    if problems.isEmpty { checkTogether() }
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
