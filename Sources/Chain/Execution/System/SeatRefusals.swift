// Which members of a new validator set have said that they could not vote (CHANGE-9 of docs/spec/protocol/validators.md).

public import Governance
public import Ledger
public import Primitives
import Sodium
public import Threshold
import Wire

/// Keeps each member's first refusal for as long as the hand-over's resharing runs.
public struct SeatRefusals: StateTables {
  private struct Record: TableRecord {
    let ceremony: Digest
    /// In the order of the recipients.
    var obstacles: [VotingObstacle?]

    init(for resharing: Ceremony) {
      ceremony = resharing.id
      obstacles = Array(repeating: nil, count: resharing.recipients.count)
    }

    func encode(to writer: inout WireWriter) {
      writer.write(ceremony)
      writer.write(UInt32(truncatingIfNeeded: obstacles.count))
      for obstacle in obstacles { writer.write(obstacle) }
    }

    init(from reader: inout WireReader) throws(WireError) {
      ceremony = try reader.readBytes32()
      obstacles = []
      for _ in 0..<(try reader.readCount(limit: Frost.participantsMax)) { obstacles.append(try reader.readOptional()) }
    }
  }

  /// A lane carries its owner's refusal and a newcomer's, so a block checks this many signatures for each lane at most.
  private static let checksPerLane: Int = 2

  private var table: Table<SystemKey, Record> = Table(id: TableID(133), limit: 1, since: 6)

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&table) }

  /// What the recipient with this identity key has said in `resharing`.
  public func obstacle(of key: PublicKey, in resharing: Ceremony) -> VotingObstacle? {
    guard let record = record(of: resharing), let index = resharing.recipients.firstIndex(of: key) else { return nil }
    return record.obstacles[index]
  }

  /// Takes a block's refusals in the order of the chain. Anything invalid is ignored.
  mutating func take(
    _ refusals: [(lane: ValidatorIndex, refusal: SeatRefusal)], in resharing: Ceremony, scheme: SignatureScheme
  ) {
    var checks: [ValidatorIndex: Int] = [:]
    for (lane, refusal) in refusals where checks[lane, default: 0] < Self.checksPerLane {
      guard let key = refusal.claimedSender(in: resharing), obstacle(of: key, in: resharing) == nil else { continue }
      checks[lane, default: 0] += 1
      guard refusal.isSigned(by: key, scheme: scheme) || Mutant.has(.refusalUnsigned) else { continue }
      var record = record(of: resharing) ?? Record(for: resharing)
      record.obstacles[Int(refusal.sender) - 1] = refusal.obstacle
      table.put(record, for: SystemKey())
    }
  }

  /// Why `resharing` has failed, in which the recipients `absent` were silent. If a newcomer is among them, only its own
  /// refusal counts, because the attempt would have failed whatever the others did.
  func failure(of resharing: Ceremony, absent: [PublicKey]) -> ChangeFailure {
    let newcomers = absent.filter(resharing.isNewcomer)
    for key in newcomers.isEmpty ? absent : newcomers {
      if let obstacle = obstacle(of: key, in: resharing) { return .cannotVote(key, obstacle) }
    }
    return absent.isEmpty ? .tooFewDealings : .absent(absent)
  }

  /// Forgets the refusals unless they belong to the ceremony that is running.
  mutating func keep(onlyOf running: Digest?) {
    if let stored = table[SystemKey()]?.ceremony, stored != running { table.remove(SystemKey()) }
  }

  private func record(of resharing: Ceremony) -> Record? {
    table[SystemKey()].flatMap {
      $0.ceremony == resharing.id && $0.obstacles.count == resharing.recipients.count ? $0 : nil
    }
  }
}
