// The clients' side of sealed orders: makes sound and forged envelopes, and remembers what is inside each.

package import Clearing
import Execution
package import Primitives
import SealQueue
package import Sodium
import Threshold
import Wire

/// The ways to spoil an envelope. Each is signed properly by its sender.
package enum Forgery: CaseIterable {
  /// Another envelope's U in a payload of one's own, and its whole payload under one's own label.
  case copiedEphemeral, copiedPayload
  /// The sender changes the expiry after sealing.
  case alteredLabel
  case smallOrderPoint, wrongSize
  /// Encrypted to a key that is not the committee's. The envelope names that key, or the committee's.
  case foreignKey, hiddenForeignKey
  /// These have a true proof, so they are queued and opened.
  case badPadding, noise, forbiddenAction

  /// Whether admission has to refuse it.
  package var isRefused: Bool { ![.badPadding, .noise, .forbiddenAction].contains(self) }
}

/// A signed envelope, and what only its sender knows.
package struct MadeEnvelope {
  package let bytes: [UInt8]
  package let hash: Digest
  package let key: PublicKey
  let content: DecryptionBatch.Envelope
  /// What a correct opening yields; nil if it fails.
  let body: [UInt8]?
  let forgery: Forgery?

  /// An eighth of U.
  var ephemeral: [UInt8] { Array(content.payload.prefix(32)) }
}

package final class EnvelopeMaker {
  /// The encoding of a point of order 4.
  private static let smallOrderPoint: [UInt8] = [UInt8](repeating: 0, count: 32)

  private let seed: SecretBytes
  /// A key that no committee holds.
  package let foreignKey: PublicKey
  private var places: [Digest: Int] = [:]
  /// Oldest first.
  private(set) var made: [MadeEnvelope] = []

  init(random: SeededRandom) {
    var random: SeededRandom = random
    seed = SecretBytes(copying: Digest(words: (random.next(), random.next(), random.next(), random.next())).bytes)
    foreignKey = PublicKey(words: SecretScalar(seed: seed, domain: "foreign key", context: []).timesBase().words)
  }

  subscript(hash: Digest) -> MadeEnvelope? { places[hash].map { made[$0] } }

  /// `plain` is unsigned.
  package func seal(_ plain: Transaction, to key: PublicKey, by signer: Signer) -> MadeEnvelope {
    let body: [UInt8] = SealedBody.encode(plain.actions)
    return sign(plain, key, encrypt(body, for: plain, to: key), body: body, nil, by: signer)
  }

  /// `original` is the envelope that a copy is taken from.
  package func forge(
    _ forgery: Forgery, _ plain: Transaction, to key: PublicKey, by signer: Signer, copying original: MadeEnvelope
  ) -> MadeEnvelope {
    var (header, named): (Transaction, PublicKey) = (plain, key)
    var body: [UInt8]? = SealedBody.encode(plain.actions)
    switch forgery {
    case .noise: body = Array("no list of actions".utf8)
    case .forbiddenAction: body = SealedBody.encode([.transfer(to: .zero, amount: 1)])
    case .foreignKey: named = foreignKey
    default: break
    }
    var payload: [UInt8] = encrypt(body ?? [], for: plain, to: forgery == .hiddenForeignKey ? foreignKey : named)
    switch forgery {
    case .copiedEphemeral: payload.replaceSubrange(0..<32, with: original.ephemeral)
    case .copiedPayload: (payload, body) = (original.content.payload, original.body)
    case .alteredLabel: header.expiry += 1
    case .smallOrderPoint: payload.replaceSubrange(0..<32, with: Self.smallOrderPoint)
    case .wrongSize: payload.append(0)
    case .badPadding: (payload, body) = (encryptWithBadPadding(body ?? [], for: plain, to: key), nil)
    case .foreignKey, .hiddenForeignKey, .noise, .forbiddenAction: break
    }
    return sign(header, named, payload, body: body, forgery, by: signer)
  }

  private func encrypt(_ body: [UInt8], for plain: Transaction, to key: PublicKey) -> [UInt8] {
    guard let sealed = try? SealedPayload(sealing: body, label: plain.label(for: key).wireBytes, key: key, seed: seed)
    else { preconditionFailure("simulated bodies fit an envelope, and committee keys are valid") }
    return sealed.bytes
  }

  /// The padding ends with a byte that is not zero.
  private func encryptWithBadPadding(_ body: [UInt8], for plain: Transaction, to key: PublicKey) -> [UInt8] {
    guard let padded: [UInt8] = SealPadding.pad(Array(body.prefix(200))),
      let sealed = try? SealedPayload(
        sealingPadded: Array(padded.dropLast()) + [1], label: plain.label(for: key).wireBytes, key: key, seed: seed)
    else { preconditionFailure("200 bytes fit an envelope, and committee keys are valid") }
    return sealed.bytes
  }

  private func sign(
    _ header: Transaction, _ key: PublicKey, _ payload: [UInt8], body: [UInt8]?, _ forgery: Forgery?, by signer: Signer
  ) -> MadeEnvelope {
    var transaction: Transaction = header
    transaction.actions = [.sealed(Envelope(key: key, payload: payload))]
    transaction.signature = signer.sign(transaction.signingBytes)
    let bytes: [UInt8] = transaction.wireBytes
    let envelope: MadeEnvelope = MadeEnvelope(
      bytes: bytes, hash: TransactionCheck.hash(of: bytes), key: key,
      content: DecryptionBatch.Envelope(label: transaction.label(for: key).wireBytes, payload: payload), body: body,
      forgery: forgery)
    places[envelope.hash] = made.count
    made.append(envelope)
    return envelope
  }
}
