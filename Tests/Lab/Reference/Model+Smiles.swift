// Jumps of a smile, which wait for a second round: SURF-4.
//
// The model repairs no smile. So a market that checks its surfaces can be compared only on smiles without arbitrage.

package import Clearing
import Primitives

/// What an expiry's options are marked on.
struct CheckedSmile {
  var volatilities: [Int64]
  /// What the last round reported instead.
  var pending: [Int64]?
}

extension Model {
  /// SURF-4, before the round replaces the last one.
  mutating func checkSmile(of series: Series, _ feed: Feed) {
    guard inForce.risk.surfaceMove > 0, series.expiry > feed.marketTime else { return }
    let reported = feed.volatilities
    let old = state.smiles.updateValue(CheckedSmile(volatilities: reported), forKey: series)
    guard let old, let lastRound = state.feeds[series] else { return }

    let confirmed = reported.indices.map { pillar in
      [old.volatilities[pillar], (old.pending ?? old.volatilities)[pillar], reported[pillar]].sorted()[1]
    }
    // At these volatilities, options would have kept the value that they had in the last round.
    let undecayed = old.volatilities.map { volatility in
      let variance = Int128(volatility) * Int128(volatility) * Int128(series.expiry - lastRound.marketTime)
      return Exact.integerRoot(variance / Int128(series.expiry - feed.marketTime))
    }
    guard isJump(from: confirmed, to: reported), isJump(from: undecayed, to: reported) else { return }
    state.smiles[series] = CheckedSmile(volatilities: confirmed, pending: reported)
  }

  /// The outer pillars may move two and three times as far.
  private func isJump(from old: [Int64], to new: [Int64]) -> Bool {
    let leeway: [Int64] = [3, 2, 1, 1, 1, 1, 1, 2, 3]
    return leeway.indices.contains { abs(new[$0] - old[$0]) / leeway[$0] > inForce.risk.surfaceMove }
  }

  package func hasPendingSmile(_ id: InstrumentID) -> Bool {
    (id.kind == .call || id.kind == .put) && state.smiles[id.series]?.pending != nil
  }
}
