// The results of one portfolio in one underlying, in constant memory.

import OptionChains
import Platform
import Primitives

/// One portfolio, opened at one snapshot.
struct Trial {
  /// Why the data cannot show that a day's loss was covered.
  enum Doubt: String, CaseIterable {
    case short = "the data cuts the window short of a day"
    case gap = "the window spans a gap of over 27 hours"
    case frozen = "prices are frozen for over 3 hours, or for the whole window"
    case unquoted = "an expiry's quotes were missing, so its forward followed the index"
    case settlement = "an expiry may have settled at the index of the snapshot before or after it"
  }

  let window: ClosedRange<Timestamp>
  let margin: Amount
  /// The largest so far.
  var loss: Amount = 0
  var doubt: Doubt?

  var isBreach: Bool { loss > margin }
  var ratio: Double { Double(loss) / Double(max(1, margin)) }
}

struct TrialTally {
  private static let unquotedReason: String =
    "the files have a fitting expiry, but no usable quotes of it in the snapshot where a trial would open"

  let portfolio: String
  let underlying: String
  /// Why the portfolio stays out of the totals, if it does.
  var exclusion: String?
  /// Windows in which the chain lacked an expiry.
  var unopened: Int = 0
  /// Of those, the windows whose first snapshot only lacked quotes of an expiry that other snapshots have.
  var unquoted: Int = 0
  /// Trials with an expiry far beyond its term.
  var stretched: Int = 0
  private(set) var opened: Int = 0
  private(set) var breaches: Int = 0
  private(set) var doubts: [Trial.Doubt: (trials: Int, breaches: Int)] = [:]
  private(set) var margins: Int128 = 0
  private(set) var worst: Trial?

  /// Trials in doubt that showed no breach.
  var inconclusive: Int { doubts.values.reduce(0) { $0 + $1.trials - $1.breaches } }
  /// The inconclusive trials on frozen prices, which do not even give an upper bound.
  var frozen: Int { doubts[.frozen].map { $0.trials - $0.breaches } ?? 0 }
  var hasFullTrial: Bool { opened > doubts.values.reduce(0) { $0 + $1.trials } }

  mutating func add(_ trial: Trial) {
    opened += 1
    margins += Int128(trial.margin)
    if trial.isBreach { breaches += 1 }
    if trial.ratio > worst?.ratio ?? -1 { worst = trial }
    guard let doubt = trial.doubt else { return }
    doubts[doubt, default: (0, 0)].trials += 1
    if trial.isBreach { doubts[doubt]?.breaches += 1 }
  }

  /// Why no trial counts.
  var untestedReason: String {
    if opened > 0 { return frozen == opened ? "its prices are frozen" : "all its trials are inconclusive" }
    if unquoted > 0 { return Self.unquotedReason }
    return unopened > 0 ? "the chains lack the expiries that it needs" : "it needs two snapshots"
  }

  var notes: [String] {
    var notes = exclusion.map { ["left out of the totals, because \($0)"] } ?? []
    let windows = opened + unopened
    if unopened > unquoted {
      notes.append("left out of \(unopened - unquoted) of \(windows) windows for lack of a fitting expiry")
    }
    if unquoted > 0 { notes.append("left out of \(unquoted) of \(windows) windows, because \(Self.unquotedReason)") }
    if stretched > 0 { notes.append("an expiry is over twice as far as its term in \(counted(stretched, "trial"))") }
    return notes.map { "\(underlying) \(portfolio): \($0)" }
  }
}
