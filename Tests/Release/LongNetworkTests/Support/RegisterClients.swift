// Clients that do one thing at a time, at any node, and write down what they asked and what they were told, as those of the
// simulator do. A register is the most that an account lets a certain key order: one command sets it, and everybody may read it.

import Clearing
import Foundation
import Glibc
import Primitives
import Simulator
import Sodium
import TestSupport
import Testing
import Wire

@testable import NetworkFixtures

/// Shared between the threads of the clients; `record` is guarded by `lock`.
final class RegisterClients: @unchecked Sendable {
  private struct Record {
    var history = History()
    var lastValue: Int64 = 0
    /// By client: the highest height that it was told of.
    var known: [Height]
    var isOver = false
  }

  private static let names = ["alice", "bob", "maker1", "maker2"]
  private let devnet: Devnet
  private let chain: Digest
  /// A register for each.
  private let owners: [SigningKey]
  private let delegate: PublicKey
  private let lock = NSLock()
  private var record: Record
  private let finished = DispatchGroup()

  /// So many clients that begin at once, and one more, number `count`, for single questions.
  init(_ devnet: Devnet, count: Int) throws {
    self.devnet = devnet
    chain = try #require(Digest(hex: devnet.chain))
    owners = try Self.names.map { try SigningKey.read(devnet.keyPath($0)) }
    delegate = try SigningKey.read(devnet.keyPath("custodian")).publicKey
    record = Record(known: Array(repeating: 0, count: count + 1))
    for client in 0..<count {
      finished.enter()
      Thread.detachNewThread { [self] in
        var random = SeededRandom(seed: UInt64(client))
        while !lock.withLock({ record.isOver }) {
          let (node, register) = (Int(random.below(4)), Int(random.below(UInt64(Self.names.count))))
          let levels: [History.Consistency] = [.linearizable, .linearizable, .linearizable, .causal, .local]
          switch random.below(8) {
          case 0...2: write(register, at: node, by: client)
          case let number: read(levels[Int(number) - 3], register, at: node, by: client)
          }
          if !TestVolume.isFull { usleep(100_000) }
        }
        finished.leave()
      }
    }
  }

  /// Ends the clients' work.
  func stop() {
    lock.withLock { record.isOver = true }
    finished.wait()
  }

  var history: History { lock.withLock { record.history } }

  // MARK: Operations

  /// Whether it was acknowledged in time. If not, it may have happened, and may happen still.
  @discardableResult func write(_ register: Int, at node: Int, by client: Int, seconds: Double = 2) -> Bool {
    let (number, value) = lock.withLock {
      record.lastValue += 1
      let number = record.history.begin(
        .write, by: client, on: register, value: record.lastValue, knowing: record.known[client])
      return (number, record.lastValue)
    }
    let answer = devnet.api(node).post(
      "/v1/transactions?timeout=\(Int(seconds))", type: "application/octet-stream",
      transaction(value, by: owners[register]),
      seconds: seconds + 1)
    guard answer.status == 200, answer.json["status"].text == "final" else { return false }
    let height = Height(clamping: answer.json["height"].integer)
    lock.withLock {
      record.history.wrote(number, height: height, index: UInt32(clamping: answer.json["index"].integer))
      record.known[client] = max(record.known[client], height)
    }
    return true
  }

  /// The value; nil if no answer came in time.
  @discardableResult func read(
    _ level: History.Consistency, _ register: Int, at node: Int, by client: Int
  ) -> Int64? {
    let (number, known) = lock.withLock {
      let known = record.known[client]
      return (record.history.begin(.read(level), by: client, on: register, knowing: known), known)
    }
    let least = level == .causal ? "&atLeast=\(known)" : ""
    let answer = devnet.api(node).get(
      "/v1/accounts/\(owners[register].publicKey.hex)?consistency=\(level.rawValue)\(least)", seconds: 3)
    guard answer.status == 200 else { return nil }
    let terms = answer.json["delegations"].list.first { $0["key"].text == delegate.hex }
    let value = terms?["orderNotional"].decimal.map { NSDecimalNumber(decimal: $0).int64Value } ?? 0
    let height = Height(clamping: answer.json["height"].integer)
    lock.withLock {
      record.history.read(number, value, height: height)
      record.known[client] = max(record.known[client], height)
    }
    return value
  }

  private func transaction(_ value: Int64, by owner: SigningKey) -> [UInt8] {
    let now = Timestamp(Date().timeIntervalSince1970 * 1e9)
    let terms = Delegation(key: delegate, scope: .cancel, until: 1 << 40, orderNotional: value * 1_000_000)
    var transaction = Transaction(
      chain: chain, signer: owner.publicKey, nonce: Nonce.make(time: now, random: UInt64(value)),
      expiry: now + 60 * Duration64.second, actions: [.delegate(terms)])
    transaction.signature = owner.sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}
