// Replaces a node's receipt by what its proof shows.

import APIModel
import ChainModel
import ClearingModel
import Platform
import Primitives
import Verifier
import Wire

struct ReceiptProof {
  /// A client ID is remembered for 211 s, and the two nonces can each be at another end of their window of 210 s. Later, the
  /// same request is a new one, which an old receipt does not answer.
  private static let repetitionDelayMax: Int64 = 421 * Duration64.second

  private let claimed: ReceiptDocument
  private let proven: ReceiptDocument
  /// The transaction of the receipt, if the proof carries it.
  private let signed: Transaction?

  /// Throws unless the group has signed this outcome, and it settles what became of its transaction.
  init(_ answer: [UInt8], chain: Digest, key: TrustedKey) throws {
    let report = try ProofVerifier(chain: chain, trusting: key).verify(answer)
    guard report.kind == .receipt else { throw NodeError("it is not a receipt") }
    claimed = try JSONText.read(ReceiptDocument.self, answer)
    proven = try report.values(as: ReceiptDocument.self)
    // Anybody can submit a copy of a transaction that has executed, and prove that the copy was rejected.
    if let code = proven.rejectionOfCopy {
      throw NodeError("a copy was rejected as \(code.name), but the transaction may have executed before")
    }
    signed = proven.inclusion?.signed.flatMap { Hex.decode($0) }
      .flatMap { try? WireReader.decode(Transaction.self, from: $0) }
  }

  /// For whoever looks a transaction up, and may not know what it asked. Only the payments that the proof shows are in it.
  func receipt(of hash: Digest) throws -> ReceiptDocument {
    guard proven.transaction == hash.hex else { throw Self.ofAnother }
    return receipt(claimedPayments: [])
  }

  /// For the sender. The node's further payments, whose amounts are in the block's events, repeat what is proven to have executed.
  func receipt(answering sent: Transaction, hash: Digest) throws -> ReceiptDocument {
    guard proven.transaction == hash.hex || isRepeated(by: sent) else { throw Self.ofAnother }
    return receipt(claimedPayments: claimed.payments ?? [])
  }

  private static var ofAnother: NodeError { NodeError("it is the receipt of another transaction") }

  /// A repeated client ID is answered with the receipt of the first transaction. One that was not admitted has left the ID
  /// free, and could be anybody's imitation.
  private func isRepeated(by sent: Transaction) -> Bool {
    guard proven.showsAdmission, sent.clientID != nil, let first = signed else { return false }
    return first.clientID == sent.clientID && first.account == sent.account && first.mode == sent.mode
      && first.actions == sent.actions
      && Nonce.time(of: sent.nonce) <= Nonce.time(of: first.nonce).saturatingAdding(Self.repetitionDelayMax)
  }

  private func receipt(claimedPayments: [PaymentDocument]) -> ReceiptDocument {
    var receipt = proven
    receipt.adoptExplanations(of: claimed)
    guard proven.status == "final", let signed else { return receipt }
    let refused = Set((proven.refused ?? []).map { Int($0.action) })
    let payments = signed.actions.indices.filter { !refused.contains($0) }.compactMap { index in
      Self.transfer(at: index, of: signed) ?? claimedPayments.first { $0.action == index }
    }
    if !payments.isEmpty { receipt.payments = payments }
    return receipt
  }

  /// The payment that a recipient would check.
  private static func transfer(at index: Int, of transaction: Transaction) -> PaymentDocument? {
    guard case .transfer(let recipient, let amount) = transaction.actions[index] else { return nil }
    return PaymentDocument(
      action: index, kind: .transfer, amount: money(amount),
      account: transaction.account.hex, recipient: recipient.hex)
  }
}

extension ReceiptDocument {
  /// This receipt's rejection, if a copy of a transaction that has executed would get the same. An expired or used firm quote
  /// has such a code too, but is refused after the transaction was admitted.
  var rejectionOfCopy: RejectionCode? {
    guard status == "rejected", sealed == nil, !showsAdmission else { return nil }
    return RejectionCode.ofCopies.first { $0.name == error?.code }
  }

  /// Whether the outcome in this receipt's proof got as far as the actions. That uses up the nonce and the client ID.
  fileprivate var showsAdmission: Bool {
    guard let bytes = inclusion.flatMap({ Hex.decode($0.outcome) }),
      let outcome = try? WireReader.decode(TransactionOutcome.self, from: bytes)
    else { return false }
    return outcome.status == .executed || !outcome.errors.isEmpty
  }

  fileprivate var inclusion: ReceiptInclusionDocument? { proof?.earlierReceipt ?? proof?.receipt }

  /// Whether this receipt says only that a transaction is on its way, which no proof can show.
  var claimsNoOutcome: Bool {
    ["accepted", "queued"].contains(status) && height == nil && error == nil && proof == nil && payments == nil
      && withdrawals == nil && orders.isEmpty && fills.isEmpty
  }
}
