// The lane entries, state records and stored secrets of committee keys.

import CommitteeKey
import Execution
import Ledger
import Primitives
import Sodium
import Threshold
import Wire

/// Four members make a key, and one reports its share as lost, which starts a second ceremony.
private struct CommitteeKeySample: Sendable {
  static let made: CommitteeKeySample = CommitteeKeySample()
  static let empty: CommitteeKeySchedule = CommitteeKeySchedule(
    purpose: .sealing, chain: Market.chain, scheme: .standIn)

  /// The schedule after each block.
  private(set) var schedules: [CommitteeKeySchedule] = []
  private(set) var entries: [CommitteeKeyEntry] = []
  private(set) var secrets: [[UInt8]] = []

  static func block(_ height: Height, time: Timestamp = 0) -> CommitteeKeyBlock {
    CommitteeKeyBlock(moment: ChainMoment(height: height, time: time), members: KeyMembers(Market.validators))
  }

  init() {
    let seeds: SeedSource = SeedSource(SecretBytes(count: 32))
    let keepers: [ShareKeeper] = Market.validators.map { _ in ShareKeeper() }
    var holders: [CommitteeKeyHolder] = zip(Market.validators, keepers).map {
      CommitteeKeyHolder(purpose: .sealing, signer: .standIn($0), keeper: $1)
    }
    var schedule: CommitteeKeySchedule = Self.empty
    var block: CommitteeKeyBlock = Self.block(1)
    for height: Height in 2...10 {
      schedule.advance(block)
      schedules.append(schedule)
      block = Self.block(height)
      for lane in holders.indices {
        if holders[lane].follow(schedule, seeds: seeds), lane == 0 {
          secrets.append(keepers[0].contents.withBytes { Array($0) })
        }
        for message in holders[lane].messages(in: schedule, at: block.moment) {
          block.messages.append(LaneKeyMessage(lane: ValidatorIndex(lane), message: message))
          if lane == 0 { entries.append(.message(.sealing, message)) }
        }
      }
      guard let key = schedule.active, key.lostShares.isEmpty else { continue }
      let report: LostShareReport = LostShareReport(
        purpose: .sealing, key: key.publicKey, signedBy: .standIn(Market.validators[0]))
      block.reports.append((Market.validators[0], report))
      entries.append(.lostShare(report))
    }
  }

  /// The records of the last schedule, which has both a key and a ceremony.
  var records: [RecordChange] {
    var tables: CommitteeKeyTables = CommitteeKeyTables()
    var changes: [RecordChange] = []
    tables.store(schedules.last ?? Self.empty)
    tables.sealBlock(into: &changes)
    return changes
  }
}

extension FuzzTarget {
  static let committeeKeys: [FuzzTarget] = [
    committeeKeyEntry, committeeKeyRecord,
    decoder("published-key", { CommitteeKeySample.made.schedules.compactMap(\.active).map { PublishedKey($0) } }),
    FuzzTarget("committee-secrets", seeds: { CommitteeKeySample.made.secrets }) { bytes in
      guard let keeper = ShareKeeper(contents: SecretBytes(copying: bytes)) else { return }
      precondition(keeper.contents.withBytes { $0.elementsEqual(bytes) }, "secrets changed")
      var holder: CommitteeKeyHolder = CommitteeKeyHolder(
        purpose: .sealing, signer: .standIn(Market.validators[0]), keeper: keeper)
      for schedule in CommitteeKeySample.made.schedules.suffix(3) {
        _ = holder.follow(schedule, seeds: nil)
        _ = holder.reports(in: schedule, at: ChainMoment(height: 1, time: 0))
      }
    },
  ]

  /// One entry in the first member's lane, in every phase.
  private static let committeeKeyEntry: FuzzTarget = FuzzTarget(
    "committee-key-entry", seeds: { CommitteeKeySample.made.entries.map(\.entry) },
    run: { bytes in
      guard let entry = CommitteeKeyEntry(entry: bytes) else { return }
      precondition(
        entry.entry == bytes && KeyMessageEnvelope.decode(bytes) == nil && SuccessionVote(entry: bytes) == nil)
      var block: CommitteeKeyBlock = CommitteeKeySample.block(10)
      switch entry {
      case .message(_, let message): block.messages = [LaneKeyMessage(lane: 0, message: message)]
      case .lostShare(let report): block.reports = [(Market.validators[0], report)]
      }
      for var schedule in CommitteeKeySample.made.schedules {
        let before: PublicKey? = schedule.active?.publicKey
        schedule.advance(block)
        precondition(schedule.active?.publicKey == before, "one member changed the key")
      }
    })

  /// The first byte chooses a stored record, and the rest replaces its value. The chain then goes on from that state.
  private static let committeeKeyRecord: FuzzTarget = FuzzTarget(
    "committee-key-record",
    seeds: { CommitteeKeySample.made.records.enumerated().map { [UInt8($0.offset)] + ($0.element.value ?? []) } },
    run: { bytes in
      var tables: CommitteeKeyTables = CommitteeKeyTables()
      for (place, record) in CommitteeKeySample.made.records.enumerated() {
        let value: [UInt8] = bytes.first == UInt8(place) ? Array(bytes.dropFirst()) : record.value ?? []
        var loader: LoadRecord = LoadRecord(table: record.table, key: record.key, value: value)
        tables.visit(&loader)
        guard loader.error == nil else { return }
      }
      var schedule: CommitteeKeySchedule = CommitteeKeySample.empty
      tables.load(into: &schedule)
      for (height, time) in [(10, 0), (1000, Duration64.day), (.max, .max)] as [(Height, Timestamp)] {
        schedule.advance(CommitteeKeySample.block(height, time: time))
        tables.store(schedule)
      }
    })
}
