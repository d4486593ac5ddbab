// The market moves of a stress test.

public import Clearing
import Primitives

public struct StressMove: Equatable, Sendable {
  public static let countMax: Int = 256
  /// In UTF-8 bytes.
  public static let nameMax: Int = 80

  public let name: String
  /// An underlying without an entry stays as it is.
  public let changes: [WhatIf.Move]

  /// Nil if an underlying moves twice, or beyond the limits of `WhatIf`.
  public init?(name: String, changes: [WhatIf.Move]) {
    guard Set(changes.map(\.underlying)).count == changes.count else { return nil }
    for change in changes {
      guard WhatIf.spotRange.contains(change.spot), change.volatility.magnitude <= WhatIf.volatilityMax.magnitude,
        (0...WhatIf.timeMax).contains(change.time)
      else { return nil }
    }
    (self.name, self.changes) = (name, changes)
  }

  /// Small moves and decay find what lies between the margin scenarios, and large moves what lies beyond them.
  public static func builtIn(for underlyings: [UnderlyingTerms]) -> [StressMove] {
    var moves: [StressMove] = []
    func add(spot: Int64, points: Int64 = 0, days: Int64 = 0, only: Int? = nil) {
      var parts: [String] = []
      if spot != 0 { parts.append("\(only.map { underlyings[$0].symbol } ?? "spot") \(spot > 0 ? "+" : "")\(spot)%") }
      if points != 0 { parts.append("vol \(points > 0 ? "+" : "")\(points)") }
      if days != 0 { parts.append("\(days) day") }
      let changes = underlyings.indices.filter { only == nil || $0 == only }.map {
        WhatIf.Move(
          underlying: UnderlyingID($0), spot: spot * 10_000, volatility: points * 10_000, time: days * Duration64.day)
      }
      let name = parts.isEmpty ? "unchanged" : parts.joined(separator: ", ")
      if let move = StressMove(name: name, changes: changes) { moves.append(move) }
    }
    for spot: Int64 in [0, -1, 1, -2, 2, -5, 5, -10, 10, -18, 18] {
      add(spot: spot)
      add(spot: spot, days: 1)
    }
    for points: Int64 in [-20, 30] { add(spot: 0, points: points) }
    for spot: Int64 in [-33, 33, -50, 50] { add(spot: spot, points: 50) }
    for underlying in underlyings.indices where underlyings.count > 1 {
      for spot: Int64 in [-33, 33] { add(spot: spot, points: 50, only: underlying) }
    }
    return moves
  }
}
