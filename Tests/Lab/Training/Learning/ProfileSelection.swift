// TUNE-3: chooses a few profiles that serve many regimes.

public enum ProfileSelection {
  /// Starts with candidate zero, and keeps adding the one that most lowers the sum of each regime's least loss. Among equals it
  /// takes the one with the least total loss. `losses` is by regime and candidate.
  public static func select(_ count: Int, losses: [[Int64]]) -> [Int] {
    var selected: [Int] = [0]
    var least: [Int64] = losses.map { $0[0] }
    func score(_ candidate: Int) -> (Int64, Int64) {
      zip(least, losses).reduce((0, 0)) { ($0.0 + min($1.0, $1.1[candidate]), $0.1 + $1.1[candidate]) }
    }
    while selected.count < count,
      let next = losses.first?.indices.filter({ !selected.contains($0) }).min(by: { score($0) < score($1) })
    {
      selected.append(next)
      least = zip(least, losses).map { min($0, $1[next]) }
    }
    return selected
  }
}
