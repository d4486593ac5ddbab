// Names the operator's own node, for commands that need its socket and may need its identity key.

package import ArgumentParser
package import Client
import Node
import Platform

package struct OwnNodeOption: NodeChoice {
  @Option(name: .customLong("socket"), help: SocketOption.socketHelp, completion: .file())
  private var socketPath: String?
  @Option(
    help: "Configuration file of the node, for its socket and key. (default: that of the installed service)",
    completion: .file())
  private var config: String?
  @Option(help: InstalledNode.instanceHelp) private var instance: String?

  package init() {}

  package var socket: String? { path }
  package var api: NodeAPI { SocketOption.api(HTTPClient(socket: path)) }
  private var path: String { SocketOption.socket(given: socketPath) }

  /// The file that the options name, or else that of the installed node which has this socket.
  package func configurationPath() throws(ValidationError) -> String {
    if let config { return config }
    return try InstalledNode.configuration(socket: socketPath ?? SocketOption.named)
  }

  package mutating func validate() throws {
    config = try InstalledNode.configuration(given: config, instance: instance)
    if socketPath == nil, let config {
      do {
        socketPath = try NodeConfiguration.load(from: config).api.socket
      } catch {
        throw unusablePath("\(error)")
      }
    }
    try LocalSocketOption.validate(socketPath)
    // The installed node may have moved its socket. If there is no such node, only a command that needs its key says so.
    guard socketPath == nil, SocketOption.named == nil, let installed = try? configurationPath() else { return }
    socketPath = try? NodeConfiguration.load(from: installed).api.socket
  }
}
