// Names the node whose files a command works on.

import ArgumentParser

/// On an installed host, `sudo novation doctor` needs neither of these options.
package struct ConfigOption: ParsableArguments {
  @Option(help: "Configuration file of the node. (default: that of the installed service)", completion: .file())
  private var config: String?
  @Option(help: InstalledNode.instanceHelp) private var instance: String?

  package init() {}

  /// The configuration file.
  package var path: String {
    guard let config else { preconditionFailure("options are validated first") }
    return config
  }

  package mutating func validate() throws {
    config = try InstalledNode.configuration(given: config, instance: instance)
    guard config == nil else { return }
    guard SocketOption.variable("NOVATION_NODE") == nil else {
      throw ValidationError("NOVATION_NODE names a remote node. Give --config for a node on this host.")
    }
    do throws(ValidationError) {
      config = try InstalledNode.configuration(socket: SocketOption.named)
    } catch {
      throw ValidationError("\(error.message) Any other node needs --config.")
    }
  }
}
