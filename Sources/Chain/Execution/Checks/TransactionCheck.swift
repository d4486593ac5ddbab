// Decoding and signature verification of transactions: the one costly step that needs nothing but the bytes, so hosts
// run it wherever a core is free.

public import Clearing
public import Primitives
import SealQueue
public import Sodium
import Threshold
import Wire

extension TransactionCheck {
  /// What the engine is told about one transaction of a batch. Deterministic: bytes that do not decode, belong to
  /// another chain or carry a wrong signature give the same verdict on every node.
  ///
  /// VER-2: `rules` are those of the committee whose lane holds it. What a later version introduced does not decode, exactly as
  /// on a node that does not know that version.
  public static func run(
    _ bytes: [UInt8], chain: Digest, scheme: SignatureScheme, rules: ProtocolRules = .newest
  ) -> TransactionInput {
    run(all: [bytes], chain: chain, scheme: scheme, rules: rules)[0]
  }

  /// The result of `run` for each transaction, in order. The signatures are verified together, which is faster.
  public static func run(
    all batch: [[UInt8]], chain: Digest, scheme: SignatureScheme, rules: ProtocolRules = .newest
  ) -> [TransactionInput] {
    let transactions: [Transaction?] = batch.map { decode($0, rules: rules) }
    let verdicts: [Bool] = verifySigners(of: transactions, decodedFrom: batch, chain: chain, scheme: scheme)
    let hashes: [Digest] = hashes(of: batch)
    return batch.indices.map { index in
      let hash: Digest = hashes[index]
      guard let transaction = transactions[index], verdicts[index], hasValidQuotes(transaction, scheme: scheme) else {
        return TransactionInput(hash: hash, transaction: transactions[index], signatureValid: false, rules: rules)
      }
      return TransactionInput(
        hash: hash, transaction: transaction, signatureValid: true,
        evidence: EvidenceCheck.verdict(on: transaction, chain: chain, scheme: scheme, rules: rules), rules: rules,
        isSealValid: hasValidSeal(transaction))
    }
  }

  /// Roughly how many signature checks `run` costs for these bytes, without decoding them. Firm quotes are not counted.
  public static func cost(of bytes: [UInt8]) -> Int {
    // The version, three keys, the nonce and the expiry come first. Then: an optional client id, the mode, a count and a tag.
    let flag: Int = 1 + 3 * 32 + 2 * 8
    guard bytes.count > flag + SealedPayload.overheadBytes else { return 1 }
    return bytes[flag + (bytes[flag] == 0 ? 6 : 14)] == ActionTag.sealed.rawValue ? 12 : 1
  }

  /// Vector lanes pay only when most of them are filled.
  private static func hashes(of batch: [[UInt8]]) -> [Digest] {
    guard batch.count >= 4 else { return batch.map { hash(of: $0) } }
    var lanes: Blake2bBatch = Blake2bBatch(capacity: batch.count)
    for bytes in batch { bytes.withUnsafeBytes { lanes.add($0) } }
    return lanes.finish()
  }

  private static func decode(_ bytes: [UInt8], rules: ProtocolRules) -> Transaction? {
    guard !KeyMessageEnvelope.isOne(bytes) else { return nil }
    return try? WireReader.decode(
      Transaction.self, from: bytes, rules: Mutant.has(.prematureActionAccepted) ? .newest : rules)
  }

  /// Whether each transaction decoded, belongs to this chain and was signed by its signer.
  private static func verifySigners(
    of transactions: [Transaction?], decodedFrom batch: [[UInt8]], chain: Digest, scheme: SignatureScheme
  ) -> [Bool] {
    var signed: [SignedMessage] = []
    signed.reserveCapacity(transactions.count)
    for case (let transaction?, let bytes) in zip(transactions, batch) where transaction.chain == chain {
      signed.append(
        SignedMessage(transaction.signature, transaction.signingBytes(decodedFrom: bytes), by: transaction.signer))
    }
    let verdicts: [Bool] = scheme.verify(all: signed)
    if verdicts.count == transactions.count { return verdicts }
    var remaining: IndexingIterator<[Bool]> = verdicts.makeIterator()
    return transactions.map { $0?.chain == chain && remaining.next() == true }
  }

  /// SEAL-5: runs only after the signer's check, like the quotes'.
  private static func hasValidSeal(_ transaction: Transaction) -> Bool {
    guard let envelope = transaction.envelope, let payload = SealedPayload(envelope.payload) else { return false }
    return payload.isValid(label: transaction.label(for: envelope.key).wireBytes, key: envelope.key)
  }

  /// Stops at the first bad quote, and runs only after the signer's check, so that a forgery costs one verification.
  private static func hasValidQuotes(_ transaction: Transaction, scheme: SignatureScheme) -> Bool {
    transaction.firmQuotes.allSatisfy { scheme.verify($0.signature, $0.signingBytes, by: $0.signer) }
  }
}
