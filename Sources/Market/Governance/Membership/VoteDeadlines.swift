// When each vote that still lacks a quorum lapses (VOTE-1 of docs/spec/protocol/validators.md).
//
// An approval answers the facts of its day. Without an end, one validator could complete a forgotten vote a year later.

public import Ledger
public import Primitives
public import Wire

/// Something for which validators gather approvals.
public enum OpenVote: TableKey {
  case change(ChangeID)
  /// Of the candidate or standby with this identity key (H7).
  case nomination(PublicKey)
  case dismissal(PublicKey)

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .change(let id):
      writer.write(UInt8(0))
      writer.write(id)
    case .nomination(let key):
      writer.write(UInt8(1))
      writer.write(key)
    case .dismissal(let key):
      writer.write(UInt8(2))
      writer.write(key)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .change(try reader.read())
    case 1: self = .nomination(try reader.readBytes32())
    case 2: self = .dismissal(try reader.readBytes32())
    default: throw reader.invalid("open vote")
    }
  }
}

/// The outcome of a nomination or a dismissal that has lapsed. A change has a `ChangeOutcome` instead.
public struct LapsedVote: TableRecord, Hashable {
  /// Of the candidate or standby.
  public let name: String
  public let height: Height

  init(name: String, at height: Height) {
    self.name = name
    self.height = height
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(name)
    writer.write(height)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    name = try reader.readString(limit: Validator.nameBytesMax)
    height = try reader.readOrdinal()
  }
}

/// Holds one deadline for each open vote. It learns of votes at the end of a block, so those that were open before the
/// upgrade to version 7 get theirs like new ones.
public struct VoteDeadlines: StateTables {
  private struct Deadline: TableRecord {
    let time: Timestamp

    init(time: Timestamp) { self.time = time }
    func encode(to writer: inout WireWriter) { writer.write(time) }
    init(from reader: inout WireReader) throws(WireError) { time = try reader.read() }
  }

  private var deadlines: Table<OpenVote, Deadline> = Table(id: GovernanceTable.voteDeadlines, since: 7)
  private var outcomes: Table<OpenVote, LapsedVote> = Table(id: GovernanceTable.lapsedVotes, since: 7)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&deadlines), visitor.list(&outcomes))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// The time from which the vote takes no more approvals; nil if it is not open.
  public subscript(vote: OpenVote) -> Timestamp? { deadlines[vote]?.time }

  /// The latest nominations and dismissals that have lapsed, oldest first.
  public var lapsed: [(vote: OpenVote, outcome: LapsedVote)] {
    let found = outcomes.sortedKeys().compactMap { vote in outcomes[vote].map { (vote: vote, outcome: $0) } }
    return found.sorted { $0.outcome.height < $1.outcome.height }
  }

  /// First of a block: removes and returns the votes whose time is up.
  mutating func takeOverdue(at time: Timestamp) -> [OpenVote] {
    guard deadlines.count > 0, !Mutant.has(.openVoteNeverLapses) else { return [] }
    let overdue = deadlines.sortedKeys().filter { self[$0] ?? .max <= time }
    for vote in overdue { deadlines.remove(vote) }
    return overdue
  }

  mutating func note(_ outcome: LapsedVote, of vote: OpenVote) {
    outcomes.put(outcome, for: vote)
    for (oldest, _) in lapsed.dropLast(GovernanceLimits.maxOutcomes) { outcomes.remove(oldest) }
  }

  /// Last of a block: gives each new vote its deadline, and forgets those that have ended.
  mutating func endBlock(changes: ChangeQueue, standbys: StandbyPool, at time: Timestamp) {
    let weekLater = time.saturatingAdding(GovernanceLimits.voteLifetime)
    var open: [OpenVote] = []
    for (id, record) in changes.all where record.approvedAt == nil {
      open.append(.change(id))
      let halfNotice = record.change.timedUpgrade?.lapse(proposedAt: time)
      start(.change(id), until: min(weekLater, halfNotice ?? .max))
    }
    for vote in standbys.openVotes {
      open.append(vote)
      start(vote, until: weekLater)
    }
    guard deadlines.count > open.count else { return }
    for vote in deadlines.sortedKeys() where !open.contains(vote) { deadlines.remove(vote) }
  }

  private mutating func start(_ vote: OpenVote, until time: Timestamp) {
    guard !deadlines.contains(vote) else { return }
    deadlines.put(Deadline(time: time), for: vote)
    outcomes.remove(vote)
  }

  mutating func removeAll() {
    for vote in deadlines.sortedKeys() { deadlines.remove(vote) }
  }
}
