// TUNE-1: fits a tree that minimises the total loss of the profiles that it chooses. All arithmetic is in integers, and ties go to
// the earlier feature, threshold and profile.

public import Tuning

/// What one validator measured in one second of a regime, and what each profile would have cost there.
public struct Example: Sendable {
  public var regime: Int
  public var features: Features
  /// By profile, relative to profile zero.
  public var losses: [Int64]

  public init(regime: Int, features: Features, losses: [Int64]) {
    self.regime = regime
    self.features = features
    self.losses = losses
  }
}

public struct TreeFitter: Sendable {
  public var features: [Feature]
  public var depth: Int = 3
  /// Each leaf needs examples of so many regimes, since the examples of one regime share the noise of its runs.
  public var regimesPerLeaf: Int
  /// What a split must save. Splits are pruned from the leaves up, so one that only prepares a good split survives.
  public var splitCost: Int64

  public init(features: [Feature], regimesPerLeaf: Int, splitCost: Int64) {
    self.features = features
    self.regimesPerLeaf = regimesPerLeaf
    self.splitCost = splitCost
  }

  private struct Fit {
    let tree: DecisionTree
    /// With the cost of its splits.
    let loss: Int64
  }

  private struct Split {
    let feature: Feature
    let threshold: Int64
    /// With a leaf on either side.
    let loss: Int64
  }

  /// Tries the best threshold of every feature at each node, and keeps the best subtree: (2 × features)^depth sorts at most.
  public func fit(_ examples: [Example]) -> DecisionTree { fit(examples, depth: depth).tree }

  private func fit(_ examples: [Example], depth: Int) -> Fit {
    var best: Fit = Self.leaf(for: Self.totals(of: examples))
    guard depth > 0 else { return best }
    for split in features.compactMap({ bestSplit(of: examples, by: $0) }) {
      guard depth > 1 || split.loss + splitCost < best.loss else { continue }
      let low: Fit = fit(examples.filter { $0.features[split.feature] <= split.threshold }, depth: depth - 1)
      let high: Fit = fit(examples.filter { $0.features[split.feature] > split.threshold }, depth: depth - 1)
      let loss: Int64 = low.loss + high.loss + splitCost
      guard loss < best.loss else { continue }
      best = Fit(tree: .split(split.feature, atMost: split.threshold, low.tree, high.tree), loss: loss)
    }
    return best
  }

  private func bestSplit(of examples: [Example], by feature: Feature) -> Split? {
    let values: [Int64] = examples.map { $0.features[feature] }
    let order: [Int] = examples.indices.sorted { values[$0] < values[$1] }
    guard let first = lengthOfEnoughRegimes(order.lazy.map { examples[$0].regime }),
      let last = lengthOfEnoughRegimes(order.reversed().lazy.map { examples[$0].regime })
    else { return nil }
    var high: [Int64] = Self.totals(of: examples)
    var low: [Int64] = high.map { _ in 0 }
    var best: Split?
    for place in 0..<order.count - last {
      for (profile, loss) in examples[order[place]].losses.enumerated() {
        low[profile] += loss
        high[profile] -= loss
      }
      let (value, next): (Int64, Int64) = (values[order[place]], values[order[place + 1]])
      guard place + 1 >= first, value < next else { continue }
      let loss: Int64 = (low.min() ?? 0) + (high.min() ?? 0)
      if loss < best?.loss ?? .max { best = Split(feature: feature, threshold: value + (next - value) / 2, loss: loss) }
    }
    return best
  }

  /// The length of the shortest prefix that has `regimesPerLeaf` different regimes.
  private func lengthOfEnoughRegimes(_ regimes: some Sequence<Int>) -> Int? {
    var seen: Set<Int> = []
    for (place, regime) in regimes.enumerated() {
      seen.insert(regime)
      if seen.count >= regimesPerLeaf { return place + 1 }
    }
    return nil
  }

  private static func totals(of examples: [Example]) -> [Int64] {
    examples.reduce(into: Array(repeating: 0, count: examples.first?.losses.count ?? 1)) { totals, example in
      for profile in totals.indices { totals[profile] += example.losses[profile] }
    }
  }

  private static func leaf(for totals: [Int64]) -> Fit {
    let profile: Int = totals.indices.min { totals[$0] < totals[$1] } ?? 0
    return Fit(tree: .leaf(profile), loss: totals[profile])
  }
}
