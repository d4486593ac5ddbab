// CUSTODY-12: encrypts a withdrawal's destination, so that only the custodian learns a trader's bank account.
//
// The chain gets a marker and a libsodium sealed box. The text is padded, so all destinations have the same size, and every box
// has a one-time key of its own, so two withdrawals to one bank account look unrelated. Python's twin is _destination_cipher.py.

import ClearingModel
public import Platform
public import Primitives
public import Sodium
import Wire

public struct DestinationCipher: Sendable {
  /// The marker and the padding. UTF-8 never has this byte, so no text can pass for either.
  private static let mark: UInt8 = 0xff
  /// An agent may ask a person before it signs.
  private static let signingPatience: Int64 = Duration64.minute

  /// What is left of a destination beside the marker and the box's overhead.
  public static let textBytesMax: Int = Limits.maxDestination - 1 - SealedBox.overheadBytes

  private let custodian: PublicKey
  private let signer: any KeyHolder

  /// - Parameter signer: The key that signs the withdrawal.
  public init(custodian: PublicKey, signer: any KeyHolder) {
    self.custodian = custodian
    self.signer = signer
  }

  public static func isEncrypted(_ destination: [UInt8]) -> Bool {
    destination.count == Limits.maxDestination && destination.first == mark
  }

  /// The text of an encrypted destination. Nil if it is for another key, or holds no text.
  public static func decrypt(_ destination: [UInt8], with custodian: SigningKey) -> String? {
    guard isEncrypted(destination),
      let padded = SealedBox.open(Array(destination.dropFirst()), with: custodian.agreementKey())
    else { return nil }
    return String(validating: padded.prefix { $0 != mark }, as: UTF8.self)
  }

  /// - Parameter text: At most `textBytesMax` bytes.
  func encrypt(_ text: String, amount: Amount, clientID: UInt64?) throws(CommandFailure) -> [UInt8] {
    let padded = Array(text.utf8) + repeatElement(Self.mark, count: Self.textBytesMax - text.utf8.count)
    guard let recipient = Ed25519.agreementKey(of: custodian),
      let oneTimeKey = try oneTimeKey(for: padded, amount: amount, clientID: clientID),
      let box = SealedBox.seal(padded, to: recipient, oneTimeKey: oneTimeKey)
    else {
      throw CommandFailure(.failed, "nothing was signed: the custodian's key \(custodian.hex) is not a valid key")
    }
    return [Self.mark] + box
  }

  /// A retry gets the first receipt only if it repeats the first bytes. So with a client ID the key is not random, but the hash
  /// of a signature of the request. Only the signer can compute that, also in an agent, and it is never sent anywhere.
  private func oneTimeKey(for padded: [UInt8], amount: Amount, clientID: UInt64?) throws(CommandFailure)
    -> AgreementKey?
  {
    guard let clientID else { return .generate() }
    var numbers = WireWriter()
    numbers.write(clientID)
    numbers.write(amount)
    let domain = "novation/destination/v1"
    let request = Blake2b.hash(domain: domain, custodian.bytes, numbers.bytes, padded)
    let signature = try signer.signature(of: Array(domain.utf8) + request.bytes, lifetime: Self.signingPatience)
    return AgreementKey(SecretBytes(copying: signature.wireBytes).derived(domain, counter: 0))
  }
}
