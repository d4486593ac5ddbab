// The network's side of custody, read from one node. No read is older than the one before it.

import APIModel
import ChainModel
import ClearingModel
import Client
import Ledger
import Platform
import Primitives
import Wire

struct Books {
  /// Open withdrawals in one state, in ascending order.
  struct Page {
    let withdrawals: [(number: UInt64, record: WithdrawalRecord)]
    let time: Timestamp
    /// Where the next page begins. Nil for the last.
    let next: UInt64?
  }

  private static let attestationsTable: TableID = TableID(50)
  private static let sourcesTable: TableID = TableID(51)
  private static let timeout: Duration = .seconds(10)
  /// A node lists this many withdrawals at once.
  private static let pageSize: Int = 1_000

  private let api: NodeAPI
  private var height: Height = 0
  /// How long the node has taken to answer so far.
  private(set) var readingTime: Instant = 0

  init(_ api: NodeAPI) { self.api = api }

  /// The source's withdrawals among the next open ones. This read is linearizable, so it fails without a quorum.
  mutating func page(from first: UInt64, of source: SourceID) async throws(CommandFailure) -> Page {
    let path = RequestPath("withdrawals").with("from", String(first))
    let began = Clock.monotonic
    let list = try await api.read(WithdrawalsDocument.self, at: path, timeout: Self.timeout)
    readingTime += Clock.monotonic - began
    height = max(height, list.height)
    let numbers = list.withdrawals.prefix(Self.pageSize).filter { $0.source == source }.map(\.withdrawal)
    // Only the records have the exact bytes of which the vault makes an ID.
    let answer = try await read([.totals] + numbers.map { RecordName(ClearingTable.withdrawals, WithdrawalKey($0)) })
    var withdrawals: [(number: UInt64, record: WithdrawalRecord)] = []
    for (number, value) in zip(numbers, answer.values.dropFirst()) {
      if let record: WithdrawalRecord = try Self.decode(value) { withdrawals.append((number, record)) }
    }
    let last = list.withdrawals.prefix(Self.pageSize).last?.withdrawal ?? 0
    let hasMore = list.withdrawals.count >= Self.pageSize && (first..<UInt64.max).contains(last)
    return Page(withdrawals: withdrawals, time: answer.time, next: hasMore ? last + 1 : nil)
  }

  mutating func holdings(of source: SourceID) async throws(CommandFailure) -> Holdings {
    let answer = try await read([.totals, RecordName(Self.sourcesTable, SourceKey(source))])
    guard let totals: TotalsRecord = try Self.decode(answer.values[0]) else {
      throw NodeAPI.failure(.malformed("it lacks the totals"))
    }
    let record: SourceRecord = try Self.decode(answer.values[1]) ?? SourceRecord()
    return Holdings(
      held: Int128(totals.deposits) - Int128(totals.withdrawals), deposits: record,
      isFull: totals.nextAccount >= Limits.maxAccounts, time: answer.time)
  }

  /// Those of the accounts that the house does not have.
  mutating func missing(_ accounts: [AccountID]) async throws(CommandFailure) -> Set<AccountID> {
    guard !accounts.isEmpty else { return [] }
    let answer = try await read(accounts.map { RecordName(ClearingTable.accounts, AccountKey($0)) })
    return Set(zip(accounts, answer.values).filter { $1 == nil }.map(\.0))
  }

  /// Leaves out what this key has attested recently, and is only waiting for a quorum.
  mutating func unsent(_ attestations: [Attestation], by key: PublicKey) async throws(CommandFailure) -> [Attestation] {
    let answer = try await read(attestations.map { RecordName(Self.attestationsTable, $0.key) })
    var unsent: [Attestation] = []
    for (attestation, value) in zip(attestations, answer.values) {
      let waiting: AttestationsRecord? = try Self.decode(value)
      if !Verdicts.stands(attestation, by: key, in: waiting, at: answer.time) { unsent.append(attestation) }
    }
    return unsent
  }

  private mutating func read(_ names: [RecordName]) async throws(CommandFailure) -> RecordValues {
    let began = Clock.monotonic
    let answer = try await api.records(names, atLeast: height, timeout: Self.timeout)
    readingTime += Clock.monotonic - began
    height = max(height, answer.height)
    return answer
  }

  private static func decode<Value: WireDecodable>(_ bytes: [UInt8]?) throws(CommandFailure) -> Value? {
    guard let bytes else { return nil }
    do {
      return try WireReader.decode(Value.self, from: bytes)
    } catch {
      throw CommandFailure(.failed, "a record does not decode: \(error)", hint: "run the same release as the node")
    }
  }
}
