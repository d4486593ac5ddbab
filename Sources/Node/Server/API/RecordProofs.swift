// Proofs of records: their bytes, their paths in the state tree, and the certificate of its root.

import APIModel
import Clearing
import CommitteeKey
import Consensus
import Execution
import Governance
import HTTPTypes
import Hummingbird
import Ledger
import Node
import Outage
import Platform
import Primitives
import Replica
import SealQueue
import Storage
import Threshold
import Wire

/// Proven bytes of some records at one height, before the certificate of that height is at hand.
struct RecordProofs: Sendable {
  struct Item: Sendable {
    var table: TableID
    var key: [UInt8]
    var value: [UInt8]?
    var proof: StateProof

    var document: ProofDocument.Record {
      ProofDocument.Record(
        table: Int(table.rawValue), key: Hex.encode(key), value: value.map { Hex.encode($0) },
        path: Hex.encode(proof.wireBytes))
    }
  }

  var height: Height
  var stateRoot: Digest
  var items: [Item]
  var solvency: ProofDocument.Solvency?
  var totals: Item?
  /// They must not be served: see `isPremature(_:in:)`.
  var isPremature: Bool = false

  init(of replica: Replica) {
    (height, stateRoot, items) = (replica.finalHeight, replica.finalRoot, [])
  }

  /// An account's own record, and those of the positions, open orders and triggers that the view shows.
  static func account(_ view: AccountView, in replica: inout Replica) -> RecordProofs {
    var proofs = RecordProofs(of: replica)
    let id = view.account
    proofs.add(replica.clearing.market.portfolios.tables.accounts, AccountKey(id), replica)
    proofs.addNames(replica)
    for position in view.positions {
      proofs.add(replica.clearing.market.portfolios.tables.positions, PositionKey(id, position.instrument), replica)
      // A perpetual's break-even price also follows from its funding total.
      if position.instrument.isPerpetual {
        proofs.add(replica.clearing.market.funding.table, position.instrument, replica)
      }
    }
    for order in view.orders { proofs.add(replica.clearing.trading.tables.orders, OrderKey(order.id), replica) }
    for trigger in view.triggers { proofs.add(replica.clearing.trading.tables.triggers, OrderKey(trigger.id), replica) }
    if let record = replica.clearing.solvency, let path = replica.solvencyPath(of: id) {
      proofs.add(replica.clearing.custody.tables.solvency, SingletonKey(), replica)
      proofs.solvency = ProofDocument.Solvency(record, path)
    }
    return proofs
  }

  static func order(_ id: OrderID, in replica: Replica) -> RecordProofs {
    var proofs = RecordProofs(of: replica)
    proofs.add(replica.clearing.trading.tables.orders, OrderKey(id), replica)
    proofs.addNames(replica)
    return proofs
  }

  static func instrument(_ id: InstrumentID, in replica: Replica) -> RecordProofs {
    var proofs = RecordProofs(of: replica)
    proofs.add(replica.clearing.trading.tables.instruments, id, replica)
    proofs.addNames(replica)
    return proofs
  }

  /// The record by which a withdrawal is paid elsewhere.
  static func withdrawal(_ number: UInt64, in replica: Replica) -> RecordProofs {
    var proofs = RecordProofs(of: replica)
    proofs.add(replica.clearing.custody.tables.withdrawals, WithdrawalKey(number), replica)
    guard let record = replica.clearing.withdrawal(number), record.payableFrom != record.requested else {
      return proofs
    }
    proofs.isPremature = isPremature(record, in: replica)
    proofs.add(replica.clearing.market.log.table, SingletonKey(), replica)
    proofs.totals = proofs.items.popLast()
    return proofs
  }

  /// CUSTODY-9: whether released verifiers would accept a withdrawal that can still be deferred and cancelled. That happens only
  /// in a waiting block of version 2.
  static func isPremature(_ record: WithdrawalRecord, in replica: Replica) -> Bool {
    record.isAuthorised(at: replica.finalBlock.header.timestamp) && !record.isAuthorised(at: replica.clearing.timestamp)
  }

  /// The records of `ReliabilityRecords`; nil if the underlying has none yet.
  static func reliability(of underlying: UnderlyingID, in replica: Replica) -> RecordProofs? {
    let outages = replica.clearing.market.oracle.tables.outages
    guard let gaps = outages.gaps(of: underlying), let history = outages.history(of: underlying),
      let addOn = outages.addOn(of: underlying)
    else { return nil }
    var proofs: RecordProofs = RecordProofs(of: replica)
    let key: UnderlyingKey = UnderlyingKey(underlying)
    proofs.add(OutageTable.gaps, key, value: gaps.wireBytes, replica)
    proofs.add(OutageTable.history, key, value: history.wireBytes, replica)
    proofs.add(OutageTable.addOns, key, value: addOn.wireBytes, replica)
    proofs.add(replica.clearing.market.oracle.tables.feeds, FeedKey(underlying), replica)
    proofs.add(replica.clearing.market.log.table, SingletonKey(), replica)
    if let maximum = replica.clearing.parameterRecord(.outageMostPpm) {
      proofs.add(GovernanceTable.parameters, Parameter.outageMostPpm, value: maximum.wireBytes, replica)
    }
    proofs.addNames(replica)
    return proofs
  }

  /// The records of `SealingRecords`, or their absence.
  static func sealing(in replica: Replica) -> RecordProofs {
    var proofs: RecordProofs = RecordProofs(of: replica)
    proofs.add(replica.system.tables.committeeKeys.published, KeyPurpose.sealing, replica)
    for parameter in SealingRecords.parameters {
      let value: [UInt8]? = replica.clearing.parameterRecord(parameter)?.wireBytes
      proofs.add(GovernanceTable.parameters, parameter, value: value, replica)
    }
    // The queue reads as its default value both before its first record and when that record has the default value.
    let isStored: Bool = replica.tree.proof(table: SealQueueTable.status, key: SingletonKey().wireBytes).end == .record
    proofs.add(
      SealQueueTable.status, SingletonKey(), value: isStored ? replica.clearing.sealQueue.wireBytes : nil, replica)
    return proofs
  }

  /// The record that says which underlyings the numbers in the others mean.
  mutating func addNames(_ replica: Replica) { add(replica.system.tables.blocks, SystemKey(), replica) }

  private mutating func add<Key, Record>(_ table: Table<Key, Record>, _ key: Key, _ replica: Replica) {
    add(table.id, key, value: table[key]?.wireBytes, replica)
  }

  private mutating func add(_ table: TableID, _ key: some TableKey, value: [UInt8]?, _ replica: Replica) {
    let bytes: [UInt8] = key.wireBytes
    items.append(Item(table: table, key: bytes, value: value, proof: replica.tree.proof(table: table, key: bytes)))
  }
}

/// What records prove.
protocol ProvableDocument: Encodable, Sendable {
  var proof: ProofDocument? { get set }
}

extension AccountDocument: ProvableDocument {}
extension OrderReadDocument: ProvableDocument {}
extension InstrumentReadDocument: ProvableDocument {}
extension WithdrawalDocument: ProvableDocument {}
extension ChainReliabilityDocument: ProvableDocument {}
extension SealingDocument: ProvableDocument {}

extension APIServer {
  /// Answers with a document, and where it is asked for with the proof of its records. Then it reads until the height that
  /// was read gets a certificate of its own: one quorum may sign a later state instead, and only a certificate of exactly
  /// this state proves its records. After a halt it answers from the last certified state instead (PROOF-3).
  func answer<Document: ProvableDocument>(
    _ options: ReadOptions, _ find: @escaping @Sendable (inout Replica, ReadPoint) throws -> Document,
    proofs: @escaping @Sendable (inout Replica) throws -> RecordProofs
  ) async throws -> Response {
    guard options.wantsProof else { return APIResponse.json(try await read(options, find)) }
    return try await host.withCertificates {
      try await answerWithProof(options) { (try find(&$0, $1), try proofs(&$0)) }
    }
  }

  private func answerWithProof<Document: ProvableDocument>(
    _ options: ReadOptions,
    _ prove: @escaping @Sendable (inout Replica, ReadPoint) throws -> (document: Document, proofs: RecordProofs)
  ) async throws -> Response {
    let deadline = Clock.monotonic + Self.readTimeout
    while true {
      let newest = try await read(options, prove)
      let isHalted = try await isBeyondCertificates(options)
      if !newest.proofs.isPremature, !isHalted, let response = try await finish(newest.document, newest.proofs) {
        return response
      }
      guard isHalted || Clock.monotonic >= deadline else {
        // A node can hold a later certificate before it has executed that block, so nothing above may have waited.
        try await Task.sleep(for: .milliseconds(newest.proofs.isPremature ? 5 : 2))
        continue
      }
      if let earlier = try await readLastCertified(options, prove), !earlier.proofs.isPremature,
        let response = try await finish(earlier.document, earlier.proofs)
      {
        return response
      }
      throw newest.proofs.isPremature ? Self.undecided : Self.notCertified(newest.proofs.height)
    }
  }

  static func notCertified(_ height: Height) -> APIError {
    APIError(
      .serviceUnavailable, "notCertified", "height \(height) has no certificate of its own yet",
      hint: "Retry in a moment. If the network has halted, only what was certified before can be proven.")
  }

  static var undecided: APIError {
    APIError(
      .serviceUnavailable, "notCertified", "the withdrawal is due, but the network is waiting to open sealed orders",
      hint: "Retry in a moment.")
  }

  /// The certificate of exactly this height. Nil as soon as a later height has one instead, or after `timeout` nanoseconds.
  func ownCertificate(at height: Height, timeout: Int64) async throws -> GroupCertificate? {
    guard await host.waitProven(height, timeout: timeout) else { return nil }
    if let recent = await host.recentCertificate(at: height) { return recent }
    // It was made before this node started.
    return try host.store.certificate(at: height).map { try WireReader.decode(from: $0.bytes) }
  }

  /// Adds the certificate of exactly the height at which the records were read; nil if there is none.
  private func finish(_ document: some ProvableDocument, _ proofs: RecordProofs) async throws -> Response? {
    // The document waits for the ledger, which a height without a certificate is not worth.
    guard try await ownCertificate(at: proofs.height, timeout: Self.readTimeout) != nil,
      let certificate = try await proof(of: proofs.height), certificate.height == proofs.height
    else { return nil }
    var proven = document
    proven.proof = ProofDocument(
      records: proofs.items.map(\.document), solvency: proofs.solvency, stateRoot: proofs.stateRoot.hex,
      certificate: try await withSuccessions(certificate))
    proven.proof?.totals = proofs.totals?.document
    return APIResponse.json(proven)
  }
}
