// Which of several nodes of one network a service uses. Pure: time is an input.

import Platform
package import Primitives

package struct NodeChoice: Sendable {
  /// The result of a linearizable read.
  package enum Probe: Sendable {
    case current(chain: Digest, height: Height)
    /// The node answered, but not with the newest state.
    case refused(String)
    case silent(String)
  }

  package enum Condition: Equatable, Sendable {
    case live
    case stale(String)
    case silent(String)
  }

  private struct Node: Sendable {
    /// Nil before the first probe.
    var condition: Condition?
    var chain: Digest?
    /// The chain that it reported before.
    var left: Digest?
    var height: Height = 0
    var advancedAt: Instant = 0
    var liveSince: Instant = 0
  }

  /// An idle network makes a block every second.
  private static let standstillMax: Instant = 8 * Duration64.second
  /// An earlier node is used again once it has been live for this long.
  private static let probation: Instant = 10 * Duration64.second

  private var nodes: [Node]
  package private(set) var current: Int = 0
  package private(set) var chain: Digest?

  package init(count: Int) { nodes = Array(repeating: Node(), count: count) }

  package var conditions: [Condition?] { nodes.map(\.condition) }

  package mutating func note(_ probe: Probe, of index: Int, at now: Instant) {
    let condition: Condition =
      switch probe {
      case .silent(let reason): .silent(reason)
      case .refused(let reason): .stale(reason)
      case .current(let chain, let height): judge(index, chain: chain, height: height, at: now)
      }
    if condition == .live, nodes[index].condition != .live { nodes[index].liveSince = now }
    nodes[index].condition = condition
    current = choose(at: now)
  }

  private mutating func judge(_ index: Int, chain reported: Digest, height: Height, at now: Instant) -> Condition {
    // The first node decides. A fallback that resumes under a new genesis is followed once no other node is live.
    let isNew = nodes[index].chain != reported
    if isNew { nodes[index].left = nodes[index].chain }
    let isAlone = !nodes.indices.contains { $0 != index && nodes[$0].condition == .live }
    if chain == nil || isNew && index == 0 || nodes[index].left == chain && isAlone { chain = reported }
    if isNew || height != nodes[index].height { (nodes[index].height, nodes[index].advancedAt) = (height, now) }
    nodes[index].chain = reported
    guard reported == chain else { return .stale("it belongs to another network, chain \(reported.hex)") }
    guard now - nodes[index].advancedAt < Self.standstillMax else { return .stale("it has no block after \(height)") }
    return .live
  }

  private func choose(at now: Instant) -> Int {
    // The first node gets its first chance.
    guard let present = nodes[current].condition else { return current }
    let own = nodes.indices.filter { nodes[$0].chain == nil || nodes[$0].chain == chain }
    let live = own.filter { nodes[$0].condition == .live }
    if live.contains(current) {
      return live.first { $0 == current || now - nodes[$0].liveSince >= Self.probation } ?? 0
    }
    if let other = live.first { return other }
    if case .stale = present, own.contains(current) { return current }
    return own.first { if case .stale = nodes[$0].condition { true } else { false } } ?? own.first ?? current
  }
}
