// Whether a node votes in the current committee (RECONF-2 and RECONF-5 of docs/spec/protocol/consensus.md).

import Consensus
import Execution
import Primitives

/// A role is chosen at startup and again at each hand-over between committees, and at no other time.
///
/// | From | Condition | To |
/// | --- | --- | --- |
/// | startup, `replaying` | the node is unconfirmed, or the journal belongs to a later committee | `replaying` |
/// | any | otherwise, the committee has this node's key | `validator` |
/// | any | otherwise | `observer` |
///
/// Only a node that starts as `replaying` is ever in that role. A node that may have forgotten votes takes that doubt into each
/// new role. For a validator, consensus keeps it (`Consensus.isAmnesiac`) and decides when voting is safe again. An observer
/// sheds it in the resharing that makes it a validator (RECONF-7).
enum Role {
  /// Votes, owns a lane and writes a journal. `ballot` is stored with each commit, so that the next start can detect a journal
  /// that is older than the ledger.
  case validator(index: ValidatorIndex, ballot: OwnBallot)
  /// Follows final blocks and promises nothing.
  case observer(mayHaveForgottenVotes: Bool)
  /// Acts as an observer until the ledger reaches the committee of `journal`. In earlier committees this node may have cast
  /// votes of which it has no record. An unconfirmed node keeps this role, and so never writes to its journal (JOIN-4).
  indirect case replaying(journal: Recovery, mayHaveForgottenVotes: Bool)

  /// A role with what consensus and lanes need to start in it.
  struct Assignment {
    let role: Role
    /// What the journal holds for the committee.
    let remembered: JournalEntries
    let isAmnesiac: Bool
  }

  /// The position in the committee; nil unless this node is a validator.
  var index: ValidatorIndex? { if case .validator(let index, _) = self { index } else { nil } }
  var isValidator: Bool { index != nil }
  /// True while replaying too.
  var isObserver: Bool { index == nil }
  var isReplaying: Bool { if case .replaying = self { true } else { false } }
  var ballot: OwnBallot? { if case .validator(_, let ballot) = self { ballot } else { nil } }

  /// Whether this node would be amnesiac if it became a validator. False for one that already is a validator.
  var mayHaveForgottenVotes: Bool {
    switch self {
    case .validator: false
    case .observer(let doubt), .replaying(_, let doubt): doubt
    }
  }

  /// Notes a certificate that goes into the ledger.
  mutating func noteCommitted(_ certificate: Certificate?) {
    guard case .validator(let index, var ballot) = self else { return }
    invariant(ballot.voter == index, "a validator records only its own ballot")
    ballot.note(certificate)
    self = .validator(index: index, ballot: ballot)
  }

  /// The role at startup. `committee` is the one that the ledger's last state names.
  static func first(in committee: Committee, key: PublicKey, recovery: Recovery) -> Assignment {
    guard recovery.confirmation.isConfirmed else {
      return Assignment(
        role: .replaying(journal: recovery, mayHaveForgottenVotes: true), remembered: JournalEntries(),
        isAmnesiac: false)
    }
    return confirmed(in: committee, key: key, recovery: recovery)
  }

  /// JOIN-2: whether this key has a seat in the ledger's committee, and its journal remembers all that it has said there.
  static func isSeatIntact(in committee: Committee, key: PublicKey, recovery: Recovery) -> Bool {
    let found = confirmed(in: committee, key: key, recovery: recovery)
    return found.role.isValidator && !found.isAmnesiac && !found.remembered.saysAmnesiac
  }

  private static func confirmed(in committee: Committee, key: PublicKey, recovery: Recovery) -> Assignment {
    let epoch: Epoch = committee.epoch
    let records: JournalEntries = JournalEntries(recovery.journal, of: epoch)
    let mayForget: Bool = recovery.amnesiac || recovery.wasAmnesiac(before: epoch)
    let doubt: Bool = mayForget || records.saysAmnesiac
    if recovery.lastEpoch > epoch {
      return Assignment(
        role: .replaying(journal: recovery, mayHaveForgottenVotes: doubt), remembered: records, isAmnesiac: mayForget)
    }
    guard let index = index(of: key, in: committee) else {
      return Assignment(role: .observer(mayHaveForgottenVotes: doubt), remembered: records, isAmnesiac: mayForget)
    }
    return Assignment(
      role: .validator(index: index, ballot: recovery.lastBallot(of: index, in: epoch)), remembered: records,
      isAmnesiac: mayForget || recovery.isOlderThanLedger(records, of: index, in: epoch))
  }

  /// The role in the committee that takes over. `validatorMayForget` is consensus's doubt, and counts only for a validator.
  func next(in committee: Committee, key: PublicKey, validatorMayForget: Bool) -> Assignment {
    var mayForget: Bool = isValidator ? validatorMayForget : mayHaveForgottenVotes
    var remembered: JournalEntries = JournalEntries()
    if case .replaying(let found, _) = self {
      if found.lastEpoch > committee.epoch || !found.confirmation.isConfirmed {
        return Assignment(role: self, remembered: remembered, isAmnesiac: mayForget)
      }
      if found.lastEpoch == committee.epoch { remembered = JournalEntries(found.journal, of: committee.epoch) }
      mayForget = found.amnesiac
    }
    let role: Role =
      Self.index(of: key, in: committee).map {
        .validator(index: $0, ballot: OwnBallot(voter: $0, view: 0, epoch: committee.epoch))
      } ?? .observer(mayHaveForgottenVotes: mayForget || remembered.saysAmnesiac)
    return Assignment(role: role, remembered: remembered, isAmnesiac: mayForget)
  }

  private static func index(of key: PublicKey, in committee: Committee) -> ValidatorIndex? {
    committee.keys.firstIndex(of: key).map { ValidatorIndex(truncatingIfNeeded: $0) }
  }
}
