// The cheap attacks on real processes: strangers who open connections without end, who say nothing or a byte at a time, and who
// repeat what somebody else has signed. The network goes on meanwhile, and a validator that was gone comes back.

import Clearing
import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct SiegeTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet.current() }

    /// Strangers at one port, each on a thread of its own, until they are told to stop.
    private final class Siege: @unchecked Sendable {
      private let lock = NSLock()
      private var isOver = false
      private var count = 0
      private let finished = DispatchGroup()

      init(attackers: Int, _ attack: @escaping @Sendable (Int) -> Void) {
        for number in 0..<attackers {
          finished.enter()
          Thread.detachNewThread { [self] in
            while !lock.withLock({ isOver }) {
              attack(number)
              lock.withLock { count += 1 }
            }
            finished.leave()
          }
        }
      }

      /// Attacks so far.
      var made: Int { lock.withLock { count } }

      func stop() {
        lock.withLock { isOver = true }
        finished.wait()
      }
    }

    private func port(of node: Int) throws -> UInt16 {
      let address = devnet.api((node + 1) % 4).get("/v1/validators").json["validators"][node]["address"].text
      return try #require(address.split(separator: ":").last.flatMap { UInt16($0) })
    }

    /// OBS-7: each connection looks like the beginning of a handshake, which would cost a Diffie-Hellman each.
    @Test func aFloodOfHandshakesKeepsNobodyOut() throws {
      let (first, second) = (try port(of: 0), try port(of: 1))
      let future = try devnet.future()
      let siege = Siege(attackers: 4) { number in
        guard let socket = Socket(loopbackPort: number % 2 == 0 ? first : second) else { return }
        socket.send([0, 96] + Noise.bytes(96, seed: UInt64(number + 1)))
        usleep(TestVolume.choose(quick: 4_000, full: 500))
      }
      for _ in 0..<3 {
        let order = devnet.place("buy", future.name, "0.001", at: future.low)
        #expect(order.code == 0 && order.json["status"].text == "final", order.summary)
      }
      #expect(devnet.signal(SIGKILL, 2))
      let back = devnet.restart(2)
      #expect(back.code == 0, back.summary)
      #expect(devnet.advances([0, 1, 2, 3]), devnet.logs())
      #expect(Moment.wait { siege.made > 1_000 }, "this was no flood: \(siege.made)")
      siege.stop()
      #expect(Moment.wait { devnet.api(2).status["peers"].integer == 3 }, devnet.logs())
    }

    /// Half-open connections and slow ones lose their places after five seconds, whatever they have sent by then.
    @Test func whoDripsIsCutOff() throws {
      let port = try port(of: 3)
      var silent: [Socket] = []
      for _ in 0..<50 { silent.append(try #require(Socket(loopbackPort: port))) }
      let drip = try #require(Socket(loopbackPort: port))
      // The message stays incomplete, and takes at least 20 s.
      let began = Moment.now
      var isOpen = true
      for byte in [0, 200] + Noise.bytes(199, seed: 9) where isOpen {
        isOpen = drip.send([byte])
        if drip.receive(seconds: 0.1).isClosed { isOpen = false }
      }
      #expect(!isOpen)
      if TestVolume.isFull { #expect(Moment.now - began < 9) }
      // Half of the two minutes that a handshake may take if it could be a validator's.
      for socket in silent { #expect(socket.receive(seconds: TestVolume.choose(quick: 60, full: 5)).isClosed) }
      #expect(devnet.advances([0, 1, 2, 3]), devnet.logs())
    }

    /// The bytes of an order that bob signs, and that no node has seen yet.
    private func signedOrder() throws -> [UInt8] {
      let future = try devnet.future()
      return try Sealer(devnet, "bob", instrument: future.name).order(.buy, at: future.mark / 2, sealedTo: nil).bytes
    }

    /// A client that sends the same bytes to another node is not told that nothing was executed, though that node has it neither
    /// in its ledger yet nor on its way any more.
    @Test func whoAsksAnotherNodeIsToldOfTheFirstTime() throws {
      for number in 1...12 {
        let bytes = try signedOrder()
        let answers = [0, 1, 2, 3].map { node in
          devnet.api((node + number) % 4).post("/v1/transactions", type: "application/octet-stream", bytes)
        }
        #expect(answers.allSatisfy { $0.status == 200 }, "\(answers.map(\.summary))")
        #expect(Set(answers.map { $0.json["height"].integer }).count == 1)
      }
    }

    /// D8: what somebody has signed once happens once, however many repeat it, and wherever.
    @Test func duplicatesHappenOnce() throws {
      let bytes = try signedOrder()
      let account = "/v1/accounts/\(devnet.account("bob"))"
      let before = devnet.api(0).get(account).json["orders"].list.count
      let answers = (0..<4).map { node in
        Thread.detached { [devnet] in
          (0..<50).map { _ in devnet.api(node).post("/v1/transactions", type: "application/octet-stream", bytes) }
        }
      }.flatMap { $0() }
      #expect(answers.allSatisfy { [200, 409, 429].contains($0.status) }, answers.last?.summary)
      #expect(Set(answers.filter { $0.status == 200 }.map { $0.json["height"].integer }).count == 1)
      #expect(devnet.api(0).get(account).json["orders"].list.count == before + 1)
    }
  }
}
