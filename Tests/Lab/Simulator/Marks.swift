// Rare states that a campaign has to reach: a checker that never met one has shown nothing about it.

/// "Sometimes" assertions (Antithesis, FoundationDB): each must hold at least once in a campaign.
public enum Mark: UInt8, CaseIterable, Sendable {
  case fastFinal, slowFinal
  case viewNullified
  case viewChangeAfterLeaderCrash
  case sectorsTorn, tornTailCut, tornGroupWhole
  case rottenJournal, lostJournal, olderDisk
  case amnesiaBegun, amnesiaRecovered, amnesiaByReminder
  case catchUpUsed
  case speculationRolledBack
  case journalRewritten
  case crashDuringSync, crashDuringCommit, stepDuringSync
  case allCrashed
  case diskFailed
  case receiptFast, receiptSlow, submissionRefused, transactionRejected
  case readServed
  case equivocationReported, malformedReported
  case optionsExpired, marginCalled, liquidated, lossShared, depositMade, withdrawalMade
  case forkedLane
  case blockCertified, epochOfKeysBegun, signerCaughtWrong, noncesDiscarded, voteListsSpared, certificatesReturned
  case committeeTookOver, joinerVoted, leaverFollowed, failingReplaced
  case replacedInOneChange, changeRetried, changeDropped, crashDuringHandover, seatRefused
  case upgradeActivated, upgradeWithdrawn, upgradePostponed, upgradeChangedValidators
  case outdatedNodeHalted, prematureActionOrdered, crashDuringActivation, diskLost
  case stateAdopted, stateOfLaterCommitteeAdopted, stateOfLaterVersionAdopted
  case crashDuringFetch, fetchResumed, stateLieReported
  case healed
  case groupKeyReplaced
  case electionNullified, electionBesideHeader, faultyLeaderElected, candidateMissed, waitingAbandoned, twoCoinsInView
  // The other systems, and shared clock errors: see `ofSystems`.
  case depositAttested, payoutAttested, withdrawalCancelled, swapClaimed, swapRefunded, linkOpened, linkLimited
  case shardBonded, checkpointPosted, checkpointChallenged, checkpointAccepted, shardClosed
  case seatFunded, poolFunded, sheetTaken, batchRefused, noticeGiven, bookClosed
  case finalDuringClockJump
  // Sealed orders. They stay last: see `ofSealing`.
  case envelopeOpened, envelopeRefused, envelopeExpired, envelopeRefunded, envelopeAbandoned
  case forgeryRefused, forgeryOpened, sealedOrderFilled, finalBatchRead
  case waitingBlock, transactionHeld, heldShareExceeded, leaderInsertedAfterReading
  case closingBlockUndone, handOverWhileLocked, keyRenewedWhileLocked

  package static var ofSystems: [Mark] {
    Array(allCases.drop { $0 != .depositAttested }.prefix { $0 != .envelopeOpened })
  }
  static var ofSealing: [Mark] { Array(allCases.drop { $0 != .envelopeOpened }) }
}

extension SimulationFamily {
  /// What a campaign of its runs has to reach.
  public var marks: [Mark] {
    let ofKeys: [Mark] = [
      .blockCertified, .epochOfKeysBegun, .signerCaughtWrong, .noncesDiscarded, .voteListsSpared, .certificatesReturned,
    ]
    return switch self {
    case .calm: [.fastFinal, .receiptFast, .readServed]
    case .crisis: [.liquidated, .lossShared]
    case .resharing: ofKeys
    case .tuned: [.fastFinal, .committeeTookOver]
    case .rekey: [.groupKeyReplaced]
    case .elections:
      [
        .electionNullified, .electionBesideHeader, .faultyLeaderElected, .candidateMissed, .waitingAbandoned,
        .twoCoinsInView,
      ]
    case .sealed:
      [
        .envelopeOpened, .envelopeRefused, .envelopeExpired, .forgeryRefused, .forgeryOpened, .sealedOrderFilled,
        .finalBatchRead, .waitingBlock, .transactionHeld,
      ]
    case .systems:
      Mark.ofSystems + [.speculationRolledBack, .committeeTookOver, .stateAdopted, .waitingBlock, .upgradeActivated]
    case .succession:
      [
        .committeeTookOver, .joinerVoted, .leaverFollowed, .failingReplaced, .replacedInOneChange, .changeRetried,
        .changeDropped, .crashDuringHandover, .seatRefused,
      ]
    case .upgrade:
      [
        .upgradeActivated, .upgradeWithdrawn, .upgradePostponed, .upgradeChangedValidators, .outdatedNodeHalted,
        .prematureActionOrdered, .crashDuringActivation, .diskLost, .stateOfLaterVersionAdopted,
      ]
    case .stateSync:
      [.stateAdopted, .stateOfLaterCommitteeAdopted, .crashDuringFetch, .fetchResumed, .stateLieReported]
    case .swarm, .strained:
      Mark.allCases.filter { mark in
        ![Self.succession, .crisis, .upgrade, .stateSync, .rekey, .elections].contains { $0.marks.contains(mark) }
          && !Mark.ofSealing.contains(mark) && !Mark.ofSystems.contains(mark)
      }
    case .storm: Self.swarm.marks.filter { !ofKeys.contains($0) }
    }
  }
}

public struct Marks: Sendable {
  private var counts = [UInt64](repeating: 0, count: Mark.allCases.count)

  public init() {}

  mutating func note(_ mark: Mark, times: UInt64 = 1) { counts[Int(mark.rawValue)] += times }

  public subscript(mark: Mark) -> UInt64 { counts[Int(mark.rawValue)] }

  public mutating func add(_ other: Marks) { for place in counts.indices { counts[place] += other.counts[place] } }

  /// Marks of the swarm that were never reached.
  public var missing: [Mark] { SimulationFamily.swarm.marks.filter { self[$0] == 0 } }
}
