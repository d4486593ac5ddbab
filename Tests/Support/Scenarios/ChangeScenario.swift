// The fault table of validator changes from protocol version 5 on (docs/spec/development/simulation.md). Each scenario is a script on a
// calm network of four validators, under all checkers. It fails if a promise is broken, or a change has other outcomes than expected.

import Governance
import Primitives
public import Simulator

public enum ChangeScenario: Hashable, Sendable {
  /// The machines that crash.
  public enum Victim: CaseIterable, Sendable { case leaver, stayer, newcomer, all }

  /// Where the activation of version 5 falls, for a change that version 4 has approved.
  public enum Activation: CaseIterable, Sendable {
    case beforeResharing, atItsStart, duringResharing, afterResharing, atHandover
  }

  /// One vote replaces a member that is up, or one that is down.
  case replacement, deadMember
  /// A key rotation moves the address, and then another member only moves.
  case rotation
  /// Four replacements are approved in one block, and leave nobody of the first set.
  case wholeSet
  /// The newcomer never runs.
  case absentNewcomer
  /// A sound change is approved together with an older one whose newcomer never runs.
  case soundBehindBad
  /// One of `AdversaryKind.ofHandovers` stays in the set while another member is replaced, and is then replaced itself.
  case saboteur(AdversaryKind)
  /// An honest dealer misses the short wait, and a dealing that was accepted turns out to be bad.
  case slowAndBadDealer
  /// One replacement for each stage of a hand-over, in which the victim crashes and returns.
  case crashes(Victim)
  /// A newcomer joins an idle network, and has nothing to say until the epoch ends. A standby is ready.
  case quietNewcomer
  /// A member dies. At first the only standby belongs to another member's operator.
  case healing
  /// Members are replaced while clients seal their orders.
  case sealedOrders
  case upgrade(Activation)
  /// A member that stays is dead, with the heartbeat and the epochs of production. The second case runs version 5.
  case deadStayer, deadStayerOfVersion5
  /// A member that stays is away for a little less than the medium wait.
  case slowStayer
  /// A Byzantine member holds back the deciding approval until another member restarts, and signs no certificate.
  case heldApproval
  /// The newcomer's ledger and journal are deleted after it has published its encryption key, or after it has voted.
  case wipedInResharing, wipedAfterVoting
  /// While a hand-over waits, a member that it left out returns, and then another member and the newcomer lose their shares.
  case lostSuccessorShares
  /// A quorum votes for a fresh group key, between an addition and a removal.
  case votedKey
  /// The old key cannot certify its successor, and a Byzantine member offers a false certificate.
  case lostKey
  /// A validator is replaced under version 6. The upgrade to version 7 comes after that hand-over, or in the middle of it.
  case exposedKey(isUnderWay: Bool)
  /// Copies of the disks of four replaced validators forge certificates and successions.
  case copiedDisks

  public static let all: [ChangeScenario] =
    [.replacement, .deadMember, .rotation, .wholeSet, .absentNewcomer, .soundBehindBad, .slowAndBadDealer]
    + [.quietNewcomer, .healing, .sealedOrders] + AdversaryKind.ofHandovers.map(Self.saboteur)
    + Victim.allCases.map(Self.crashes) + Activation.allCases.map(Self.upgrade) + ofAbsences + ofRetirements

  private static let ofAbsences: [ChangeScenario] = [
    .deadStayer, .deadStayerOfVersion5, .slowStayer, .wipedInResharing, .wipedAfterVoting, .lostSuccessorShares,
    .heldApproval,
  ]

  private static let ofRetirements: [ChangeScenario] = [
    .votedKey, .lostKey, .exposedKey(isUnderWay: false), .exposedKey(isUnderWay: true), .copiedDisks,
  ]

  /// No violation is what is expected.
  public func run(seed: UInt64) -> SimulationReport {
    let stage = ChangeStage(options(seed: seed))
    return stage.perform { try play(ChangeScripts(stage), RetirementScripts(stage)) }
  }

  private func options(seed: UInt64) -> SimulationOptions {
    var options = ChangeStage.options(seed: seed)
    var handovers = HandoverOptions()
    switch self {
    case .wholeSet, .copiedDisks: options.joiners = 4
    case .saboteur(let kind):
      options.adversaries = [AdversaryAssignment(validator: ChangeScripts.rogue, kind: kind)]
      // However short the wait for the old key's certificate is, no saboteur may make a hand-over go without it.
      handovers.rekeySeconds = 1
    case .lostKey:
      options.adversaries = [AdversaryAssignment(validator: ChangeScripts.rogue, kind: .successionForger)]
      handovers.rekeySeconds = 10
    case .exposedKey: (options.version, handovers.epochSeconds) = (6, 60)
    case .slowAndBadDealer:
      options.adversaries = [AdversaryAssignment(validator: ChangeScripts.rogue, kind: .handoverSpoiler)]
      handovers.epochSeconds = 30
    case .heldApproval:
      options.adversaries = [AdversaryAssignment(validator: ChangeScripts.rogue, kind: .silentSigner)]
      handovers.epochSeconds = 30
    // A crashed machine has to be back within the long wait.
    case .crashes, .slowStayer, .wipedInResharing: handovers.epochSeconds = 30
    case .deadStayer: (options.heartbeat, options.epochBlocks, handovers.epochSeconds) = (Duration64.second, 200, 30)
    case .deadStayerOfVersion5: options.version = 5
    case .lostSuccessorShares: (handovers.epochSeconds, handovers.identifiesObservers) = (60, true)
    case .quietNewcomer: (options.joiners, handovers.epochSeconds) = (2, 0)
    case .healing:
      (options.joiners, handovers.epochSeconds) = (2, 0)
      handovers.operators = ["A", "B", "C", "D", "A", "D"]
    case .sealedOrders:
      var sealing = SealingOptions()
      (sealing.sealedPerMille, sealing.windowMilliseconds) = (1_000, 0)
      options.sealing = sealing
      (options.load.rate, options.load.oracleEvery, options.load.clockRate) = (10_000, Duration64.second, 1)
    case .upgrade: (options.version, options.joiners, handovers.epochSeconds) = (4, 2, 0)
    case .replacement, .deadMember, .rotation, .absentNewcomer, .soundBehindBad, .wipedAfterVoting, .votedKey: break
    }
    options.handovers = handovers
    return options
  }

  private func play(_ scripts: ChangeScripts, _ retirements: RetirementScripts) throws {
    switch self {
    case .replacement: try scripts.replace(isDead: false)
    case .deadMember: try scripts.replace(isDead: true)
    case .rotation: try scripts.rotate()
    case .wholeSet: try scripts.replaceEverybody()
    case .absentNewcomer: try scripts.awaitAbsentee()
    case .soundBehindBad: try scripts.overtake()
    case .saboteur(let kind): try scripts.outlast(kind)
    case .slowAndBadDealer: try scripts.delayDealer()
    case .crashes(let victim): try scripts.crashAtEachStage(victim)
    case .quietNewcomer: try scripts.joinQuietly()
    case .healing: try scripts.heal()
    case .sealedOrders: try scripts.replaceAmongEnvelopes()
    case .upgrade(let activation): try scripts.upgrade(activation)
    case .deadStayer: try scripts.leaveOutStayer(afterRetries: 0, seconds: 10)
    case .deadStayerOfVersion5: try scripts.leaveOutStayer(afterRetries: 2, seconds: 60)
    case .slowStayer: try scripts.awaitStayer()
    case .heldApproval: try scripts.holdApproval()
    case .wipedInResharing: try scripts.wipeInResharing()
    case .wipedAfterVoting: try scripts.wipeAfterVoting()
    case .lostSuccessorShares: try scripts.repairSuccessors()
    case .votedKey: try retirements.voteForFreshKey()
    case .lostKey: try retirements.handOverLostKey()
    case .exposedKey(let isUnderWay): try retirements.inheritExposedKey(isUnderWay: isUnderWay)
    case .copiedDisks: try retirements.outliveCopiedDisks()
    }
  }
}
