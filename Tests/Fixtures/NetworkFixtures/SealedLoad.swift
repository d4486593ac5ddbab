// Sealed and plain orders from several clients at once, so that batches close all the time and plain orders are held.

import Clearing
import Foundation
import Glibc
import Primitives
import Testing

/// Shared between the threads of the clients; guarded by `lock`.
final class SealedLoad: @unchecked Sendable {
  struct Sent: Sendable {
    let transaction: Sealer.Signed
    let isSealed: Bool
    let answer: Answer
  }

  private let lock = NSLock()
  private var stopping = false
  private var sent: [Sent] = []
  private let finished = DispatchGroup()

  /// One client for each node; every third order is plain. The orders neither trade nor rest.
  init(_ devnet: Devnet, nodes: [Int], instrument: String, price: Int, wait: String = "final") throws {
    let traders = try ["maker1", "maker2"].map { try Sealer(devnet, $0, instrument: instrument) }
    for (number, node) in nodes.enumerated() {
      finished.enter()
      Thread.detachNewThread { [self] in
        let (api, trader) = (devnet.api(node), traders[number % 2])
        var turn = number
        while !lock.withLock({ stopping }) {
          turn += 1
          let key = turn % 3 == 0 ? nil : api.sealingKey
          if let order = try? trader.order(.buy, at: price, sealedTo: key, timeInForce: .ioc) {
            let answer = api.send(order, "wait=\(turn % 3 == 1 ? wait : "final")&timeout=20", isDirect: turn % 2 == 0)
            lock.withLock { sent.append(Sent(transaction: order, isSealed: key != nil, answer: answer)) }
            if answer.status != 200 && answer.status != 202 { usleep(50_000) }
          }
          usleep(5_000)
        }
        finished.leave()
      }
    }
  }

  /// Envelopes whose receipt says that they were opened.
  var opened: Int { lock.withLock { sent }.count { $0.answer.body.contains("\"state\":\"opened\"") } }

  /// Whether so many more envelopes are opened.
  func opens(_ count: Int) -> Bool {
    let goal = opened + count
    return Moment.wait { opened >= goal }
  }

  @discardableResult func stop() -> [Sent] {
    lock.withLock { stopping = true }
    finished.wait()
    return lock.withLock { sent }
  }
}

extension API {
  /// What is wrong here with the answers that a load got: a receipt must be the same, and an envelope that was acknowledged as
  /// queued must have left the queue from the same height.
  func contradictions(of sent: [SealedLoad.Sent]) -> [String] {
    _ = Moment.wait { sealing["queued"].integer == 0 && sealing["locked"] == .bool(false) }
    return sent.compactMap { one in
      guard [200, 202, 422].contains(one.answer.status) else { return nil }
      let (given, stored) = (one.answer.json, receipt(of: one.transaction).json)
      let isSame =
        one.answer.status == 202
        ? stored["height"].integer > 0 && stored["sealed"]["queuedHeight"] == given["sealed"]["queuedHeight"]
        : given.keys.allSatisfy { stored[$0] == given[$0] }
      return isSame ? nil : "\(given.rendered) became \(stored.rendered)"
    }
  }
}
