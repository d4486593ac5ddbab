// The learned part of a model (TUNE-1 of docs/spec/protocol/tuning.md).

/// Maps features to the number of a profile.
public indirect enum DecisionTree: Hashable, Sendable {
  case leaf(Int)
  /// The first branch applies if the feature is at most the threshold, otherwise the second.
  case split(Feature, atMost: Int64, DecisionTree, DecisionTree)

  /// Costs one comparison for each level.
  public func choice(for features: Features) -> Int {
    switch self {
    case .leaf(let profile): profile
    case .split(let feature, let threshold, let low, let high):
      (features[feature] <= threshold ? low : high).choice(for: features)
    }
  }

  /// The splits on the longest path; zero for a leaf.
  public var depth: Int {
    switch self {
    case .leaf: 0
    case .split(_, _, let low, let high): 1 + max(low.depth, high.depth)
    }
  }

  /// The profile of each leaf, from left to right.
  public var leaves: [Int] {
    switch self {
    case .leaf(let profile): [profile]
    case .split(_, _, let low, let high): low.leaves + high.leaves
    }
  }
}
