// Sends an attester's verdicts to the network, and counts them.

import APIModel
import ClearingModel
import Client
import Logging
import Platform
import Primitives

struct AttestationSender {
  /// The label of `novation_vault_attestations_total`.
  enum Kind: String, CaseIterable { case deposit, paid, unpaid }

  private static let perTransaction: Int = 256
  private static let lifetimeSeconds: Int64 = 10
  /// What the last attester hears when the others have already made a quorum.
  private static let overtaken: [String] = [
    RejectionCode.duplicateReference.name, RejectionCode.unknownWithdrawal.name,
  ]

  private let key: any KeyHolder
  private let log: Logger
  /// Those that the network has accepted.
  private(set) var counts: [Kind: Int] = [:]

  init(key: any KeyHolder, log: Logger) {
    self.key = key
    self.log = log
  }

  /// Sends those that the network does not have from this key. One that is refused holds up no other, and is thrown at the end.
  mutating func send(_ attestations: [Attestation], terms: NetworkTerms, to api: NodeAPI) async throws(CommandFailure) {
    var books = Books(api)
    var firstRefusal: CommandFailure?
    for start in stride(from: 0, to: attestations.count, by: Self.perTransaction) {
      let unsent = try await books.unsent(Array(attestations[start...].prefix(Self.perTransaction)), by: key.publicKey)
      guard !unsent.isEmpty else { continue }
      let refusals = try await submit(unsent, terms: terms, to: api)
      for (index, attestation) in unsent.enumerated() {
        guard let code = refusals[index] else {
          note(attestation)
          continue
        }
        guard firstRefusal == nil, !Self.overtaken.contains(code) else { continue }
        firstRefusal = CommandFailure(.failed, "the network refuses to hear that \(attestation.sentence): \(code)")
      }
    }
    if let firstRefusal { throw firstRefusal }
  }

  /// Returns the codes of the refused ones, by their index.
  private func submit(_ attestations: [Attestation], terms: NetworkTerms, to api: NodeAPI) async throws(CommandFailure)
    -> [Int: String]
  {
    let transaction = try terms.sign(
      attestations.map { .attest($0) }, with: key, mode: .bestEffort,
      lifetime: Self.lifetimeSeconds * Duration64.second, at: api.now())
    let result = await api.submit(
      transaction.bytes, hash: transaction.hash, wait: .final, timeoutSeconds: Self.lifetimeSeconds,
      isFirstAttempt: true)
    if let failure = result.failure { throw CommandFailure(failure.code, "cannot attest: \(failure.message)") }
    var refusals: [Int: String] = [:]
    for refusal in result.receipt.refused ?? [] { refusals[Int(refusal.action)] = printable(refusal.error.code) }
    return refusals
  }

  private mutating func note(_ attestation: Attestation) {
    let kind: Kind =
      switch attestation {
      case .deposit: .deposit
      case .payment(_, let paid): paid ? .paid : .unpaid
      }
    counts[kind, default: 0] += 1
    log.info("attested that \(attestation.sentence)")
  }
}

extension Attestation {
  fileprivate var sentence: String {
    switch self {
    case .deposit(_, let number, let account, let amount):
      let usd = HumanText.decimal(Decimal.format(amount, scale: Decimal.moneyScale))
      return "deposit \(number) is \(usd) USD for \(account.hex)"
    case .payment(let number, let paid): return "withdrawal \(number) was \(paid ? "paid" : "not paid")"
    }
  }
}
