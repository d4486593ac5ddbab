// Decides which leaders a validator does not wait for: rules TUNE-9 to TUNE-13 of docs/spec/protocol/tuning.md.
//
// When a quorum is close together and one validator is far away, everybody waits for that one whenever it leads. The others can
// agree to end its views at once, as they do for a silent leader. That only fires a timer early, so it cannot affect safety.
//
// The module is pure and uses only integers, so a node and the simulator make the same choices from the same measurements. It
// knows nothing of consensus: the replica reports to it, and sends and applies what it decides.

public import Primitives

public struct Tuner: Sendable {
  /// The time between two measurements.
  public static let interval: Instant = Duration64.second
  /// v, in percent, from which no trial runs.
  private static let volatileFrom: Int64 = 150
  /// After this many views without a block every leader gets its time, so the argument for liveness needs no change.
  private static let emptyViewsMax: Int = 2

  /// False for the heuristic, which measures and listens, but names nobody.
  public let isLearning: Bool
  /// The leaders that this validator asks the others to pass over, ascending.
  public private(set) var named: [ValidatorIndex] = []
  public private(set) var guards: TuningGuards = TuningGuards()
  /// v, in percent; nil before the first measurement.
  public private(set) var volatility: Int64?
  /// How often this validator has begun or ceased to name leaders.
  public private(set) var switches: UInt64 = 0
  /// Nullified views whose leader a quorum had named.
  public private(set) var viewsPassedOver: UInt64 = 0
  /// Nil unless there is something to learn, so that a network without a slow leader times nothing.
  public var finality: FinalityMeter?

  private var own: ValidatorIndex = 0
  private var quorum: Int = 1
  private var faults: Int = 0
  private var slow: SlowLeaders = SlowLeaders()
  private var agreement: LeaderAgreement = LeaderAgreement()
  private var learner: Learner = Learner()
  private var volatilityMeter: VolatilityMeter = VolatilityMeter()
  private var nextMeasurement: Instant = .min
  private var isPassingOverView: Bool = false

  public init(isLearning: Bool) { self.isLearning = isLearning }

  /// Names are places in a committee, so each committee begins without any.
  public mutating func begin(as own: ValidatorIndex, quorum: Int, faults: Int) {
    (self.own, self.quorum, self.faults) = (own, quorum, faults)
    (slow, agreement, learner) = (SlowLeaders(), LeaderAgreement(), Learner())
    (named, finality, isPassingOverView) = ([], nil, false)
  }

  // MARK: Naming

  /// The peers that this validator finds slow, whether or not it names them.
  public var slowLeaders: [ValidatorIndex] { slow.leaders }
  /// The median time until Q validators have answered an echo; nil while fewer are measured.
  public var quorumRoundTrip: Instant? { slow.quorumRoundTrip }

  /// Whether it is time for `measure`.
  public func isDue(at now: Instant) -> Bool { now >= nextMeasurement }

  /// Ends a second. Returns the names to send to every peer, or nil if there are none and none are to be withdrawn.
  ///
  /// - Parameter roundTrips: for each member, zero for this validator and nil for a peer that is not measured.
  public mutating func measure(roundTrips: [Instant?], indices: [IndexReading], wall: Timestamp, at now: Instant)
    -> [ValidatorIndex]?
  {
    nextMeasurement = now.saturatingAdding(Self.interval)
    volatility = volatilityMeter.measure(indices)
    let slowBefore = slow.leaders
    slow.judge(roundTrips, quorum: quorum, faults: faults)
    if slow.leaders != slowBefore {
      if slow.leaders.isEmpty { guards.lift() }
      learner = Learner()
      finality = isLearning && !slow.leaders.isEmpty ? FinalityMeter() : nil
    }
    let wasNaming = !named.isEmpty
    named = finality != nil && choose(wall: wall, at: now) == .nameSlowLeaders ? slow.leaders : []
    agreement.note(named, from: own, at: now)
    if wasNaming == named.isEmpty { switches &+= 1 }
    return wasNaming || !named.isEmpty ? named : nil
  }

  private mutating func choose(wall: Timestamp, at now: Instant) -> Learner.Choice {
    let cost = finality?.measure(at: now)
    guard guards.state(at: now) == nil else { return .waitForAll }
    // Names that no quorum shares change nothing, so such a second says nothing about them.
    let tookEffect = named.isEmpty || isPassingOverAnybody(at: now)
    return learner.choose(
      after: named.isEmpty ? .waitForAll : .nameSlowLeaders, cost: tookEffect ? cost : nil,
      mayTry: (volatility ?? 0) < Self.volatileFrom, wall: wall, at: now)
  }

  // MARK: Agreeing

  /// A member of the committee has sent its names. No correct validator has more than f.
  public mutating func hear(_ leaders: [ValidatorIndex], from peer: ValidatorIndex, at now: Instant) {
    agreement.note(leaders.count <= faults ? leaders : [], from: peer, at: now)
  }

  /// The number of validators that name `leader`, this one included.
  public func support(against leader: ValidatorIndex, at now: Instant) -> Int {
    agreement.support(against: leader, at: now)
  }

  /// Whether a quorum names `leader`, which may be this validator.
  public func isPassedOver(_ leader: ValidatorIndex, at now: Instant) -> Bool {
    support(against: leader, at: now) >= (Mutant.has(.minorityPassesOverLeader) ? 1 : quorum)
  }

  private func isPassingOverAnybody(at now: Instant) -> Bool { named.contains { isPassedOver($0, at: now) } }

  // MARK: Passing over

  /// The view of `leader` has ended. `nullifiedInARow` counts it and those before it, and is zero if it had a block.
  public mutating func leaveView(of leader: ValidatorIndex, nullifiedInARow: Int, at now: Instant) {
    if isPassingOverView { guards.notePassedOverView(hadBlock: nullifiedInARow == 0, at: now) }
    isPassingOverView = false
    guard nullifiedInARow > 0 else { return }
    if isPassedOver(leader, at: now) { viewsPassedOver &+= 1 }
    if isPassingOverAnybody(at: now) { guards.noteNullified(inARow: nullifiedInARow, faults: faults, at: now) }
  }

  /// Returns whether the proposal timer of the view that begins is to fire at once.
  public mutating func enterView(of leader: ValidatorIndex, nullifiedInARow: Int, at now: Instant) -> Bool {
    let isNamed = named.contains(leader) || Mutant.has(.minorityPassesOverLeader)
    let mayEndView = nullifiedInARow < Self.emptyViewsMax
    isPassingOverView = isNamed && mayEndView && guards.state(at: now) == nil && isPassedOver(leader, at: now)
    return isPassingOverView
  }
}
