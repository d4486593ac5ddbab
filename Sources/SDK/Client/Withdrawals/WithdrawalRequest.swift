// A withdrawal as its owner asks for it, and what of its destination reaches the chain (CUSTODY-12, VAULT-3).

public import ClearingModel
import Ethereum
public import Platform
public import Primitives

public struct WithdrawalRequest: Sendable {
  private let amount: Amount
  private let destination: String
  private let source: SourceID
  /// Whether the destination reaches the chain only in encrypted form. A vault must be able to read its own.
  public let isEncrypted: Bool

  /// The network takes any destination. A vault pays whatever address it names, so a mistyped one is refused here.
  public init(of amount: Amount, to destination: String, source name: String?, isPublic: Bool, terms: NetworkTerms)
    throws(CommandFailure)
  {
    if destination.allSatisfy(\.isWhitespace) {
      throw CommandFailure(.failed, "the destination is blank, but must say where to pay")
    }
    if destination.lowercased().hasPrefix("novation1") {
      throw CommandFailure(
        .failed, "the destination is an address on this network, but a withdrawal pays outside it",
        hint: "to pay that account, make a transfer")
    }
    self.amount = amount
    self.destination = destination
    source = try terms.source(name)
    isEncrypted = !isPublic && !terms.isVault(source)
    if terms.isVault(source) { try Self.requireChecksummedAddress(destination) }
    let bytesMax = isEncrypted ? DestinationCipher.textBytesMax : Limits.maxDestination
    guard (1...bytesMax).contains(destination.utf8.count) else {
      throw CommandFailure(
        .failed, "the destination has \(destination.utf8.count) bytes, but must have 1 to \(bytesMax)",
        hint: "for longer details, ask the custodian for a reference")
    }
  }

  /// - Parameters:
  ///   - cipher: Needed if the request `isEncrypted`.
  ///   - clientID: That of the transaction.
  public func action(cipher: DestinationCipher?, clientID: UInt64?) throws(CommandFailure) -> Action {
    guard isEncrypted else { return .withdraw(amount: amount, destination: Array(destination.utf8), source: source) }
    guard let cipher else {
      throw CommandFailure(
        .failed,
        "the destination cannot be encrypted, because the custodian's key has not been read in the last minute",
        hint: "call the trader's `check` before `sign`")
    }
    let encrypted = try cipher.encrypt(destination, amount: amount, clientID: clientID)
    return .withdraw(amount: amount, destination: encrypted, source: source)
  }

  private static func requireChecksummedAddress(_ destination: String) throws(CommandFailure) {
    let address: EthereumAddress
    do {
      address = try EthereumAddress(destination)
    } catch {
      throw CommandFailure(
        .failed, "the destination \"\(printable(destination))\" \(error)",
        hint: "the vault pays USDC on Ethereum; copy the address again from your wallet")
    }
    guard destination == address.description else {
      throw CommandFailure(
        .failed, "the destination \(destination) is all in one case, so it has no checksum to show a typing error",
        hint: "copy it from your wallet with its capitals; if you have compared every digit, give it as \(address)")
    }
  }
}

extension NetworkTerms {
  /// The name of the source that is a network's vault. Its successors append a hyphen and a number.
  public static let vaultSource: String = "usdc-vault"

  public static func isVault(named name: String) -> Bool { name == vaultSource || name.hasPrefix(vaultSource + "-") }

  public func isVault(_ source: SourceID) -> Bool {
    sources.indices.contains(Int(source)) && Self.isVault(named: sources[Int(source)])
  }
}
