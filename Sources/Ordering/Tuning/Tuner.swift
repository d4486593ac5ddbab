// Chooses a validator's profile from what it measures: rules TUNE-1 to TUNE-3, TUNE-5 and TUNE-7 of docs/spec/protocol/tuning.md.
//
// The module is pure and uses only integers, so a node and the simulator make the same choices from the same measurements. It
// knows nothing of consensus: the replica reports events to it, and applies `profile`.

public import Primitives

public struct Tuner: Sendable {
  /// The time between two measurements.
  public static let interval: Instant = Duration64.second
  /// v, in percent, from which a leader may stop gathering observations. That costs blocks, and so disk space.
  public static let volatileFrom: Int64 = 150
  /// Measurements that the moving averages need before the tree sees them.
  private static let warmUp: Int = 2

  public var meter: FeatureMeter = FeatureMeter()
  /// Nil unless the model learns.
  public var finality: FinalityMeter?
  /// The latest measurement; nil during the first second.
  public private(set) var features: Features?
  /// Nil without a model. Features are measured all the same.
  public private(set) var selector: ProfileSelector?
  /// The profile in force, with the operator's minimum block interval as its least pause.
  public private(set) var profile: Profile = .heuristic
  private let minimumPause: Instant
  private var measuredAt: Instant?
  private var measurements: Int = 0
  /// Until when a leader does not pause, because a round of observations is arriving.
  private var roundEnd: Instant = .min

  /// No choice of the model and no guard goes below `minimumPause` (PACE-7).
  public init(model: TuningModel?, minimumPause: Instant = 0) {
    self.minimumPause = minimumPause
    selector = model.map(ProfileSelector.init)
    if model?.tree.learningLeaves.isEmpty == false { finality = FinalityMeter() }
    adoptSelection()
  }

  public var profileNumber: Int { selector?.current ?? 0 }
  public var guardState: GuardState? { selector?.guardState }
  public var switches: UInt64 { selector?.switches ?? 0 }

  /// Whether it is time for `measure`.
  public func isDue(at now: Instant) -> Bool { measuredAt.map { now >= $0.saturatingAdding(Self.interval) } ?? true }

  /// Ends a second, lets the model choose, and returns whether the profile changed. The first call only starts the clock.
  public mutating func measure(_ conditions: Conditions, wall: Timestamp = 0, at now: Instant) -> Bool {
    defer { measuredAt = now }
    guard let elapsed = measuredAt.flatMap(now.subtracting) else {
      // The batches that a start replays from the journal are not load.
      meter = FeatureMeter()
      return false
    }
    let measured: Features = meter.measure(conditions, after: elapsed)
    (features, measurements) = (measured, min(measurements + 1, Self.warmUp))
    let cost = finality?.measure(at: now)
    if measurements == Self.warmUp, conditions.roundTrip != nil {
      selector?.choose(by: measured, finality: cost, wall: wall, at: now)
    }
    return adoptSelection()
  }

  /// The validator entered a view after `nullifiedInARow` nullified ones. Returns whether the profile changed.
  public mutating func enterView(nullifiedInARow: Int, f: Int, at now: Instant) -> Bool {
    meter.noteView(wasNullified: nullifiedInARow > 0)
    guard nullifiedInARow > 0 else { return false }
    selector?.noteNullified(inARow: nullifiedInARow, f: f, at: now)
    return adoptSelection()
  }

  @discardableResult private mutating func adoptSelection() -> Bool {
    let chosen = selector.map { $0.model.profiles[$0.current] } ?? .heuristic
    let selected = chosen.pausing(atLeast: minimumPause)
    guard selected != profile else { return false }
    profile = selected
    return true
  }

  // MARK: Price observations

  public var isVolatile: Bool { (features?[.volatility] ?? 0) >= Self.volatileFrom }

  /// Whether an observation seals its batch. A held batch would miss its round's block, and cost a second one.
  public var sealsObservations: Bool { profile.expeditesPrices || profile.holdsBatches }

  /// Whether a leader proposes observations without waiting for the rest of their round (PACE-1).
  public var skipsGathering: Bool {
    profile.expeditesPrices && (isVolatile || Mutant.has(.calmMarketSkipsGathering))
  }

  /// This validator published an observation, and the others' are expected until `end`.
  public mutating func noteObservation(roundEnds end: Instant) { roundEnd = end }

  /// Until how long after entering its view a leader lets transactions gather.
  public func pause(at now: Instant) -> Instant { profile.expeditesPrices && now < roundEnd ? 0 : profile.pause }
}
