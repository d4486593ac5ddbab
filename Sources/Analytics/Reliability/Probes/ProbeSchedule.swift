// Gives every second a result (DSR-1 of docs/spec/operations/reliability.md): decides when a real probe is sent and when the latest one
// stands in for it, and follows each second until its result is definite. It reads no clock and sends nothing itself.

public import Primitives

/// The host calls `tick` at `nextInstant`, and reports its lane's batches, views and final blocks as they happen. All times
/// are of a steady clock that is not negative and runs during a suspend.
public struct ProbeSchedule: Sendable {
  /// The node's state at a scheduled instant.
  public struct Conditions: Sendable {
    public var isValidator: Bool = true
    public var validators: Int = 4
    public var leader: Int = 0
    /// False on a chain whose engine would not skip a probe. The lane's other batches are then timed instead.
    public var sendsProbes: Bool = true
    /// The lane would take an order.
    public var acceptsOrders: Bool = true
    /// A quorum is connected, and the node is not catching up.
    public var isCurrent: Bool = true
    /// DSR-10. Only `tick` reads it.
    public var isMarketClosed: Bool = false

    public init() {}
  }

  /// A second whose result is not definite yet.
  private struct OpenSecond {
    enum State: Equatable {
      /// A real probe is on its way.
      case sent(ticket: UInt64)
      /// This latency stands once a block has shown that nothing was stalled.
      case carried(Int64)
      /// No probe was sent, and an order would have waited from this time until the stall ended.
      case stalled(since: Instant)
    }

    let slot: ProbeInstants.Slot
    let isBusy: Bool
    let isMarketClosed: Bool
    var state: State

    func result(_ outcome: ProbeOutcome, latency: Int64 = 0) -> ProbeResult {
      ProbeResult(outcome, offset: slot.offset, latency: latency, isBusy: isBusy, isMarketClosed: isMarketClosed)
    }
  }

  /// Probes that the lane may hold at once. Each takes a batch, and a stalled lane needs its batches for clients.
  public static let inFlightMax: Int = 4
  /// A probe that is not final after this long is unfinished.
  public static let patience: Int64 = Duration64.minute
  /// The network is busy while this span holds two blocks with clients' transactions.
  private static let busySpan: Int64 = 2 * Duration64.second

  public var recorder: ProbeRecorder
  private var instants: ProbeInstants
  private var detector: StallDetector
  private var next: ProbeInstants.Slot
  private var open: [OpenSecond] = []
  /// Probes in the lane, including those already judged unfinished.
  private var inFlight: [(ticket: UInt64, instant: Instant)] = []
  /// The latest measured latency.
  private var standing: Int64?
  /// Whether that latency may stand for later seconds. Any sign of a stall ends this until the next quick probe.
  private var mayCarry: Bool = false
  /// An idle validator's probe that has had the lane to itself so far, and how many batches were sealed since it was sent.
  private var lone: (ticket: UInt64, batches: Int)?
  /// False until a new validator has seen its first block, since its peers may not have been started yet.
  private var isCounting: Bool
  private var clientBlocks: (earlier: Instant, latest: Instant) = (.min, .min)

  public init(recorder: ProbeRecorder, heartbeat: Int64, seed: UInt64, at now: Instant) {
    self.recorder = recorder
    instants = ProbeInstants(seed: seed)
    detector = StallDetector(heartbeat: heartbeat, at: now)
    next = instants.slot(of: now / Duration64.second, isIdle: false)
    // The second of a restart is downtime only if its instant has passed.
    if next.instant < now || recorder.result(at: next.second)?.outcome != .down {
      next = instants.slot(of: next.second + 1, isIdle: false)
    }
    isCounting = recorder.isCounting
    standing = recorder.usualLatency
  }

  public var nextInstant: Instant { next.instant }

  /// Whether clients' transactions are being finalised, so that every second has a real probe.
  public func isBusy(at now: Instant) -> Bool { clientBlocks.earlier > now - Self.busySpan }

  // MARK: Scheduled instants

  /// Handles the instants that have passed. `send` offers the lane a probe and returns its ticket.
  public mutating func tick(at now: Instant, _ conditions: Conditions, send: () -> UInt64) {
    guard now >= next.instant else { return }
    if !conditions.isValidator { leave() }
    guard isCounting else { return plan(now / Duration64.second + 1, at: now) }
    noticeStall(at: now)
    giveUp(before: now - Self.patience)
    let oldest: Int64 = now / Duration64.second - Int64(ProbeLog.capacity)
    if next.second < oldest { plan(oldest, at: now) }
    while now >= next.instant {
      let slot: ProbeInstants.Slot = next
      if now - slot.instant > Duration64.second {
        recorder.settle(ProbeResult(.missed, offset: slot.offset), at: slot.second)
      } else if !conditions.acceptsOrders {
        recorder.settle(ProbeResult(.refused, offset: slot.offset, isBusy: isBusy(at: now)), at: slot.second)
        mayCarry = false
      } else if let state: OpenSecond.State = begin(slot, at: now, conditions, send: send) {
        open.append(
          OpenSecond(slot: slot, isBusy: isBusy(at: now), isMarketClosed: conditions.isMarketClosed, state: state))
        noteOpen(open.count - 1)
      }
      plan(slot.second + 1, at: now)
    }
  }

  /// Nil if the second can have no result: nothing is stalled, no probe may be sent, and nothing has been measured yet.
  private mutating func begin(
    _ slot: ProbeInstants.Slot, at now: Instant, _ conditions: Conditions, send: () -> UInt64
  ) -> OpenSecond.State? {
    let waitingSince: Instant = min(slot.instant, inFlight.first?.instant ?? .max)
    let isCalm: Bool =
      conditions.isCurrent && detector.stalledSince(at: now) == nil && now - waitingSince <= detector.limit
    guard conditions.sendsProbes else { return isCalm ? standing.map { .carried($0) } : .stalled(since: slot.instant) }
    let isTurn: Bool = instants.takeTurn(slot, leader: conditions.leader, validators: conditions.validators)
    if isCalm, mayCarry, !isTurn, !isBusy(at: now), let standing { return .carried(standing) }
    guard inFlight.count < Self.inFlightMax else { return .stalled(since: slot.instant) }
    let ticket: UInt64 = send()
    lone = isTurn && isCalm && detector.oldestBatch == nil ? (ticket, 0) : nil
    inFlight.append((ticket, slot.instant))
    return .sent(ticket: ticket)
  }

  private mutating func plan(_ second: Int64, at now: Instant) {
    next = instants.slot(of: second, isIdle: mayCarry && !isBusy(at: now))
  }

  /// The node is not a validator: its seconds have no result from here on.
  private mutating func leave() {
    guard isCounting else { return }
    giveUp(before: .max)
    recorder.note(nil, at: next.second)
    (isCounting, mayCarry, inFlight) = (false, false, [])
  }

  // MARK: What the node observes

  /// The lane did not take the probe of this ticket. Other tickets are ignored.
  public mutating func refused(_ ticket: UInt64) {
    guard let place: Int = inFlight.firstIndex(where: { $0.ticket == ticket }) else { return }
    inFlight.remove(at: place)
    mayCarry = false
    close { $0.state == .sent(ticket: ticket) ? $0.result(.refused) : nil }
  }

  public mutating func sealed(_ sequence: UInt64, at now: Instant) {
    detector.sealed(sequence, at: now)
    lone = lone.flatMap { $0.batches == 0 ? ($0.ticket, 1) : nil }
  }

  public mutating func enteredView(at now: Instant) {
    noticeStall(at: now)
    detector.enteredView(at: now)
  }

  /// A new committee numbers its batches from one.
  public mutating func changedCommittee() { detector.forgetBatches() }

  /// A block is final and executed. It holds the own lane up to `sequence`, and the probes of these tickets.
  public mutating func finalized(
    through sequence: UInt64, probes: [UInt64], hasClientTransactions: Bool, at now: Instant, _ conditions: Conditions
  ) {
    noticeStall(at: now)
    if hasClientTransactions { clientBlocks = (clientBlocks.latest, now) }
    if let latency: Int64 = detector.finalized(through: sequence, at: now), !conditions.sendsProbes {
      // The seconds of a stall get their own latency, so a slow batch must not stand for later ones as well.
      if latency <= detector.limit { standing = latency }
      detector.learn(latency, at: now)
    }
    for ticket in probes { finalizeProbe(ticket, at: now) }
    // The blocks of a node that is catching up say nothing about the present.
    guard conditions.isCurrent else { return }
    if conditions.isValidator { isCounting = true }
    // A probe that an empty lane has not delivered is lost, and must not keep its place for ever.
    if detector.oldestBatch == nil { inFlight.removeAll { now - $0.instant > Self.patience } }
    let waitingSince: Instant = min(detector.oldestBatch ?? .max, inFlight.first?.instant ?? .max)
    let usual: Int64 = min(standing ?? 0, detector.limit)
    close { (second: OpenSecond) -> ProbeResult? in
      switch second.state {
      case .sent: nil
      case .carried(let latency): second.result(.carried, latency: latency)
      case .stalled(let since): since < waitingSince ? second.result(.carried, latency: max(now - since, usual)) : nil
      }
    }
  }

  private mutating func finalizeProbe(_ ticket: UInt64, at now: Instant) {
    guard let place: Int = inFlight.firstIndex(where: { $0.ticket == ticket }) else { return }
    let latency: Int64 = now - inFlight.remove(at: place).instant
    standing = latency
    // Slowness that no other batch met shows only in these probes, so they must stand for as long as quick ones do.
    mayCarry = latency <= detector.limit || lone?.ticket == ticket
    detector.learn(latency, at: now)
    close { $0.state == .sent(ticket: ticket) ? $0.result(.measured, latency: latency) : nil }
  }

  // MARK: Open seconds

  /// A stall may have begun at any time since the last block, so the seconds carried since then share its fate.
  private mutating func noticeStall(at now: Instant) {
    guard let since: Instant = detector.stalledSince(at: now) else { return }
    mayCarry = false
    for place in open.indices {
      guard case .carried = open[place].state else { continue }
      open[place].state = .stalled(since: max(since, open[place].slot.instant))
      noteOpen(place)
    }
  }

  private mutating func giveUp(before end: Instant) {
    close { (second: OpenSecond) -> ProbeResult? in
      guard second.slot.instant < end else { return nil }
      if case .carried(let latency) = second.state { return second.result(.carried, latency: latency) }
      return second.result(.unfinished)
    }
  }

  private mutating func noteOpen(_ place: Int) {
    let second: OpenSecond = open[place]
    if case .carried(let latency) = second.state {
      recorder.note(second.result(.carried, latency: latency), at: second.slot.second)
    } else {
      recorder.note(second.result(.pending), at: second.slot.second)
    }
  }

  /// Settles the open seconds for which `result` gives one.
  private mutating func close(_ result: (OpenSecond) -> ProbeResult?) {
    var place: Int = 0
    while place < open.count {
      if let definite: ProbeResult = result(open[place]) {
        recorder.settle(definite, at: open.remove(at: place).slot.second)
      } else {
        place += 1
      }
    }
  }
}
