// The files in which a user's clients remember the networks that they have met (docs/spec/market/order-entry.md). The command,
// the Swift library and the Python package share them.

import Glibc
public import Platform
public import Primitives
import Synchronization
public import Verifier

/// `nodes/HOST:PORT` holds the chain ID that a URL served first, and `chains/CHAIN.json` is the trust file of that chain, with
/// the first key that was seen. So a second URL of a known network must show a key that follows from that one.
///
/// A file appears whole and is never replaced. Of two writers the first one wins, and the second is compared with it.
public struct KnownNodes: Sendable {
  /// `FileAccess.write` names its temporary file after the process, so threads take turns.
  private static let writing: Mutex<Void> = Mutex(())

  private let directory: String?

  /// Without a directory that can be written, nothing is remembered.
  public init(directory: String?) { self.directory = directory }

  /// `$XDG_DATA_HOME/novation/known`, or below `~/.local/share`.
  public static var standard: KnownNodes { KnownNodes(directory: KeyMemory.standard.directory) }

  /// Remembers the chain of a new node. Throws if the node has served another.
  public func admit(_ chain: Digest, at node: Endpoint) throws(CommandFailure) {
    guard let (path, bytes) = try firstContent(of: Self.name(of: node), or: chain.hex + "\n") else { return }
    guard let known = Digest(hex: String(decoding: bytes.prefix { $0 != 0x0a }, as: UTF8.self)) else {
      throw Self.damaged(path)
    }
    guard known != chain else { return }
    throw CommandFailure(
      .failed, "\(node) serves the chain \(chain.hex), but it served \(known.hex) before",
      hint: "the node may be an impostor; if validators whom you trust confirm the new chain, delete \(path)")
  }

  /// The chain's remembered key, which starts at `offered` if it had none. A node that has only begun to sync offers none.
  public func groupKey(of chain: Digest, offered: PublicKey?) throws(CommandFailure) -> TrustedKey? {
    let memory = KeyMemory(directory: directory)
    let text = offered.map { TrustFile(chain: chain, groupKey: $0).text }
    guard let (path, bytes) = try firstContent(of: Self.name(of: chain), or: text) else {
      if offered != nil {
        let place = directory ?? "a home directory"
        Terminal.error.line(
          "warning: the group key cannot be remembered in \(place): set XDG_DATA_HOME, or pin the key")
      }
      return offered.map { TrustedKey($0, memory: memory) }
    }
    guard let known = try? TrustFile(bytes), known.chain == chain else { throw Self.damaged(path) }
    return known.key(memory: memory)
  }

  /// For a node whose key does not follow from the remembered one.
  func refusal(of offered: PublicKey, by node: Endpoint, known: PublicKey, chain: Digest) -> CommandFailure {
    let path = (directory ?? "") + "/" + Self.name(of: chain)
    return CommandFailure(
      .failed, "\(node) shows the group key \(offered.hex), but this network's was \(known.hex) before",
      hint: "the node may be an impostor; if validators whom you trust confirm the new key, delete \(path)")
  }

  /// For whoever has just made a network of its own that listens on this loopback port.
  public func forget(loopbackPort port: UInt16) {
    guard let directory else { return }
    for host in ["127.0.0.1", "localhost"] { unlink("\(directory)/nodes/\(host):\(port)") }
  }

  /// The file's content, after `text` was written to it if it was missing. Nil if there still is no file.
  private func firstContent(of name: String, or text: String?) throws(CommandFailure)
    -> (path: String, bytes: [UInt8])?
  {
    guard let directory else { return nil }
    let path = directory + "/" + name
    if let text, !FileAccess.exists(path) { Self.create(path, with: text) }
    guard FileAccess.exists(path) else { return nil }
    do {
      return (path, try FileAccess.read(path, limit: TrustFile.bytesMax))
    } catch {
      throw CommandFailure(.failed, "\(error)", hint: "make it readable, or pin the network's group key")
    }
  }

  private static func create(_ path: String, with text: String) {
    writing.withLock { _ in
      try? FileAccess.makeDirectory(FilePaths.directory(of: path), mode: 0o700)
      try? FileAccess.write(Array(text.utf8), to: path, mode: 0o600, isNew: true)
    }
  }

  private static func name(of node: Endpoint) -> String {
    guard case .tcp(let server, _) = node.address else { preconditionFailure("only URLs are remembered") }
    return "nodes/\(server.host):\(server.port)" + node.basePath.replacing("/", with: "%2F")
  }

  private static func name(of chain: Digest) -> String { "chains/\(chain.hex).json" }

  private static func damaged(_ path: String) -> CommandFailure {
    CommandFailure(.failed, "\(path) is damaged", hint: "delete it, and the node's present answer is remembered")
  }
}
