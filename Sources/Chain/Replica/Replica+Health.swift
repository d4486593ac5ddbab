// What a final block shows of the validators (rule H1 of docs/spec/protocol/validators.md), and this node's own word on them (H4) and on
// itself (H9).

import Clearing
import Consensus
import Execution
import Gossip
public import Governance
public import Primitives
import Threshold

extension Replica {

  // MARK: Whom this node finds late

  /// H4: every node of a committee that can change asks every other one, once a second.
  mutating func askRoundTrips(at now: Instant, into effects: inout [Effect]) {
    guard sendsEchoes, var echo = peers.nextEcho(at: now) else { return }
    let report: PeerMessage? = settings.measuresLinks ? peers.links.report(at: now).map(PeerMessage.links) : nil
    if let report, report.minimumVersion <= settings.newestVersion {
      effects.append(.broadcast(bound(.echo(echo))))
      effects.append(.broadcast(bound(report)))
    } else {
      // SHARE-8: without a report, the echo says who has stopped answering.
      echo.measured = zip(echo.measured, peers.links.answering(at: now)).map { $1 ? $0 : 0 }
      effects.append(.broadcast(bound(.echo(echo))))
    }
  }

  var sendsEchoes: Bool { settings.measuresLinks || (system.keys.settings.isOn && settings.reportsLate) }

  /// RTT-3: the round trip between any two validators in each of the last sixteen seconds, oldest first. `Instant.max` is an
  /// unanswered echo, and nil a link of which neither endpoint has reported. Empty on an observer.
  public func linkSeconds(at now: Instant) -> [[[Instant?]]] {
    guard let index else { return [] }
    return peers.links.seconds(own: Int(index), at: now) { roundTrips(of: $0) }
  }

  /// Least round trips from a member of the committee to each one, in its order, as that member measured them; nil for itself
  /// and where nothing is known here.
  public func roundTrips(of place: Int) -> [Instant?] {
    let measured = index.map { Int($0) } == place ? peers.roundTrips.measured : peers.roundTrips.measured(by: place)
    return committee.keys.indices.map { peer in
      guard measured.indices.contains(peer), measured[peer] > 0 else { return nil }
      return Instant(measured[peer]) * Duration64.microsecond
    }
  }

  /// Who is behind does not answer: after a restart nobody is late for catching up, and who never does falls silent (H5).
  mutating func answer(_ echo: Echo, from peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]) {
    guard peers.hear(echo, from: peer, at: now), !isBehind else { return }
    effects.append(.send(to: peer, .echoed(echo.sent)))
  }

  /// H4: after three quarters of an epoch this node tells whom it found late, if anybody.
  mutating func reportLate(at height: Height, _ now: Moment) {
    guard settings.reportsLate, role.isValidator, !ordering.isLaneSuspended, !isBehind, isTimeToSpeak(at: height) else {
      return
    }
    // H11: the round trips that it remembers may be those of an attack.
    guard !ordering.wasInFallback(since: now.monotonic - RoundTrips.memory) else { return }
    let late = peers.roundTrips.late(above: settings.lateAfter)
    guard !late.isEmpty else { return }
    let bytes = identity.transaction(
      .report(LatenessReport(committee: committee.epoch, late: late)), random: height, at: now.wall)
    if laneAccepts(transactionBytes: bytes.count) {
      ordering.stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
    }
  }

  // MARK: Coming back

  /// This node's own entry among those who stand by.
  public var standby: StandbyRecord? { clearing.standby(identity.key) }

  /// Whether this node will say by itself that it is ready to be a validator again (H9): a rule put it on standby for its
  /// health, not for an offence.
  public var rejoinsByItself: Bool {
    guard settings.rejoins, role.isObserver, let standby else { return false }
    return standby.removals > 0 && standby.readySince == nil && clearing.standing(of: identity.key).offences == 0
  }

  /// H9: once an epoch, when its rest is over and it follows the chain without being behind.
  mutating func rejoin(at height: Height, _ now: Moment, into effects: inout [Effect]) {
    guard role.isObserver, isTimeToSpeak(at: height), !isBehind, rejoinsByItself, standby?.restEpochs == 0 else {
      return
    }
    let bytes = identity.transaction(.standby(.rejoin), random: height, at: now.wall)
    // To as many that an honest one is among them; it is executed once (D8), and said again in the next epoch if not at all.
    for peer in peers.connectedValidators.prefix(committee.f + 1) {
      effects.append(.send(to: peer, .transaction(bytes)))
    }
  }

  private func isTimeToSpeak(at height: Height) -> Bool { system.finalKeys.opensLastQuarter(height) }
}
