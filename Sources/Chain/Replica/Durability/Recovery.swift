// What a node reads from its ledger and journal when it starts.

public import Consensus
public import Execution
import Gossip
public import Ledger
public import Primitives
public import StateSync
import Threshold

/// What a node finds when it starts: its ledger's last block and state, and its journal.
public struct Recovery: Sendable {
  /// Last block in the ledger; nil for a ledger that has only genesis.
  public var head: FinalBlock?
  /// Range over all blocks up to and including the head (or genesis).
  public var history: HistoryTree
  public var journal: [JournalRecord]
  /// The journal is missing, damaged or older than the ledger: vote only when that is provably safe.
  public var amnesiac: Bool
  /// State roots of the ledger's last blocks, `ConsensusLimits.executionLag` of them if there are as many: headers may
  /// still name them (CONS-15).
  public var recentRoots: [(height: Height, root: Digest)]
  /// This node's last vote in a certificate of the ledger: if the journal knows nothing of it, the journal is older.
  public var ballot: OwnBallot?
  /// RESUME-3: the block that stands for the genesis, where that is not at height 0.
  public var genesis: Proposal?
  /// CKPT-5: a state that the node had begun to fetch when it stopped.
  public var fetched: (Checkpoint, any StateArchive)?
  /// JOIN-2: the verdict on the ledger.
  public var confirmation: LedgerConfirmation = LedgerConfirmation()

  public init(
    head: FinalBlock?, history: HistoryTree, journal: [JournalRecord], amnesiac: Bool,
    recentRoots: [(height: Height, root: Digest)] = [], ballot: OwnBallot? = nil
  ) {
    self.head = head
    self.recentRoots = recentRoots
    self.ballot = ballot
    self.history = history
    self.journal = journal
    self.amnesiac = amnesiac
  }

  /// The last committee that the journal knows.
  var lastEpoch: Epoch {
    for case .epoch(let epoch) in journal.reversed() { return epoch }
    return 0
  }

  /// STORE-5: those of the journal that the ledger may lack, newest record first. One can come a few blocks after its own.
  var groupCertificates: [GroupCertificate] {
    let lowest: Height = head?.proposal.header.height.subtracting(ConsensusLimits.executionLag) ?? 0
    return journal.reversed().compactMap { record in
      if case .groupCertificate(let certificate) = record, certificate.height >= lowest { certificate } else { nil }
    }
  }

  /// RECONF-5: amnesia goes with the node. It stopped between the last block of a committee and the new one's journal.
  func wasAmnesiac(before epoch: Epoch) -> Bool {
    guard lastEpoch < epoch else { return false }
    let last = JournalEntries(journal, of: lastEpoch)
    return last.saysAmnesiac || last.floor > head?.proposal.header.view ?? 0
  }

  /// Amnesia that a clean journal does not show by itself: the ledger holds a certificate with a vote of `voter` in a view
  /// above every one that the journal remembers. A first or fallback vote is durable before it leaves, and a Finalize
  /// follows a first vote of its view, so this never happens to a journal that is not older. (An Attest may be in the
  /// ledger before it is in the journal.) A journal and a ledger that are both old, but of one age, are not told apart
  /// from fresh ones here: that is for the peers, who remember votes in their Status.
  public func isJournalOlderThanLedger(of voter: ValidatorIndex, in epoch: Epoch = 0) -> Bool {
    isOlderThanLedger(JournalEntries(journal, of: epoch), of: voter, in: epoch)
  }

  func isOlderThanLedger(_ entries: JournalEntries, of voter: ValidatorIndex, in epoch: Epoch) -> Bool {
    var remembered: View = 0
    for entry in entries.consensus {
      switch entry {
      case .vote(let vote): if vote.voter == voter { remembered = max(remembered, vote.view) }
      case .floor(let view): remembered = max(remembered, view)
      default: break
      }
    }
    return lastBallot(of: voter, in: epoch).view > remembered
  }

  /// The last vote of a node, but for an Attest, that its ledger shows.
  func lastBallot(of voter: ValidatorIndex, in epoch: Epoch) -> OwnBallot {
    var last = OwnBallot(voter: voter, view: 0, epoch: epoch)
    if let ballot, ballot.voter == voter, ballot.epoch == epoch { last = ballot }
    last.note(head?.certificate)
    last.note(head?.stateCertificate)
    return last
  }
}

extension [JournalRecord] {
  /// The highest view in which these records prove a block to be final. Views continue across committees.
  var finalView: View {
    var highest: View = 0
    for case .consensus(.certificate(let certificate)) in self where certificate.provesFinality {
      highest = Swift.max(highest, certificate.view)
    }
    return highest
  }
}

extension LedgerState {
  /// With the journal, what a replica is made from.
  public func recovery(journal: [JournalRecord], amnesiac: Bool) -> Recovery {
    var recovery = Recovery(
      head: head, history: history, journal: journal, amnesiac: amnesiac, recentRoots: recentRoots, ballot: ballot)
    recovery.genesis = genesis
    return recovery
  }
}

/// What a journal holds for each of the machines.
struct JournalEntries {
  var consensus: [JournalEntry] = []
  var lanes: [LaneJournalEntry] = []

  init() {}

  /// What the journal says of one committee. What a later one left in it is kept apart: it counts when the ledger has come
  /// that far again.
  init(_ records: [JournalRecord], of epoch: Epoch) {
    var current: Epoch = 0
    for record in records {
      switch record {
      case .epoch(let next): current = next
      case .consensus(let entry): if current == epoch { consensus.append(entry) }
      case .lane(let entry): if current == epoch { lanes.append(entry) }
      case .groupCertificate: break
      }
    }
  }

  /// Above every view in which forgotten votes may have been cast; 0 where none were.
  var floor: View {
    consensus.reduce(0) { highest, entry in if case .floor(let view) = entry { max(highest, view) } else { highest } }
  }

  /// The last word on whether votes were forgotten.
  var saysAmnesiac: Bool {
    for case .amnesiac(let state) in consensus.reversed() { return state }
    return false
  }
}
