// Gathers what a running node knows of the seats, and puts each question to `SafetyCheck`.

public import APIModel
import Clearing
public import Governance
import Platform
import Primitives
public import Replica
import Sodium
import Threshold

/// Made and used on the host's loop, in one moment.
public struct SeatSurvey {
  private let host: ReplicaHost
  private let now: Instant = Clock.monotonic
  private let readiness: CommitteeReadiness
  private let members: [Validator]
  private let changes: [ChangeRecord]
  private let standbys: [StandbyRecord]
  private let canHeal: Bool
  private let seats: [Seat]
  private let check: SafetyCheck

  public init(_ replica: Replica, _ host: ReplicaHost) {
    let readiness = replica.readiness(at: now)
    let supply = PriceSupply(of: replica.clearing)
    self.host = host
    self.readiness = readiness
    members = replica.clearing.validators
    changes = replica.clearing.changes.map(\.record)
    standbys = replica.clearing.standbys
    canHeal = replica.keySchedule.settings.isOn && members.count >= GovernanceLimits.minValidators
    seats = members.enumerated().map { [now] place, member in
      Self.seat(of: member, at: place, prices: supply.published[place], readiness, host, now: now)
    }
    // The prices of a node that is behind are those of the past.
    check = SafetyCheck(
      seats: seats, needs: readiness.isInSync ? supply.needs : [],
      symbols: replica.clearing.terms.underlyings.map(\.symbol),
      carriesSurfaces: replica.clearing.rules.carriesSurfaces)
  }

  // MARK: The questions

  /// GUARD-1
  public func safeToStop(_ shares: ShareReport) -> SafeToStopDocument {
    var verdict = SafetyVerdict()
    var reason = "this node is an observer"
    if let own = readiness.own, seats.indices.contains(own) {
      verdict = check.verdict(onStopping: seats[own].key, known: shares.obstacleToStopping)
      reason = "the other validators keep the quorum" + (readiness.active == nil ? "" : " and the signing threshold")
    }
    return SafeToStopDocument(verdict, reasonIfSafe: reason)
  }

  /// GUARD-2: the change comes after those that are approved already, any of which may still be dropped. Nil for one that moves
  /// no seat, or does not fit.
  public func verdict(on change: ValidatorChange) -> SafetyVerdict? {
    guard change.newKey != nil || change.leaver != nil else { return nil }
    if let place = placeOfRotationInPlace(change) { return verdict(onSparing: place) }
    var expected = members
    for earlier in changes where earlier.approvedAt != nil && earlier.change != change {
      _ = expected.take(earlier.change)
    }
    let alone = seatsAfter(change, in: members)
    guard let after = seatsAfter(change, in: expected) ?? alone else { return nil }
    return check.verdict(onChangingTo: after, orElseTo: alone ?? after)
  }

  /// ROTATE-1: whether the others can do without this validator's present key during its rotation.
  var canSpareOwnSeat: Bool {
    guard readiness.isInSync, let own = readiness.own, seats.indices.contains(own) else { return false }
    return verdict(onSparing: own).obstacles.isEmpty
  }

  /// Nil for any other change, and if a second node has the new key after all.
  private func placeOfRotationInPlace(_ change: ValidatorChange) -> Int? {
    guard change.rotatesInPlace(among: members),
      change.newKey.flatMap(Ed25519.agreementKey).flatMap(host.observer) == nil
    else { return nil }
    return seats.firstIndex { $0.key == change.subject }
  }

  private func verdict(onSparing place: Int) -> SafetyVerdict {
    let shares = readiness.active?.states ?? []
    let withoutShare = seats.indices.filter { shares.indices.contains($0) && shares[$0] == .missing }
    return check.verdict(onRotatingInPlace: seats[place].key, withoutShare: Set(withoutShare.map { seats[$0].key }))
  }

  /// Nil if the change does not fit that set.
  private func seatsAfter(_ change: ValidatorChange, in validators: [Validator]) -> [Seat]? {
    var after = validators
    guard after.take(change) == nil else { return nil }
    return after.map { seat(of: $0) }
  }

  /// GUARD-5: why this node must not take the seat that healing is giving it. Nil if it may, or if there is no such change.
  var obstacleToHealing: SafetyConcern? {
    let own = changes.first { $0.cause == .health && $0.scheduledAt != nil && $0.change.newKey == host.identityKey }
    var after = members
    guard let change = own?.change, let standby = change.newcomer, after.take(change) == nil else { return nil }
    return check.obstacle(toHealingBy: seat(of: standby), in: after.map(seat))
  }

  /// GUARD-3. Nil where no rule replaces a validator, and while this node is behind.
  public var healing: HealingDocument? {
    guard canHeal, readiness.isInSync else { return nil }
    return HealingDocument(standbys.map { ($0, check.verdict(onStandby: seat(of: $0.validator))) })
  }

  // MARK: Seats

  /// Only a validator that is in sync hears the votes and the reports of the others.
  private static func seesPeers(_ readiness: CommitteeReadiness) -> Bool { readiness.own != nil && readiness.isInSync }

  private static func seat(
    of member: Validator, at place: Int, prices: Set<PriceNeed>, _ readiness: CommitteeReadiness, _ host: ReplicaHost,
    now: Instant
  ) -> Seat {
    var seat = Seat(name: member.name, key: member.key, presence: .unknown, prices: prices, gateways: nil)
    guard seesPeers(readiness), readiness.voting.indices.contains(place) else { return seat }
    seat.presence = readiness.voting[place] ? .working : .notVoting
    let peer = ValidatorIndex(truncatingIfNeeded: place)
    let report = place == readiness.own ? host.seats.own : host.seats.report(of: peer, at: now)
    seat.gateways = report?.grants ?? [:]
    return seat
  }

  /// Of a validator, or of a node that may become one.
  private func seat(of node: Validator) -> Seat {
    if let seated = seats.first(where: { $0.key == node.key }) { return seated }
    func untold(_ presence: Seat.Presence) -> Seat {
      Seat(name: node.name, key: node.key, presence: presence, prices: nil, gateways: nil)
    }
    var report = host.seats.own
    if node.key != host.identityKey {
      guard Self.seesPeers(readiness) else { return untold(.unknown) }
      guard let peer = Ed25519.agreementKey(of: node.key).flatMap(host.observer) else { return untold(.disconnected) }
      report = host.seats.report(of: peer, at: now)
    }
    guard let report else { return untold(.notOffering) }
    return Seat(
      name: node.name, key: node.key, presence: report.isInSync ? .working : .catchingUp, prices: report.prices,
      gateways: report.grants)
  }
}

extension PeerSeatReport {
  fileprivate var grants: [PublicKey: UInt32] {
    Dictionary(gateways.map { ($0, gatewayRate) }) { first, _ in first }
  }
}
