import Glibc

/// How much a randomised test does. `make test-full` runs every suite at full volume.
public enum TestVolume {
  public static let isFull: Bool = getenv("NOVATION_TEST_FULL") != nil || getenv("NOVATION_CAMPAIGN") != nil

  public static func choose<Value>(quick: Value, full: Value) -> Value { isFull ? full : quick }

  /// The first `count` cases, or at full volume all of them.
  public static func first<Case>(_ count: Int, of cases: some Sequence<Case>) -> [Case] {
    Array(cases.prefix(isFull ? .max : count))
  }

  /// Runs the first `count` seeds, and further ones until the results are enough. At full volume it runs all. So a change that
  /// shifts what a seed does costs time, and fails no test.
  public static func runs<Seed, Result>(
    _ count: Int, of seeds: some Sequence<Seed>, until isEnough: ([Result]) -> Bool, _ run: (Seed) -> Result
  ) -> [Result] {
    var results: [Result] = []
    for seed in seeds where isFull || results.count < count || !isEnough(results) { results.append(run(seed)) }
    return results
  }
}
