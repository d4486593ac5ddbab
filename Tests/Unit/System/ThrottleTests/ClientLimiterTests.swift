// Rates, slots and memory of the limiter, in virtual time.

import Networking
import Primitives
import Testing

@Suite struct ClientLimiterTests {
  private let second = Duration64.second
  private let start = 1_000 * Duration64.second

  private func limiter(client: Int64, total: Int64, clientsMax: Int = 1_000) -> ClientLimiter {
    ClientLimiter(
      client: Quota(rate: { _ in .init(perSecond: client) }, slots: { _ in client }),
      total: Quota(rate: { _ in .init(perSecond: total) }, slots: { _ in total }), clientsMax: clientsMax)
  }

  private func client(_ number: Int) -> IPAddress { IPAddress("10.0.\(number / 256).\(number % 256)") ?? .unspecified }

  private func refusal(_ limiter: inout ClientLimiter, _ number: Int, at now: Instant, _ meter: Meter = .requests)
    -> ClientLimiter.Refusal?
  {
    do {
      try limiter.admit(meter, units: 1, for: client(number), at: now)
      return nil
    } catch {
      return error
    }
  }

  @Test func aClientGetsItsBurstAndThenItsRate() {
    var limiter = limiter(client: 10, total: 1_000)
    #expect((0..<100).count { _ in refusal(&limiter, 1, at: start) == nil } == 20)
    #expect((1...10_000).count { refusal(&limiter, 1, at: start + Int64($0) * Duration64.millisecond) == nil } == 100)
  }

  @Test func aDebtRefusesForExactlyTheStatedTime() throws {
    var limiter = limiter(client: 10, total: 1_000)
    limiter.charge(.requests, units: 70, to: client(1), at: start)
    let refused = try #require(refusal(&limiter, 1, at: start))
    #expect(refused.isOwn && refused.limit == "requests" && refused.wait == 5 * second + 1)
    #expect(refusal(&limiter, 1, at: start + refused.wait - 1) != nil)
    #expect(refusal(&limiter, 1, at: start, .transactions) == nil && refusal(&limiter, 2, at: start) == nil)
    #expect(refusal(&limiter, 1, at: start + refused.wait) == nil)
  }

  @Test func anyCostIsPaidOffWithinAMinute() {
    var limiter = limiter(client: 1, total: 2)
    for _ in 0..<3 { limiter.charge(.requests, units: .max, to: client(1), at: start) }
    #expect(
      refusal(&limiter, 1, at: start + 50 * second) != nil && refusal(&limiter, 1, at: start + 60 * second) == nil)
  }

  @Test func aFloodLeavesHalfOfTheTotalToOthers() {
    var limiter = limiter(client: 1_000_000, total: 100)
    var others = 0
    for step in 0..<10_000 {
      let now = start + Int64(step) * Duration64.millisecond
      for _ in 0..<5 { _ = refusal(&limiter, 1, at: now) }
      if step % 20 == 0, refusal(&limiter, 2, at: now) == nil { others += 1 }
    }
    #expect(others == 500)
  }

  @Test func manyClientsShareTheTotal() {
    var limiter = limiter(client: 10, total: 100)
    #expect((0..<900).count { refusal(&limiter, $0, at: start) == nil } == 200)
    #expect(refusal(&limiter, 901, at: start)?.isOwn == false)
  }

  @Test func slotsAreLimitedAndGivenBack() throws {
    var limiter = limiter(client: 2, total: 4)
    let tickets = try [1, 1, 2, 2].map { try limiter.acquire(.streams, for: client($0), at: start) }
    #expect(throws: ClientLimiter.Refusal.self) { try limiter.acquire(.streams, for: client(3), at: start) }
    limiter.release(tickets[3])
    #expect(throws: ClientLimiter.Refusal.self) {
      try limiter.acquire(.streams, for: client(1), at: start + 90 * second)
    }
    _ = try limiter.acquire(.streams, for: client(3), at: start + 90 * second)
    #expect(limiter.held(.streams) == 4 && limiter.held(.connections) == 0)
  }

  @Test func memoryIsBoundedAndNewAddressesResetNobody() throws {
    var limiter = limiter(client: 10, total: 1_000_000, clientsMax: 100)
    limiter.charge(.requests, units: 300, to: client(0), at: start)
    let ticket = try limiter.acquire(.streams, for: client(1), at: start)
    #expect((2..<20_000).count { refusal(&limiter, $0, at: start) == nil } == 98 + 20)
    #expect(limiter.clientCount == 101)
    #expect(refusal(&limiter, 20_000, at: start + 5 * second) == nil && limiter.clientCount == 3)
    #expect(refusal(&limiter, 0, at: start + 5 * second) != nil)
    limiter.release(ticket)
    limiter.sweep(at: start + 60 * second)
    #expect(limiter.clientCount == 0)
  }
}
