// The `fallback` object in the output of `novation-lab simulate`, for one run or the sum of many.

import CommandKit
import Platform
import Primitives
import Simulator

struct FallbackRecord: Codable, Sendable {
  private var elections: UInt64
  private var finalised: UInt64
  private var attackSeconds: Double
  private var attackElections: UInt64
  private var attackBlocks: UInt64
  /// Both are means under attack, and nil if no block became final there.
  private var electionsPerBlock: Double?
  private var blockIntervalSeconds: Double?

  init(_ report: FallbackReport = FallbackReport()) {
    (elections, finalised) = (report.elections, report.finalised)
    attackSeconds = Double(report.attackTime / Duration64.millisecond) / 1_000
    (attackElections, attackBlocks) = (report.attackElections, report.attackBlocks)
    takeMeans()
  }

  func adding(_ other: FallbackRecord) -> FallbackRecord {
    var sum: FallbackRecord = self
    sum.elections = elections.saturatingAdding(other.elections)
    sum.finalised = finalised.saturatingAdding(other.finalised)
    sum.attackSeconds = Self.rounded(attackSeconds + other.attackSeconds)
    sum.attackElections = attackElections.saturatingAdding(other.attackElections)
    sum.attackBlocks = attackBlocks.saturatingAdding(other.attackBlocks)
    sum.takeMeans()
    return sum
  }

  /// For people. Empty for runs without elections and without the scheduler.
  var rows: [(name: String, value: String)] {
    guard elections > 0 || attackSeconds > 0 else { return [] }
    let all: [(String, String)] = [("elections", Self.text(elections)), ("elected blocks final", Self.text(finalised))]
    guard attackSeconds > 0 else { return all }
    return all + [
      ("under attack: seconds", "\(attackSeconds)"), ("under attack: final blocks", Self.text(attackBlocks)),
      ("under attack: elections per final block", electionsPerBlock.map { "\($0)" } ?? "-"),
      ("under attack: mean block interval", blockIntervalSeconds.map { "\($0) s" } ?? "-"),
    ]
  }

  private mutating func takeMeans() {
    guard attackBlocks > 0 else { return }
    electionsPerBlock = Self.rounded(Double(attackElections) / Double(attackBlocks))
    blockIntervalSeconds = Self.rounded(attackSeconds / Double(attackBlocks))
  }

  private static func rounded(_ value: Double) -> Double { (value * 1_000).rounded() / 1_000 }

  private static func text(_ count: UInt64) -> String { HumanText.count(Int64(clamping: count)) }
}
