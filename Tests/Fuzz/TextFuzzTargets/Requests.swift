// Paths, queries, headers and bodies of the API. They are read where they are used, so they go to a real node: the only
// validator of its network, in this process. It takes the process's signals and runs until that ends.

import APIModel
import Clearing
import Client
import Execution
import FoundationEssentials
public import FuzzTargets
import Glibc
import Interchain
import Ledger
import Node
import Platform
import Primitives
import Server
import Sodium
import Wire

extension FuzzTarget {
  /// An input is a line of method and target, a line with one header, and the body. Blocks its thread, which must not be one
  /// that tasks run on.
  public static let request = FuzzTarget("request", seeds: { sure(LoneNode.running.seeds) }) { bytes in
    let node = LoneNode.running
    // A request may rightly wait, for a height or for finality; the node must answer others meanwhile.
    let status = node.status(of: bytes, milliseconds: 50) ?? node.status(of: Array("GET /v1/status".utf8))
    precondition(status != nil, "the node hangs")
    precondition(status != 500, "an error that nobody expected")
  }
}

private struct LoneNode {
  static let running = sure { try LoneNode() }
  static let hangMilliseconds: Int32 = 300_000
  private static let home = "/tmp/novation-fuzz.\(UInt64.random(in: 0...UInt64.max))"
  private static let configuration = """
    node.home = "."
    identity.key = "a.key"
    network.listen = "127.0.0.1:0"
    api.socket = "socket"
    log.level = "error"
    """

  private let terms: NetworkTerms

  private init() throws {
    try FileAccess.makeDirectory(Self.home, mode: 0o700)
    atexit { try? FileManager.default.removeItem(atPath: LoneNode.home) }
    let files = [
      "genesis.json": Sample.genesis(
        time: ISO8601.format(Int64(time(nil)) * Duration64.second),
        more: "\"protocolVersion\":\(newestProtocolVersion),"),
      "a.key": KeyFile.clear(Sample.key, name: "a").text(), "node.toml": Self.configuration,
    ]
    for (name, text) in files { try FileAccess.write(Array(text.utf8), to: "\(Self.home)/\(name)", mode: 0o600) }
    try NodeHome.initialize(ledger: Self.home + "/ledger", identity: Sample.key.publicKey)
    let genesis = try GenesisFile.read(Self.home + "/genesis.json")
    terms = NetworkTerms(chain: genesis.chain, underlyings: genesis.market.underlyings)
    let node = try NodeSetup(configurationPath: Self.home + "/node.toml", syntheticSeed: 1)
    Task.detached {
      do { try await NodeProcess(node).run() } catch { fatalError("the node stopped: \(error)") }
      // A signal, which was meant for the process.
      exit(1)
    }
    // Greeks need prices, and so does what is asked about margin.
    for _ in 0..<Self.hangMilliseconds / 20 {
      if status(of: Array("GET /v1/instruments/BTC-27MAR26-100000-C/greeks".utf8)) == 200 { return }
      usleep(20_000)
    }
    throw NodeError("the node has no prices")
  }

  func seeds() throws -> [[UInt8]] {
    let order = PlaceOrder(
      instrument: try terms.instrument("BTC-27MAR26"), side: .buy, quantity: 1, price: 90_000_000_000)
    let signed = terms.sign([.place(order)], key: Sample.key, lifetime: Duration64.minute)
    let writes = [
      ("transactions?wait=final&timeout=30", #"{"transaction":"\#(Hex.encode(signed.bytes))"}"#),
      ("duties", #"{"name":"signer","keepFrom":1,"signedHeight":1,"obstacle":"a"}"#),
      ("duties", #"{"name":"signer","anchor":{"protocolVersion":3,"bonded":["\#(Sample.account)"]}}"#),
      ("oracle/lines", Sample.observations.joined(separator: "\n")),
      ("test/observations", #"{"prices":[{"underlying":"BTC","price":"90000"}],"surfaces":[{\#(Sample.surface)}]}"#),
      (
        "margin/what-if",
        """
        {"account":"\(Sample.account)","cash":"-5","positions":[{\(Sample.call),"quantity":"-1","price":"500"}],
        "orders":[{\(Sample.order)}],"moves":[{"underlying":"BTC","spot":"-0.1","volatility":"0.05","days":"1"}]}
        """
      ),
    ].map { "POST /v1/\($0)\nContent-Type: application/json\n\($1)" }
    let reads = [
      "accounts/\(Sample.account)?instrument=BTC-27MAR26&consistency=causal&atLeast=1&timeout=1&proof=0",
      "books/BTC%2D27MAR26?depth=5", "trades/BTC-27MAR26-100000-C", "orders/1", "withdrawals?from=1", "withdrawals/1",
      "validators/refusal?signer=\(Sample.account)&action=\(Hex.encode(Action.approveChange(.zero).wireBytes))",
      "reliability?target=100&window=24h", "blocks/1", "transactions/\(signed.hash.hex)", "certificates/1?votes=true",
      "events?from=1&to=2", "stream?topics=blocks,trades&instruments=BTC-27MAR26&from=1", "stream\nLast-Event-ID: 1.0",
      "candles/BTC?interval=5m&since=2026-01-05&until=2200-01-01T00:00:00Z&limit=2", "ticker/BTC", "orders/1/history",
      "settlements/BTC-27MAR26?cursor=9-1", "trades/BTC-27MAR26?cursor=9-1&limit=500",
      "sealing?consistency=local&proof=0", "blocks?from=1&limit=2", "links", "shards?owner=\(Sample.account)",
      "links/\(Sample.account)?account=\(Sample.account)", "shards/east?owner=\(Sample.account)",
    ].map { "GET /v1/" + $0 }
    let names: RecordsRequest = RecordsRequest([.totals, .committee(0), RecordName(TableID(2), AccountKey(.zero))])
    let seeds: [[UInt8]] =
      (writes + reads).map { Array($0.utf8) } + [Array("POST /v1/records?after=0&proof=0\n\n".utf8) + names.wireBytes]
    for seed in seeds where status(of: seed) == 400 {
      throw NodeError("malformed: \(String(decoding: seed, as: UTF8.self))")
    }
    return seeds
  }

  /// Of the answer to an input; nil where none begins in time.
  func status(of input: [UInt8], milliseconds: Int32 = LoneNode.hangMilliseconds) -> Int? {
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(descriptor) }
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: (Self.home + "/socket").utf8) }
    let connected = withUnsafeBytes(of: address) {
      connect(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
    guard connected == 0 else { return nil }
    let request = Self.framed(input)
    send(descriptor, request, request.count, Int32(MSG_NOSIGNAL))
    var waiting = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    // The fuzzer's timer is a signal.
    while poll(&waiting, 1, milliseconds) < 0 && errno == EINTR {}
    var answer = [UInt8](repeating: 0, count: 12)
    guard recv(descriptor, &answer, 12, Int32(MSG_DONTWAIT)) == 12 else { return nil }
    return Int(String(decoding: answer.suffix(3), as: UTF8.self))
  }

  private static func framed(_ input: [UInt8]) -> [UInt8] {
    let parts = input.split(separator: 0x0a, maxSplits: 2, omittingEmptySubsequences: false) + [[], []]
    var request = Array(parts[0]) + " HTTP/1.1\r\nHost: node\r\nContent-Length: \(parts[2].count)\r\n".utf8
    if !parts[1].isEmpty { request += parts[1] + "\r\n".utf8 }
    return request + "\r\n".utf8 + parts[2]
  }
}
