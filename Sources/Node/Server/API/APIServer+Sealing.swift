// `GET /v1/sealing`, and the lookup of envelopes that have no receipt yet.

import APIModel
import Clearing
import CommitteeKey
import Execution
import Governance
import Hummingbird
import Ledger
import Node
import Primitives
import Replica
import SealQueue
import Storage
import Threshold
import Wire

extension APIServer {
  func sealing(_ request: Request) async throws -> Response {
    try await answer(
      try ReadOptions(request),
      { replica, point in
        let key: ThresholdKey? = replica.system.sealingKeys.active
        let records: SealingRecords = SealingRecords(
          key: key.map { PublishedKey($0) }, queue: replica.clearing.sealQueue
        ) {
          replica.clearing.parameter($0)
        }
        return SealingDocument(
          records, obstacle: Self.obstacleToSealing(in: replica), committee: replica.clearing.committeeNumber,
          holders: key.map { KeysDocument.Key($0).holders }, at: point)
      }, proofs: { RecordProofs.sealing(in: $0) })
  }

  private static func obstacleToSealing(in replica: Replica) -> SealingDocument.Reason? {
    guard replica.clearing.rules.allowsSealedOrders else { return .notActive }
    return replica.keySchedule.settings.isOn ? nil : .noGroupKey
  }

  /// The envelope, if it is queued or locked in this node's final state.
  func pendingEnvelope(_ input: TransactionInput) async throws -> PendingEnvelope? {
    guard input.signatureValid, input.transaction?.envelope != nil else { return nil }
    let hash: Digest = input.hash
    // A read of the final state pauses execution, which a new envelope must not do.
    guard try await host.readSpeculative({ $0.clearing.queuedEnvelope(hash) != nil }) else { return nil }
    return try await host.readLocal { PendingEnvelope(hash, in: $0.clearing) }
  }

  /// The same in the ledger's state. The ledger may move on during and after the call, so look for a receipt afterwards.
  func storedEnvelope(_ hash: Digest, in view: LedgerView? = nil) throws -> PendingEnvelope? {
    let ledger: any LedgerStore = view ?? host.store
    guard let bytes = try ledger.record(table: SealQueueTable.envelopes, key: QueuedEnvelopeKey(hash).wireBytes)
    else { return nil }
    let status: SealQueueRecord? = try ledger.record(table: SealQueueTable.status, key: SingletonKey().wireBytes)
      .map { try WireReader.decode(SealQueueRecord.self, from: $0) }
    return PendingEnvelope(try WireReader.decode(QueuedEnvelope.self, from: bytes), lock: status?.lock)
  }
}
