// The learned part of a model (TUNE-1 of docs/spec/protocol/tuning.md).

/// Maps features to the number of a profile.
public indirect enum DecisionTree: Hashable, Sendable {
  case leaf(Int)
  /// TUNE-7: a leaf in which the validator learns which of these profiles is best. It starts with the first.
  case learn([Int])
  /// The first branch applies if the feature is at most the threshold, otherwise the second.
  case split(Feature, atMost: Int64, DecisionTree, DecisionTree)

  /// A leaf's number, which is unique within its tree, and its profiles.
  typealias Context = (number: Int, profiles: [Int])

  /// The choice before anything is learned. Costs one comparison for each level.
  public func choice(for features: Features) -> Int { context(for: features).profiles.first ?? 0 }

  func context(for features: Features, number: Int = 1) -> Context {
    guard case .split(let feature, let threshold, let low, let high) = self else { return (number, leaves) }
    let isLow = features[feature] <= threshold
    return (isLow ? low : high).context(for: features, number: 2 &* number &+ (isLow ? 0 : 1))
  }

  /// The profiles of each `learn` leaf.
  var learningLeaves: [[Int]] {
    switch self {
    case .leaf: []
    case .learn(let profiles): [profiles]
    case .split(_, _, let low, let high): low.learningLeaves + high.learningLeaves
    }
  }

  /// The splits on the longest path; zero for a leaf.
  public var depth: Int {
    switch self {
    case .leaf, .learn: 0
    case .split(_, _, let low, let high): 1 + max(low.depth, high.depth)
    }
  }

  /// The profiles of each leaf, from left to right.
  public var leaves: [Int] {
    switch self {
    case .leaf(let profile): [profile]
    case .learn(let profiles): profiles
    case .split(_, _, let low, let high): low.leaves + high.leaves
    }
  }
}
