// Which node a command talks to: a Unix socket, or the URL of a trading listener.

package import ArgumentParser
package import Client
import Glibc
package import Platform
import Synchronization

package struct SocketOption: ParsableArguments {
  private static let standardSocket: String = "/run/novation/novation.sock"
  /// Made once, by `validate`, so that a command's requests share a connection and its handshake.
  private static let remoteClient: Mutex<HTTPClient?> = Mutex(nil)
  private static let releaseCheck: ReleaseCheck = ReleaseCheck()

  @Option(
    name: .customLong("socket"),
    help: ArgumentHelp(
      "Unix socket of the node; NOVATION_SOCKET sets the default. (default: \(standardSocket))", valueName: "socket"),
    completion: .file())
  package var socketPath: String?
  @Option(
    help: ArgumentHelp(
      "URL of a remote node, such as https://node.example.org; NOVATION_NODE sets the default.", valueName: "url"))
  package var node: String?
  @Option(
    help: ArgumentHelp(
      "With --node: PEM certificates to trust instead of the system's; NOVATION_CA_FILE sets the default.",
      valueName: "file"), completion: .file())
  package var caFile: String?

  package init() {}

  /// What the environment says.
  package static var named: String? { getenv("NOVATION_SOCKET").map { TypedPath.expandingHome(String(cString: $0)) } }

  /// Nil for a remote node, so that its keys and accounts are never looked up in a local devnet.
  package var socket: String? { url == nil ? socketPath ?? Self.named ?? Self.standardSocket : nil }

  package var api: NodeAPI {
    guard let client = socket.map({ HTTPClient(socket: $0) }) ?? Self.remoteClient.withLock({ $0 }) else {
      preconditionFailure("options are validated first")
    }
    var api = NodeAPI(client: client)
    api.releaseCheck = Self.releaseCheck
    return api
  }

  /// The PEM certificates to trust for an https:// node; nil for the system's.
  package var trustedFile: String? { caFile ?? Self.variable("NOVATION_CA_FILE").map { TypedPath.expandingHome($0) } }

  /// An option goes before the environment, and there NOVATION_NODE goes before NOVATION_SOCKET.
  private var url: String? { node ?? (socketPath == nil ? Self.variable("NOVATION_NODE") : nil) }

  package func validate() throws {
    if node != nil, socketPath != nil { throw ValidationError("Give either --node or --socket.") }
    if let socketPath, socketPath.hasPrefix("https://") || socketPath.hasPrefix("http://") {
      throw ValidationError("--socket takes a path; give a URL as --node.")
    }
    let endpoint: Endpoint?
    do throws(Endpoint.InvalidURL) {
      endpoint = try url.map(Endpoint.init(url:))
    } catch {
      throw ValidationError("\(node == nil ? "NOVATION_NODE" : "--node"): \(error).")
    }
    if caFile != nil, endpoint?.usesTLS != true {
      throw ValidationError("--ca-file needs --node with an https:// URL.")
    }
    guard let endpoint else { return }
    let file: String? = endpoint.usesTLS ? trustedFile : nil
    do throws(TrustRoots.InvalidFile) {
      let roots: TrustRoots = if let file { try TrustRoots(file: file) } else { .system }
      Self.remoteClient.withLock { $0 = HTTPClient(endpoint, trustRoots: roots) }
    } catch {
      throw unusablePath("\(caFile == nil ? "NOVATION_CA_FILE" : "--ca-file"): \(error).")
    }
  }

  /// For operators' commands, which a trading listener would refuse.
  package func requireSocket() throws(CommandFailure) {
    guard url != nil else { return }
    throw CommandFailure(
      .usage, "this command is for operators, and does not work with \(node == nil ? "NOVATION_NODE" : "--node")",
      hint: "run it on the node's machine, with --socket")
  }

  private static func variable(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }
}
