// The validator set, as the genesis names it, as final state has it and as this node meets it.

import APIModel
import Clearing
import Consensus
import Execution
import Governance
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives
import Replica
import Sodium
import Threshold
import Transport
import Tuning

/// How a validator looks from here. It says nothing of what others see.
private enum Health: String {
  case own = "self"
  case good
  /// Connected, and no message for three seconds: validators tell each other where they stand more often than that.
  case silent
  case disconnected

  static let patience = 3 * Duration64.second
}

extension APIServer {
  func validators(_ request: Request) async throws -> Response {
    let measured = await host.roundTrips()
    return APIResponse.json(
      try await read(try ReadOptions(request)) { [host, info, isPublic] replica, point in
        let now = Clock.monotonic
        let own = replica.index.map(Int.init)
        let count = replica.members.count
        // RECONF-2: the state names a new set a moment before the replica joins it. The answer follows the state.
        let committee = Committee(of: replica.clearing)
        let led = host.recent.led(by: count)
        let votes = host.recent.voted(by: count)
        let traffic = host.traffic
        let roundTrips = !isPublic && measured.numbering == replica.committee.epoch ? measured.times : []
        let leader = replica.consensus.electedLeader ?? replica.committee.leader(of: replica.consensus.view)
        let keys = replica.keySchedule
        let shares: [ShareState]? = isPublic ? nil : replica.readiness(at: now).active?.states
        let seats = ConcentrationReport(of: replica.clearing)
        let disconnected = Self.disconnected(replica, host)
        var document = ValidatorsDocument(
          validators: replica.clearing.validators.enumerated().map { index, validator in
            let standing = replica.clearing.standing(of: validator.key)
            // What this node has measured is numbered by the replica's committee.
            let place = replica.committee.keys.firstIndex(of: validator.key)
            func entry<Value>(in list: [Value]) -> Value? { place.flatMap { $0 < list.count ? list[$0] : nil } }
            let isOwn = place != nil && place == own
            let isConnected = place.map { host.isConnected($0) } ?? false
            let heard: Int64? = entry(in: traffic)?.heardAt.map { now - $0 }
            let roundTrip: Int64? = entry(in: roundTrips) ?? nil
            let paths: [Int64?] = place.map { replica.roundTrips(of: $0) } ?? []
            let health = Self.health(isOwn: isOwn, isConnected: isConnected, silence: heard)
            let isPassedOver = place.map { replica.tuner.isPassedOver(ValidatorIndex($0), at: now) } ?? false
            let share: ShareState = entry(in: shares ?? []) ?? .unknown
            let wasDealt: Bool? = keys.active.map { $0.publicShare(of: Participant(index) + 1) != nil }
            return .init(
              index: index, name: validator.name, publicKey: validator.key.hex,
              address: SocketAddressText(host: validator.host, port: validator.port).description,
              operatorName: validator.data.operatorName, network: validator.data.network,
              country: validator.data.country, version: validator.data.version,
              protocolVersion: place.flatMap { host.newestVersion(of: $0, own: replica.index) }, state: "active",
              connected: isOwn || isConnected, health: health.rawValue,
              silentMilliseconds: isPublic ? nil : heard.map(milliseconds),
              roundTripMilliseconds: roundTrip.map(milliseconds),
              pathsMilliseconds: committee.keys.map { key in
                let peer = replica.committee.keys.firstIndex(of: key)
                return isPublic || paths.isEmpty ? nil : peer.flatMap { paths[$0] }.map(milliseconds)
              },
              leader: Int(leader) == place, proposed: entry(in: led.each) ?? 0, votes: entry(in: votes) ?? 0,
              share: share == .unknown ? wasDealt : share == .held, shareState: share.rawValue,
              record: .init(of: validator.key, in: replica.clearing),
              bond: money(standing.bond), jailed: standing.isJailed, jailedThrough: standing.jailedThrough,
              offences: standing.offences, operatorKey: replica.clearing.operatorKey(of: validator.key)?.hex,
              attestationKey: replica.clearing.attestationKey(of: validator.key)?.hex,
              passedOver: isPassedOver && !isPublic ? true : nil)
          },
          standbys: replica.clearing.standbys.map { .init($0, in: replica.clearing, seats: seats) },
          epoch: committee.epoch,
          changes: ChangeReport(of: replica).documents.map { $0.naming(disconnected: disconnected) },
          neededProtocolVersion: replica.clearing.neededProtocolVersion,
          view: replica.consensus.view,
          quorum: committee.quorum, fastQuorum: committee.fastQuorum, faulty: committee.f, slow: committee.p,
          keys: .init(keys), window: led.of, height: point.height, stateRoot: point.stateRoot,
          consistency: point.consistency, outcomes: Self.outcomes(in: replica.clearing, founders: info.genesis.members),
          concentratedOperators: seats.concentratedOperators)
        let standbyVotes = StandbyVoteReport.documents(of: replica.clearing)
        document.standbyVotes = standbyVotes.isEmpty ? nil : standbyVotes
        return document
      })
  }

  /// The names of the validators and newcomers that are not connected. An observer need not be connected to any, so it names none.
  private static func disconnected(_ replica: Replica, _ host: ReplicaHost) -> Set<String> {
    guard let own = replica.index.map(Int.init) else { return [] }
    var isConnected: [String: Bool] = [:]
    for (place, member) in replica.members.enumerated() {
      isConnected[member.name] = place == own || host.isConnected(place)
    }
    // A newcomer may have the name of the validator that it replaces, and is then the one that is awaited.
    for (_, record) in replica.clearing.changes where record.scheduledAt != nil {
      guard let key = record.change.newKey else { continue }
      let name = ValidatorNames(of: replica.clearing).within(record.change).label(key)
      isConnected[name] = Ed25519.agreementKey(of: key).flatMap(host.observer) != nil
    }
    return Set(isConnected.filter { !$0.value }.keys)
  }

  /// CHANGE-6. Nil under rules that keep none.
  private static func outcomes(in clearing: ClearingHouse, founders: [Validator]) -> [ChangeOutcomeDocument]? {
    guard clearing.rules.changesValidatorsPromptly else { return nil }
    let names = ValidatorNames(of: clearing, earlier: founders)
    return clearing.changeOutcomes.map {
      ChangeOutcomeDocument($0, names: names, underlyings: clearing.terms.underlyings)
    }
  }

  private static func health(isOwn: Bool, isConnected: Bool, silence: Int64?) -> Health {
    if isOwn { return .own }
    guard isConnected else { return .disconnected }
    return silence.map { $0 > Health.patience } ?? true ? .silent : .good
  }
}

extension ValidatorsDocument.Record {
  init(of key: PublicKey, in clearing: ClearingHouse) {
    let record = clearing.health(of: key) ?? HealthRecord()
    self.init(
      faults: record.faults.names, counted: clearing.faults(of: key).names, led: record.led, missed: record.missed,
      foundLateBy: record.reporters.count, silentEpochs: record.silentEpochs, rounds: record.rounds,
      absent: record.absent, far: record.far)
  }
}

extension ValidatorsDocument.Standby {
  init(_ record: StandbyRecord, in clearing: ClearingHouse, seats: ConcentrationReport) {
    let validator = record.validator
    self.init(
      name: validator.name, publicKey: validator.key.hex,
      address: SocketAddressText(host: validator.host, port: validator.port).description,
      state: record.stateName, nominations: record.nominators.count, restEpochs: record.restEpochs,
      removals: record.removals,
      failures: record.failures, leavesSeat: record.leavesSeat, operatorName: validator.data.operatorName,
      network: validator.data.network, country: validator.data.country)
    operatorKey = clearing.operatorKey(of: validator.key)?.hex
    attestationKey = clearing.attestationKey(of: validator.key)?.hex
    restriction = seats.restriction(of: validator)
  }
}

extension ValidatorsDocument.Keys {
  init(_ schedule: KeySchedule) {
    let active = schedule.active
    self.init(
      epoch: active?.epoch, groupKey: active?.groupKey.hex, threshold: active.map { Int($0.threshold) },
      holders: active?.publicShares.count { $0 != nil } ?? 0, generating: schedule.running?.ceremony.epoch,
      pending: schedule.pending != nil, failuresInARow: schedule.failuresInARow,
      epochBlocks: schedule.settings.epochBlocks)
  }
}
