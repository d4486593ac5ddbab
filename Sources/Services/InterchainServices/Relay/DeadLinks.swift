// The target's links that no relayer can serve again, and what their sponsors and senders must do (LINK-10).

import APIModel
import Clearing
import Client
import Interchain
import Platform
import Primitives
import Wire

/// A link is dead if it has stopped on the target, or if it leads to a chain from which the source has resumed. The target
/// cannot learn of the latter, so it shows such a link as open and takes money for it until the sponsor halts it.
struct DeadLinks: Sendable {
  private static let reviewInterval: Instant = 2 * Duration64.second
  private static let packetsPerRead: Int = 256

  private let source: RelayNode
  private let target: RelayNode
  /// The links to a former chain of the source.
  private var orphans: [LinkID] = []
  /// For each link, the number below which no packet holds anything.
  private var releasedBelow: [LinkID: UInt64] = [:]
  private var nextReview: Instant = 0
  private(set) var standings: [LinkID: RelayStanding] = [:]

  init(from source: RelayNode, to target: RelayNode) {
    self.source = source
    self.target = target
  }

  /// Takes links of the target that lead to another chain than the source's. Most lead to third networks.
  mutating func consider(_ entries: [LinkEntry]) async throws(CommandFailure) {
    guard !entries.isEmpty else { return }
    // The genesis names only the last chain before it. The source's own record of a link outlasts any number of
    // resumptions, but is missing if the link was opened in blocks that were dropped.
    let former = try await source.formerChain()
    let records = try await source.api.records(entries.map { .link($0.id) }, timeout: RelayNode.timeout).values
    orphans += zip(entries, records).filter { $0.peerChain == former || $1 != nil }.map(\.0.id)
  }

  /// `stopped`: the target's links to the source that have stopped there.
  mutating func review(stopped: [LinkID]) async throws(CommandFailure) {
    let links = orphans + stopped
    guard !links.isEmpty, Clock.monotonic >= nextReview || links.count != standings.count else { return }
    let answer = try await target.api.records(links.map(RecordName.link), timeout: RelayNode.timeout)
    for (id, value) in zip(links, answer.values) {
      guard let link: Link = Self.decode(value) else { continue }
      standings[id] = try await standing(of: id, link, at: answer.time)
    }
    nextReview = Clock.monotonic + Self.reviewInterval
  }

  private mutating func standing(of id: LinkID, _ link: Link, at time: Timestamp) async throws(CommandFailure)
    -> RelayStanding
  {
    let name = id.hex.prefix(16)
    let cause =
      switch link.state {
      case .resumed: "this network has resumed under a new genesis"
      case .conflicted: "its peer has certified conflicting blocks"
      case .opening, .open: "its peer has resumed under a new genesis"
      }
    let limits = link.allowances(at: time)
    if link.state == .open, limits.outbound.perDay > 0 || limits.inbound.perDay > 0 || limits.raise != nil {
      return .faulty(
        reason: "dead but still takes money, because \(cause)",
        remedy: "its sponsor must run `novation link limit \(name) --allowance 0` on this network")
    }
    guard let (number, record) = try await oldestHeldPacket(of: id, link) else { return .ended }
    let values = try await source.api.records([.answer(number, of: id)], timeout: RelayNode.timeout).values
    let answer: PacketAnswer? = Self.decode(values[0])
    let isPaid = answer?.number == number && answer?.reason == nil && answer?.packet == record.packet.hash
    return .faulty(
      reason: "dead because \(cause), and holds packet \(number), which the peer has \(isPaid ? "paid" : "not paid")",
      remedy: "\(isPaid ? "its sender" : "the sponsor") should run `novation link concede \(name) \(number)` on this "
        + "network; see \"When a network resumes\" in docs/links.md")
  }

  /// A conceded packet stays unsettled, but holds neither cash nor positions.
  private mutating func oldestHeldPacket(of id: LinkID, _ link: Link) async throws(CommandFailure)
    -> (number: UInt64, record: PacketRecord)?
  {
    // A node may give any counters, so the search is bounded by the window.
    var rest = (min(max(link.settled, releasedBelow[id] ?? 0), link.sent)..<link.sent).prefix(Int(LinkLimits.window))
    while !rest.isEmpty {
      let numbers = rest.prefix(Self.packetsPerRead)
      let values = try await target.api.records(numbers.map { .packet($0, of: id) }, timeout: RelayNode.timeout).values
      for (number, value) in zip(numbers, values) {
        if let record: PacketRecord = Self.decode(value), !record.isConceded { return (number, record) }
        releasedBelow[id] = number + 1
      }
      rest = numbers.upperBound..<rest.upperBound
    }
    return nil
  }

  private static func decode<Record: WireDecodable>(_ value: [UInt8]?) -> Record? {
    value.flatMap { try? WireReader.decode(Record.self, from: $0) }
  }
}
