// The calls that a trader's wallet sends. Novation only writes their data, and holds no Ethereum key.

public import APIModel
public import ChainModel
public import ClearingModel
public import Ethereum
import Ledger
public import Primitives
import Threshold
import Wire

public struct VaultCall: Equatable, Sendable {
  /// The contract refuses less.
  public static let depositMin: Amount = 10_000_000
  /// A certificate begins with its block's epoch, view and height.
  private static let blockPositionBytes: Int = 24

  public let function: String
  public let contract: EthereumAddress
  public let data: [UInt8]

  private init(_ function: String, _ types: String, _ arguments: [ABIValue], to contract: EthereumAddress) {
    self.function = function
    self.contract = contract
    data = ABIValue.call("\(function)(\(types))", arguments)
  }

  /// Lets the vault take exactly this amount of the wallet's tokens.
  public static func approve(_ amount: UInt64, of token: EthereumAddress, for vault: EthereumAddress) -> VaultCall {
    VaultCall("approve", "address,uint256", [.address(vault), .number(amount)], to: token)
  }

  public static func deposit(_ amount: UInt64, for account: AccountID, on chain: Digest, to vault: EthereumAddress)
    -> VaultCall
  {
    VaultCall("deposit", "bytes32,bytes32,uint256", [.bytes32(chain), .bytes32(account), .number(amount)], to: vault)
  }

  public static func request(_ proof: WithdrawalProof, at vault: EthereumAddress) -> VaultCall {
    let fields: [ABIValue] = [
      .bytes(proof.header), .bytes32(proof.stateRoot),
      .tuple([.bytes32(proof.signature.r), .bytes32(proof.signature.s)]),
      .number(proof.number), .bytes(proof.record.wireBytes), .array(proof.siblings.map { .bytes32($0) }),
    ]
    return VaultCall("request", "(bytes,bytes32,bytes32[2],uint64,bytes,bytes32[])", [.tuple(fields)], to: vault)
  }

  public static func follow(_ succession: CertifiedSuccession, at vault: EthereumAddress) -> VaultCall {
    let certificate = succession.certificate
    // A `bytes24` is padded on the right.
    let position = Array(certificate.wireBytes.prefix(blockPositionBytes)) + [UInt8](repeating: 0, count: 8)
    let fields: [ABIValue] = [
      .bytes32(succession.oldKey), .bytes32(succession.next.newKey), .number(UInt64(succession.next.generation)),
      .word(position), .bytes32(certificate.headerHash), .bytes32(certificate.stateRoot),
      .tuple([.bytes32(certificate.signature.r), .bytes32(certificate.signature.s)]),
      .array(succession.path.siblings.map { .bytes32($0) }),
    ]
    let types = "(bytes32,bytes32,uint32,bytes24,bytes32,bytes32,bytes32[2],bytes32[])"
    return VaultCall("follow", types, [.tuple(fields)], to: vault)
  }

  /// Only the guardian may send it.
  public static func enact(at vault: EthereumAddress) -> VaultCall { VaultCall("enact", "", [], to: vault) }

  public static func pay(_ withdrawal: EthereumHash, at vault: EthereumAddress) -> VaultCall {
    VaultCall("pay", "bytes32", [.bytes32(withdrawal)], to: vault)
  }
}

/// The parts of a node's proof that the vault needs. Nothing here checks them, because the vault does.
public struct WithdrawalProof: Sendable {
  public let number: UInt64
  public let record: WithdrawalRecord
  fileprivate let header: [UInt8]
  fileprivate let stateRoot: Digest
  fileprivate let signature: Signature
  fileprivate let siblings: [Digest]

  /// Nil if the document has no proof, or a part of that does not decode.
  public init?(_ document: WithdrawalDocument) {
    guard let proof = document.proof, let entry = proof.records.first,
      let record: WithdrawalRecord = Self.decode(entry.value), let path: StateProof = Self.decode(entry.path),
      let header = Hex.decode(proof.certificate.header), let stateRoot = Digest(hex: proof.certificate.stateRoot),
      let signature = Hex.decode(proof.certificate.signature).flatMap({ Signature($0) })
    else { return nil }
    number = document.withdrawal
    self.record = record
    self.header = header
    self.stateRoot = stateRoot
    self.signature = signature
    siblings = path.siblings
  }

  private static func decode<Value: WireDecodable>(_ text: String?) -> Value? {
    text.flatMap(Hex.decode).flatMap { try? WireReader.decode(Value.self, from: $0) }
  }
}

extension WithdrawalRecord {
  /// The two times of the payment period, with which a record ends.
  private static let periodBytes: Int = 16

  /// What the vault knows a withdrawal by. It leaves out the payment period, which a resumption changes (VAULT-4).
  public func vaultID(number: UInt64) -> EthereumHash {
    Keccak256.hash(WithdrawalKey(number).wireBytes + wireBytes.dropLast(Self.periodBytes))
  }
}
