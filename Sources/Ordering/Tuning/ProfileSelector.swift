// The guards between a model's choice and the profile in force (TUNE-5 of docs/spec/protocol/tuning.md).

public import Primitives

/// Why profile zero is in force whatever the tree says.
public enum GuardState: Hashable, Sendable {
  /// The features have not all been measured yet.
  case warmingUp
  /// A feature left its training range.
  case outOfRange(Feature, until: Instant)
  /// f+2 views in a row were nullified.
  case nullifiedViews(until: Instant)

  /// When the tree may choose again; nil if that does not depend on time.
  public var until: Instant? {
    switch self {
    case .warmingUp: nil
    case .outOfRange(_, let until), .nullifiedViews(let until): until
    }
  }
}

/// Follows a model's choices slowly, and abandons them quickly.
public struct ProfileSelector: Sendable {
  /// Equal choices in succession that a switch needs.
  public static let choicesToSwitch: Int = 3
  /// How long a guard keeps profile zero.
  public static let guardTime: Instant = Duration64.minute

  public let model: TuningModel
  /// The number of the profile in force.
  public private(set) var current: Int
  public private(set) var guardState: GuardState?
  /// How often the profile has changed, and how often a guard has taken over.
  public private(set) var switches: UInt64 = 0
  public private(set) var guardTrips: UInt64 = 0
  private var streak: (choice: Int, length: Int) = (0, 0)
  private var learner: Learner

  public init(model: TuningModel) {
    self.model = model
    learner = Learner(profiles: model.profiles.count)
    current = model.isGuarded ? 0 : model.tree.choice(for: Features())
    guardState = model.isGuarded ? .warmingUp : nil
  }

  /// Takes one second's features. Only a `learn` leaf uses that second's `finality` and the `wall` clock (TUNE-7).
  public mutating func choose(by features: Features, finality: Instant? = nil, wall: Timestamp = 0, at now: Instant) {
    guard model.isGuarded else { return }
    if let feature = model.featureOutOfRange(in: features) {
      return trip(.outOfRange(feature, until: now.saturatingAdding(Self.guardTime)))
    }
    if let until = guardState?.until, now < until { return }
    guardState = nil
    let context = model.tree.context(for: features)
    let choice = learner.choice(in: context, after: current, cost: finality, wall: wall, at: now)
    streak = (choice, choice == streak.choice ? min(streak.length + 1, Self.choicesToSwitch) : 1)
    if streak.length == Self.choicesToSwitch || Mutant.has(.profileSwitchedAtOnce) { use(choice) }
  }

  /// `count` views in a row have been nullified. The f faulty leaders and one unlucky correct one cannot trip this guard.
  public mutating func noteNullified(inARow count: Int, f: Int, at now: Instant) {
    guard model.isGuarded, count >= f + 2, !Mutant.has(.nullifiedViewsKeepProfile) else { return }
    // Views are nullified while a network starts, and no choice of the tree is to blame for that.
    if guardState != .warmingUp { trip(.nullifiedViews(until: now.saturatingAdding(Self.guardTime))) }
  }

  private mutating func trip(_ state: GuardState) {
    if guardState?.until == nil { guardTrips &+= 1 }
    guardState = state
    learner.noteGuard(replacing: current)
    streak = (0, 0)
    use(0)
  }

  private mutating func use(_ profile: Int) {
    if profile != current { switches &+= 1 }
    current = profile
  }
}
