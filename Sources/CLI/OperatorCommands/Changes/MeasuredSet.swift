// A set of validators with the round trips between them, as input for the node's forecaster (PREDICT-1).

import APIModel
import Primitives
import Reliability

struct MeasuredSet {
  private struct Member {
    let name: String
    /// Nil for one that has yet to join.
    let publicKey: String?
    let isDown: Bool
    let isAsked: Bool
  }

  /// A node's answer has neither the load nor the disks of a future network, so these are assumed.
  private static let ordersPerSecond: Double = 20
  private static let durableWrite: Instant = Duration64.millisecond

  private var members: [Member]
  /// The least in either direction. The forecaster takes the median for a pair that nobody has measured.
  private var roundTrips: [[Instant?]]

  init(_ validators: [ValidatorsDocument.Validator]) {
    func measured(_ from: Int, _ to: Int) -> Instant? {
      let paths = validators[from].pathsMilliseconds
      guard paths.indices.contains(to), let time = paths[to], time > 0, time < 1e9 else { return nil }
      return Instant(time * Double(Duration64.millisecond))
    }
    members = validators.map {
      Member(name: $0.name, publicKey: $0.publicKey, isDown: $0.health == "disconnected", isAsked: $0.health == "self")
    }
    roundTrips = validators.indices.map { from in
      validators.indices.map { to in [measured(from, to), measured(to, from)].compactMap { $0 }.min() }
    }
  }

  var count: Int { members.count }
  var downCount: Int { members.count(where: \.isDown) }

  /// Of all measured pairs; the longer of two middle values.
  var medianRoundTrip: Instant? { roundTrips.joined().compactMap { $0 }.sorted(by: >).quantile(perMille: 500) }

  /// The name of the validator that was asked, or else of the first one that is up.
  var gateway: String? { (members.first(where: \.isAsked) ?? members.first { !$0.isDown })?.name }

  mutating func remove(_ key: PublicKey) {
    guard let index = members.firstIndex(where: { $0.publicKey == key.hex }) else { return }
    members.remove(at: index)
    roundTrips.remove(at: index)
    for row in roundTrips.indices { roundTrips[row].remove(at: index) }
  }

  /// Adds a validator that is equally far from all others.
  mutating func add(_ name: String, roundTrip: Instant) {
    for row in roundTrips.indices { roundTrips[row].append(roundTrip) }
    roundTrips.append(Array(repeating: roundTrip, count: count) + [nil])
    members.append(Member(name: name, publicKey: nil, isDown: false, isAsked: false))
  }

  /// For orders that are sent to the named validator. Nil if there is none of that name, or no round trip is known.
  func forecast(at gateway: String) -> FinalityForecast? {
    guard let own = members.firstIndex(where: { $0.name == gateway }) else { return nil }
    // The order of a future committee's leaders is not drawn yet, so they take turns as they are listed.
    var input = ForecastInput(
      names: members.map(\.name), own: own, leaders: Array(members.indices), seconds: [roundTrips])
    input.down = Set(members.indices.filter { members[$0].isDown })
    input.local.vote = [Self.durableWrite]
    let lane = ForecastInput.LaneTraffic(ordersPerSecond: Self.ordersPerSecond / Double(count), carriesPrices: true)
    input.traffic = Array(repeating: lane, count: count)
    return FinalityForecast(input, kinds: [.now])
  }
}
