// Looks for a number in everything that a node keeps or tells, in each spelling that the node has for numbers.

import Foundation
import Ledger
import Primitives
import Storage
import Testing
import Wire

@testable import NetworkFixtures

struct MarkerSearch {
  enum Place: Hashable { case api, log, journal, ledger, otherFiles }

  private var contents: [Place: Data] = [:]

  /// Adds a running node's answers on every block, on these transactions and accounts, and on the node itself.
  mutating func ask(_ api: API, transactions: [String], accounts: [String]) {
    let targets =
      ["/v1/status", "/v1/sealing?proof=true", "/v1/events", "/metrics"]
      + transactions.flatMap { ["/v1/transactions/\($0)", "/v1/transactions/\($0)?proof=true"] }
      + accounts.map { "/v1/accounts/\($0)?proof=true" }
      + (0...max(0, api.height)).map { "/v1/blocks/\($0)" }
    for target in targets { add(Array(api.get(target).body.utf8), to: .api) }
    let stream = Socket(unix: api.socket)
    let last = Data("id: \(api.height)\n".utf8)
    stream?.send("GET /v1/stream?topics=blocks,trades,orders,sealing&from=1 HTTP/1.1\r\nHost: node\r\n\r\n")
    add(stream?.receive { Data($0).range(of: last) != nil }.bytes ?? [], to: .api)
  }

  /// Adds every file of a stopped node, and its ledger's blocks and events once more after decompression.
  mutating func read(home: String, chain: String) throws {
    for name in FileManager.default.subpaths(atPath: home) ?? [] {
      let type = try FileManager.default.attributesOfItem(atPath: "\(home)/\(name)")[.type] as? FileAttributeType
      guard type == .typeRegular else { continue }
      let place: Place =
        name == "log" ? .log : name.contains("journal") ? .journal : name.hasPrefix("ledger/") ? .ledger : .otherFiles
      contents[place, default: Data()] += try Data(contentsOf: URL(fileURLWithPath: "\(home)/\(name)"))
    }
    let store = try LMDBStore(atRest: home + "/ledger/state", chain: try #require(Digest(hex: chain)))
    defer { store.close() }
    for height in try #require(try store.firstHeight())...#require(try store.head()).height {
      add(try #require(try store.block(at: height)).wireBytes + (try store.events(at: height) ?? []), to: .ledger)
    }
  }

  func places(of marker: UInt64) -> Set<Place> {
    let little = withUnsafeBytes(of: marker.littleEndian) { Array($0) }
    return [little, little.reversed()].reduce(places(of: Array(String(marker).utf8))) {
      $0.union(places(of: $1)).union(places(of: Array(Hex.encode($1).utf8)))
    }
  }

  func places(of bytes: [UInt8]) -> Set<Place> { Set(contents.filter { $1.range(of: Data(bytes)) != nil }.keys) }

  private mutating func add(_ bytes: [UInt8], to place: Place) { contents[place, default: Data()] += bytes }
}
