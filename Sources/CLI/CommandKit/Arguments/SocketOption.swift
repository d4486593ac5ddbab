// Which node a command talks to: a Unix socket, or the URL of a trading listener.

package import ArgumentParser
package import Client
import Glibc
package import Platform
import Synchronization

/// The options that name a node.
package protocol NodeChoice: ParsableArguments, Sendable {
  /// Nil for a remote node, so that its keys and accounts are never looked up in a local devnet.
  var socket: String? { get }
  var api: NodeAPI { get }
}

extension NodeChoice {
  /// For what a trading listener would refuse.
  package func requireSocket() throws(CommandFailure) {
    guard socket == nil else { return }
    throw CommandFailure(
      .usage, "this command is for operators, and does not work with --node or NOVATION_NODE",
      hint: "run it on the node's machine, with --socket")
  }
}

/// For operators' commands, which work only on the node's machine.
package struct LocalSocketOption: NodeChoice {
  @Option(name: .customLong("socket"), help: SocketOption.socketHelp, completion: .file()) var socketPath: String?

  package init() {}

  package var socket: String? { path }
  package var api: NodeAPI { SocketOption.api(HTTPClient(socket: path)) }
  private var path: String { SocketOption.socket(given: socketPath) }

  package func validate() throws { try Self.validate(socketPath) }

  static func validate(_ socketPath: String?) throws {
    try SocketOption.refuseURL(as: socketPath)
    guard socketPath == nil, SocketOption.variable("NOVATION_NODE") != nil else { return }
    throw ValidationError("This command is for operators, and does not work with NOVATION_NODE; give --socket.")
  }
}

package struct SocketOption: NodeChoice {
  static let socketHelp: ArgumentHelp = ArgumentHelp(
    "Unix socket of the node; NOVATION_SOCKET sets the default. (default: \(ServiceLayout(instance: nil).socket))",
    valueName: "socket")
  /// Made once, by `validate`, so that a command's requests share a connection and its handshake.
  private static let remoteClient: Mutex<HTTPClient?> = Mutex(nil)
  private static let releaseCheck: ReleaseCheck = ReleaseCheck()

  @Option(name: .customLong("socket"), help: Self.socketHelp, completion: .file()) package var socketPath: String?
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

  package var socket: String? { url == nil ? Self.socket(given: socketPath) : nil }

  package var api: NodeAPI {
    guard let client = socket.map({ HTTPClient(socket: $0) }) ?? Self.remoteClient.withLock({ $0 }) else {
      preconditionFailure("options are validated first")
    }
    return Self.api(client)
  }

  /// The PEM certificates to trust for an https:// node; nil for the system's.
  package var trustedFile: String? { caFile ?? Self.variable("NOVATION_CA_FILE").map { TypedPath.expandingHome($0) } }

  /// An option goes before the environment, and there NOVATION_NODE goes before NOVATION_SOCKET.
  private var url: String? { node ?? (socketPath == nil ? Self.variable("NOVATION_NODE") : nil) }

  package func validate() throws {
    if node != nil, socketPath != nil { throw ValidationError("Give either --node or --socket.") }
    try Self.refuseURL(as: socketPath)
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

  static func socket(given path: String?) -> String { path ?? named ?? InstalledNode.defaultSocket }

  static func api(_ client: HTTPClient) -> NodeAPI {
    var api = NodeAPI(client: client)
    api.releaseCheck = releaseCheck
    return api
  }

  fileprivate static func refuseURL(as path: String?) throws {
    guard let path, path.hasPrefix("https://") || path.hasPrefix("http://") else { return }
    throw ValidationError("--socket takes a path; give a URL as --node.")
  }

  static func variable(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }
}
