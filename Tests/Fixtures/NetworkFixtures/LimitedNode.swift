// A suite's network with one node that has small limits and a TCP listener.

import Clearing
import Foundation
import Glibc
import Primitives
import Sodium
import TestSupport
import Testing
import Wire

struct LimitedNode {
  static let index: Int = 3
  /// Of the Unix socket. The listener has half of the streams and a quarter of the requests.
  static let streams: Int = 4
  static let requests: Int = 8

  let devnet: Devnet
  let port: UInt16

  var socket: API { devnet.api(Self.index) }
  var listener: API { API(socket: String(port)) }

  /// Configures the node on first use.
  init() throws {
    devnet = try Devnet.current()
    let path: String = devnet.home(Self.index) + "/novation.toml"
    let configuration: String = try String(contentsOfFile: path, encoding: .utf8)
    let api: String = configuration.components(separatedBy: "\n[api]\n").last ?? ""
    if let known = api.components(separatedBy: "\n[")[0].firstMatch(of: /\nlisten = "127.0.0.1:(\d+)"/) {
      port = try #require(UInt16(known.1))
      return
    }
    port = UInt16(Socket.freePort())
    try #require(devnet.signal(SIGTERM, Self.index))
    var text: String = configuration
    for (key, value) in [
      ("streams", "\(Self.streams)"), ("concurrent_requests", "\(Self.requests)"),
    ] {
      text = text.replacing(try Regex("\n\(key) = [^\n]*"), with: "\n\(key) = \(value)")
    }
    try devnet.configure(Self.index, configuration, text)
    try devnet.configure(Self.index, "\nlisten = \"\"", "\nlisten = \"127.0.0.1:\(port)\"")
    try #require(devnet.restart(Self.index).code == 0, devnet.logs())
    try #require(devnet.advances([Self.index]), devnet.logs())
  }

  /// Connects and sends `text`.
  func open(_ api: API, _ text: String) throws -> Socket {
    let socket: Socket = try #require(UInt16(api.socket).map(Socket.init(loopbackPort:)) ?? Socket(unix: api.socket))
    socket.send(text)
    return socket
  }

  /// The account of one of the network's keys.
  func account(_ key: String) throws -> String { try SigningKey.read(devnet.keyPath(key)).publicKey.hex }

  /// A signed transaction that is always valid and differs from all others.
  func transaction() throws -> [UInt8] {
    let key: SigningKey = try SigningKey.read(devnet.keyPath("alice"))
    let now: Timestamp = Timestamp(Date().timeIntervalSince1970 * 1e9)
    var transaction: Transaction = Transaction(
      chain: try #require(Digest(hex: devnet.chain)), signer: key.publicKey,
      nonce: Nonce.make(time: now, random: .random(in: 1...100)), expiry: now + 60 * Duration64.second,
      actions: [.cancel(.all)])
    transaction.signature = key.sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}

extension Socket {
  /// What arrives until it contains the bytes of `part`, the other side closes or the time is up.
  func text(until part: String, seconds: Double = Timeout.hang) -> String {
    let wanted: Data = Data(part.utf8)
    return String(decoding: receive(seconds: seconds) { Data($0).range(of: wanted) != nil }.bytes, as: UTF8.self)
  }

  /// What arrives until it contains `pattern`, the other side closes or the time is up.
  func text(until pattern: some RegexComponent, seconds: Double = Timeout.hang) -> String {
    let bytes: [UInt8] = receive(seconds: seconds) { String(decoding: $0, as: UTF8.self).contains(pattern) }.bytes
    return String(decoding: bytes, as: UTF8.self)
  }
}
