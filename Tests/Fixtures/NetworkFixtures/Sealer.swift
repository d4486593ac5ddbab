// Makes and sends envelopes without the command line, for tests that choose their bytes or send many.

import Clearing
import Execution
import Foundation
import Glibc
import Primitives
import Sodium
import Testing
import Wire

/// A trader of a devnet who places orders in one future.
struct Sealer: Sendable {
  struct Signed: Sendable {
    let bytes: [UInt8]
    var hash: String { TransactionCheck.hash(of: bytes).hex }
  }

  private let chain: Digest
  private let key: SigningKey
  private let instrument: InstrumentID

  init(_ devnet: Devnet, _ name: String, instrument: String) throws {
    chain = try #require(Digest(hex: devnet.chain))
    key = try SigningKey.read(devnet.keyPath(name))
    let symbols = devnet.api(0).get("/v1/genesis").json["underlyings"].list.map { UnderlyingTerms(symbol: $0.text) }
    self.instrument = try #require(InstrumentName.parse(instrument, underlyings: symbols))
  }

  /// An order for 0.001 contracts at `price` dollars, sealed unless `sealingKey` is nil. `marker` is the order's own client id,
  /// inside the body; `clientID` is the transaction's, which is public.
  func order(
    _ side: Side, at price: Int, sealedTo sealingKey: PublicKey?, timeInForce: TimeInForce = .gtc,
    marker: UInt64? = nil, clientID: UInt64? = nil, lifetime: Double = 60
  ) throws -> Signed {
    let now = Timestamp(Date().timeIntervalSince1970 * 1e9)
    let order = PlaceOrder(
      instrument: instrument, side: side, quantity: 1, price: Int64(price) * 1_000_000, timeInForce: timeInForce,
      clientID: marker)
    let plain = Transaction(
      chain: chain, signer: key.publicKey, nonce: Nonce.make(time: now, random: SecureRandom.uint64()),
      expiry: now + Timestamp(lifetime * 1e9), clientID: clientID, actions: [.place(order)])
    return sign(try sealingKey.map { try plain.sealed(to: $0, seed: .random(32)) } ?? plain)
  }

  /// The same envelope under another nonce, for which its proof does not hold.
  func relabelled(_ envelope: Signed) throws -> Signed {
    var transaction = try WireReader.decode(Transaction.self, from: envelope.bytes)
    transaction.nonce ^= 1
    return sign(transaction)
  }

  private func sign(_ transaction: Transaction) -> Signed {
    var transaction = transaction
    transaction.signature = key.sign(transaction.signingBytes)
    return Signed(bytes: transaction.wireBytes)
  }
}

extension API {
  var sealing: JSON { self.get("/v1/sealing?consistency=local").json }
  var sealingKey: PublicKey? { PublicKey(hex: sealing["key"].text) }

  /// `isDirect` keeps the connection alive, so that the replica's loop answers instead of the router.
  func send(_ transaction: Sealer.Signed, _ query: String = "", isDirect: Bool = false) -> Answer {
    let target = "/v1/transactions" + (query.isEmpty ? "" : "?" + query)
    guard isDirect else { return post(target, type: "application/octet-stream", transaction.bytes) }
    guard let connection = Socket(unix: socket) else { return Answer() }
    let head =
      "POST \(target) HTTP/1.1\r\nHost: node\r\nContent-Type: application/octet-stream\r\n"
      + "Content-Length: \(transaction.bytes.count)\r\n\r\n"
    connection.send(Array(head.utf8) + transaction.bytes)
    return Answer(connection.receive { $0.suffix(2) == Array("}\n".utf8) }.bytes)
  }

  func receipt(of transaction: Sealer.Signed, _ query: String = "") -> Answer {
    get("/v1/transactions/\(transaction.hash)" + (query.isEmpty ? "" : "?" + query))
  }

  func cash(of account: String) -> Foundation.Decimal? {
    get("/v1/accounts/\(account)").json["balances"]["USD"].decimal
  }
}

extension Devnet {
  /// Waits until `node` has a sealing key that is not `former`.
  func sealingKey(
    on node: Int = 0, after former: PublicKey? = nil, location: SourceLocation = #_sourceLocation
  ) throws -> PublicKey {
    var key: PublicKey?
    let isThere = Moment.wait {
      key = api(node).sealingKey
      return key != nil && key != former
    }
    return try #require(isThere ? key : nil, logs(), sourceLocation: location)
  }

  /// Has the first `quorum` validators approve what `novation validator` proposes with these words.
  func decide(_ proposal: [String], change: Int, quorum: Int = 3, location: SourceLocation = #_sourceLocation) throws {
    for node in 0..<quorum {
      let words = node == 0 ? ["propose"] + proposal : ["approve", String(change)]
      let result = ask(["validator"] + words + ["--key", home(node) + "/identity.key"])
      try #require(result.code == 0, result.summary, sourceLocation: location)
    }
  }

  func set(_ parameter: String, to value: Int, change: Int, location: SourceLocation = #_sourceLocation) throws {
    try decide(["parameter", parameter, String(value)], change: change, location: location)
    let isSet = Moment.wait {
      api(0).get("/v1/parameters").json["parameters"].list.contains {
        $0["name"].text == parameter && $0["value"].integer == value
      }
    }
    try #require(isSet, logs(), sourceLocation: location)
  }

  /// Starts the nodes that do not run.
  func resume(location: SourceLocation = #_sourceLocation) throws {
    let up = run(["devnet", "up", "--dir", directory, "--detach", "--json"])
    try #require(up.code == 0, up.summary, sourceLocation: location)
  }
}
