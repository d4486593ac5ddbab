// The network adversary of docs/spec/development/simulation.md: it reads all traffic and delays whatever helps a known leader. It never
// loses or alters a message. `AttackedView` decides what is held; this file holds it and tracks the views.

import Consensus
import Primitives
import Replica
import Wire

final class Scheduler {
  /// A message that the scheduler has taken off its link.
  struct Parcel {
    let event: QueuedEvent
    let sender: Int
    let sentAt: Instant
    /// Set if the message carries a block in its sender's name.
    let block: ProposedBlock?
  }

  private static let tickPause: Instant = 100 * Duration64.millisecond

  /// A script's switch. Everything that is held leaves at the next tick.
  var isSuspended: Bool = false
  /// Attacks even though the network has been healed for good.
  var isConcluding: Bool = false
  var isAttacking: Bool { lastCalmView != nil }

  /// No message is held for longer. It exceeds the longest proposal timer of CONS-1.
  private let holdMax: Instant
  /// How long the others may try to end a view before the scheduler accepts that they need its victims.
  private let patience: Instant
  private var random: SeededRandom
  /// The newest view when the attack began. Nil while it rests.
  private var lastCalmView: ViewPosition?
  private var current: AttackedView?
  /// A leader's block stays held for one more view, so that it cannot overtake the votes that ended its own.
  private var previous: AttackedView?
  private var held: [Parcel] = []
  private var lastTick: Instant = 0

  /// Nil for a run without the scheduler.
  init?(_ options: SimulationOptions, settings: ConsensusSettings, random: SeededRandom) {
    guard options.isAsynchronous else { return nil }
    holdMax = settings.heartbeat + 16 * settings.delayMax + 3 * Duration64.second
    let hop: Instant = options.network.latencyMin + options.network.latencyMean + options.disk.syncMin
    patience = 2 * Duration64.second + 20 * hop
    self.random = random.stream(Purpose.scheduler.rawValue)
  }

  /// Whether the view began during the present attack.
  func attacks(_ position: ViewPosition) -> Bool { lastCalmView.map { position > $0 } ?? false }

  // MARK: Starting and stopping

  func tick(_ simulation: Simulation) {
    simulation.schedule(.schedulerTick, after: Self.tickPause)
    if isAttacking { simulation.report.fallback.attackTime += simulation.now - lastTick }
    lastTick = simulation.now
    if !shouldAttack(simulation) {
      (lastCalmView, current, previous) = (nil, nil, nil)
    } else if !isAttacking {
      lastCalmView = simulation.hosts.compactMap(\.position).max()
    }
    current?.yieldIfStalled(since: simulation.now - patience)
    review(simulation)
  }

  /// Progress is claimed only with a coin key. Without the fallback, the group key marks the same point of a run.
  private func shouldAttack(_ simulation: Simulation) -> Bool {
    guard !isSuspended, isConcluding || !(simulation.isEnding || simulation.isProbingLiveness) else { return false }
    guard simulation.options.fallback != false else { return simulation.thresholdChecker.firstKeyHeight > 0 }
    // Looking at every replica is costly, and keys seldom go away.
    if isAttacking, !simulation.now.isMultiple(of: Duration64.second) { return true }
    let validators: [Process] = simulation.honest.compactMap(\.process).filter { $0.replica.index != nil }
    guard !validators.isEmpty else { return isAttacking }
    let ready: Int = validators.count { $0.replica.consensus.isFallbackAvailable }
    return isAttacking ? 2 * ready > validators.count : ready == validators.count
  }

  // MARK: Messages

  /// Reads a message as it leaves. Returns true if the scheduler decides at `arrival` whether it is delivered.
  func takes(
    _ event: QueuedEvent, _ message: PeerMessage, from sender: SimulatedHost, arrival: Instant, _ simulation: Simulation
  ) -> Bool {
    guard isAttacking else { return false }
    // What a Byzantine validator sends need not be what its replica said.
    let sent: PeerMessage? = sender.isHonest ? message : try? WireReader.decode(PeerMessage.self, from: event.bytes)
    var block: ProposedBlock?
    if let (epoch, content) = sent?.consensusContent {
      if sender.isHonest, let view: View = content.senderView {
        follow(sender, to: ViewPosition(epoch: epoch, view: view), simulation)
      }
      block = ProposedBlock(content, sentBy: sender, simulation)
      if epoch == current?.position.epoch, current?.read(content, from: sender, simulation) == true {
        review(simulation)
      }
    }
    guard block != nil || current?.silences(sender.number) == true else { return false }
    let parcel: Parcel = Parcel(event: event, sender: sender.number, sentAt: simulation.now, block: block)
    simulation.schedule(.arrival(parcel), after: arrival - simulation.now)
    return true
  }

  /// Decides as late as possible, so that a leader's block is caught even if the coin names it in flight.
  func arrives(_ parcel: Parcel, _ simulation: Simulation) {
    if holds(parcel, at: simulation.now) {
      held.append(parcel)
    } else {
      simulation.queue.push(parcel.event, at: simulation.now)
    }
  }

  /// A view is over for the scheduler as soon as a message shows that an honest validator has left it.
  private func follow(_ sender: SimulatedHost, to position: ViewPosition, _ simulation: Simulation) {
    guard attacks(position), position.epoch == sender.epoch else { return }
    if current.map({ position > $0.position }) ?? true, let committee: Committee = sender.process?.replica.committee {
      previous = current
      current = AttackedView(position, committee: committee, random: &random, simulation)
      review(simulation)
    }
    if position == current?.position { current?.noteEntry(of: sender) }
  }

  private func holds(_ parcel: Parcel, at now: Instant) -> Bool {
    guard now - parcel.sentAt < holdMax else { return false }
    if current?.silences(parcel.sender) == true { return true }
    guard let block: ProposedBlock = parcel.block, attacks(block.position) else { return false }
    // A Byzantine leader may be ahead of everybody else.
    guard let current, block.position <= current.position else { return !block.isCandidate }
    return block.position == current.position ? current.holds(block) : previous?.isOfKnownLeader(block) == true
  }

  private func review(_ simulation: Simulation) {
    let parcels: [Parcel] = held
    held = []
    for parcel in parcels { arrives(parcel, simulation) }
  }
}
