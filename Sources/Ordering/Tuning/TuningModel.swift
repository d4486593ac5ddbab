// Everything that training hands to a validator: profiles, the tree that chooses among them, and where the tree is valid.

/// A checked model: every leaf names a profile, and profile zero is the heuristic.
public struct TuningModel: Hashable, Sendable {
  public static let profilesMax: Int = 32
  public static let depthMax: Int = 8
  public static let nameBytesMax: Int = 64

  /// Letters, digits, `.`, `_` and `-`.
  public let name: String
  public let profiles: [Profile]
  public let tree: DecisionTree
  /// A second tree over the same profiles, trained without v. Only evaluation uses it (TUNE-6).
  public let treeWithoutVolatility: DecisionTree?
  /// At most one for each feature. A feature without a range may have any value.
  public let ranges: [FeatureRange]
  /// False for a fixed setting: its one profile is in force from the start, and the guards of TUNE-5 never replace it.
  public let isGuarded: Bool

  public init(
    name: String, profiles: [Profile], tree: DecisionTree, treeWithoutVolatility: DecisionTree? = nil,
    ranges: [FeatureRange] = [], isGuarded: Bool = true
  ) throws(ModelError) {
    guard (1...Self.nameBytesMax).contains(name.utf8.count), name.utf8.allSatisfy(Self.isNameByte) else {
      throw ModelError("the name must be 1 to \(Self.nameBytesMax) letters, digits, '.', '_' or '-'")
    }
    guard profiles.first == .heuristic else { throw ModelError("profile 0 must be the heuristic") }
    guard profiles.count <= Self.profilesMax else { throw ModelError("more than \(Self.profilesMax) profiles") }
    for checked in [tree, treeWithoutVolatility ?? tree] {
      guard checked.depth <= Self.depthMax else { throw ModelError("the tree is deeper than \(Self.depthMax)") }
      if let missing = checked.leaves.first(where: { !profiles.indices.contains($0) }) {
        throw ModelError("a leaf names profile \(missing), which is not defined")
      }
      guard checked.learningLeaves.allSatisfy({ (2...4).contains($0.count) && Set($0).count == $0.count }) else {
        throw ModelError("'learn' takes two to four different profiles")
      }
    }
    for feature in Feature.allCases where ranges.count(where: { $0.feature == feature }) > 1 {
      throw ModelError("\(feature.rawValue) has more than one range")
    }
    guard isGuarded || (tree.depth == 0 && ranges.isEmpty) else {
      throw ModelError("a model without guards must have one leaf and no ranges")
    }
    guard isGuarded || tree.learningLeaves.isEmpty else { throw ModelError("a model without guards cannot learn") }
    (self.name, self.profiles, self.tree, self.ranges, self.isGuarded) = (name, profiles, tree, ranges, isGuarded)
    self.treeWithoutVolatility = treeWithoutVolatility
  }

  private init(fixed profile: Profile) {
    profiles = profile == .heuristic ? [.heuristic] : [.heuristic, profile]
    (name, tree, ranges, isGuarded) = ("fixed", .leaf(profiles.count - 1), [], false)
    treeWithoutVolatility = nil
  }

  /// The model that always uses `profile`: the baseline of an evaluation.
  public static func fixed(_ profile: Profile) -> TuningModel { TuningModel(fixed: profile) }

  /// The first feature that is outside its training range.
  public func featureOutOfRange(in features: Features) -> Feature? {
    ranges.first { !$0.values.contains(features[$0.feature]) }?.feature
  }

  private static func isNameByte(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "a"..."z", "A"..."Z", "0"..."9", ".", "_", "-": true
    default: false
    }
  }
}

/// Why a model was rejected. The description never repeats text from the input.
public struct ModelError: Error, Hashable, Sendable, CustomStringConvertible {
  public let reason: String
  /// Counted from 1; nil if the fault is in no single line.
  public let line: Int?

  init(_ reason: String, line: Int? = nil) {
    self.reason = reason
    self.line = line
  }

  public var description: String { line.map { "line \($0): \(reason)" } ?? reason }
}
