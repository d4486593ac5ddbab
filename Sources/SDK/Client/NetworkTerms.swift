// What one needs to know of a network to sign for it, and what a signed command looks like.

import APIModel
import ChainModel
public import ClearingModel
import Glibc
public import Platform
public import Primitives
public import Sodium
import Wire

/// Chain and names, as the node states them.
public struct NetworkTerms: Sendable {
  public let chain: Digest
  /// In the network's order: an instrument's number contains its place.
  public let underlyings: [UnderlyingTerms]
  /// Names of where money is kept, likewise; none where the custodian keeps it.
  public let sources: [String]

  public init(chain: Digest, underlyings: [UnderlyingTerms], sources: [String] = []) {
    self.chain = chain
    self.underlyings = underlyings
    self.sources = sources
  }

  /// Proven if `api` has a pin or remembers one. Otherwise the node's word, with which it could exchange one underlying for another.
  public static func load(from api: NodeAPI, timeout: Duration) async throws(CommandFailure) -> NetworkTerms {
    if let pin: NetworkPin = try await api.trustedPin(timeout: timeout) {
      let (genesis, terms) = try await api.terms(under: pin, timeout: timeout)
      return NetworkTerms(chain: genesis.chain, underlyings: terms.underlyings, sources: terms.custody?.sources ?? [])
    }
    let document = try await api.read(GenesisDocument.self, at: RequestPath("genesis"), timeout: timeout)
    guard let chain = Digest(hex: document.chainId), document.underlyings.allSatisfy(InstrumentName.isSymbol) else {
      throw NodeAPI.failure(.malformed("/v1/genesis lacks chainId or underlyings"))
    }
    return NetworkTerms(
      chain: chain, underlyings: document.underlyings.map { UnderlyingTerms(symbol: $0) },
      sources: document.custody?.sources ?? [])
  }

  /// The only one where none is named. Of several, the first could be a vault that has been replaced.
  public func source(_ name: String?) throws(CommandFailure) -> SourceID {
    guard let name else {
      if sources.count < 2 { return 0 }
      throw CommandFailure(
        .failed, "nothing was sent: this network has several funding sources",
        hint: "give one of \(sources.joined(separator: ", ")) as --source, or as \"source\" in JSON")
    }
    guard let place = sources.firstIndex(of: name), let id = SourceID(exactly: place) else {
      throw CommandFailure(
        .failed, "\"\(printable(name))\" is not a funding source of this network",
        hint: sources.isEmpty
          ? "it has a single custodian, so omit the source" : "choose one of \(sources.joined(separator: ", "))")
    }
    return id
  }

  /// What says that money came in, or with amount 0 that none did: a validator's word (CUSTODY-2), or the booking of a
  /// custodian that keeps the money alone. Either way the number counts once.
  public func deposit(
    _ amount: Amount, for account: AccountID, number: UInt64, source: String?
  ) throws(CommandFailure) -> Action {
    let place = try self.source(source)
    guard sources.isEmpty else {
      return .attest(.deposit(source: place, number: number, account: account, amount: amount))
    }
    return .deposit(Deposit(account: account, amount: amount, reference: Digest(words: (0, 0, 0, number))))
  }

  /// What says that a withdrawal was paid, or was not: as `deposit`.
  public func payment(of withdrawal: UInt64, paid: Bool) -> Action {
    sources.isEmpty
      ? .closeWithdrawal(number: withdrawal, paid: paid) : .attest(.payment(withdrawal: withdrawal, paid: paid))
  }

  /// The instrument of a name such as BTC-27MAR26-100000-C.
  public func instrument(_ name: String) throws(CommandFailure) -> InstrumentID {
    do {
      return try InstrumentName.resolve(name, underlyings: underlyings)
    } catch {
      throw CommandFailure(.failed, error.description, hint: "See `novation query instrument`.")
    }
  }

  public func underlying(_ symbol: String) throws(CommandFailure) -> UnderlyingID {
    do {
      return try InstrumentName.resolve(underlying: symbol, underlyings: underlyings)
    } catch {
      throw CommandFailure(.failed, error.description)
    }
  }

  /// Signs actions of the key's main account, or of one that has delegated to it. The nonce is drawn by time and chance, so that concurrent commands do not
  /// collide; after `lifetime` the transaction can no longer execute.
  public func sign(
    _ actions: [Action], key: SigningKey, account: AccountID? = nil, mode: TransactionMode = .allOrNothing,
    clientID: UInt64? = nil, lifetime: Int64, at now: Timestamp = Clock.wall
  ) -> SignedTransaction {
    var transaction = unsigned(actions, key.publicKey, account, mode, clientID, lifetime: lifetime, at: now)
    transaction.signature = key.sign(transaction.signingBytes)
    return SignedTransaction(bytes: transaction.wireBytes)
  }

  /// The same with a key that may be in an agent.
  public func sign(
    _ actions: [Action], with key: any KeyHolder, account: AccountID? = nil, mode: TransactionMode = .allOrNothing,
    clientID: UInt64? = nil, lifetime: Int64, at now: Timestamp = Clock.wall
  ) throws(CommandFailure) -> SignedTransaction {
    var transaction = unsigned(actions, key.publicKey, account, mode, clientID, lifetime: lifetime, at: now)
    transaction.signature = try key.signature(of: transaction.signingBytes, lifetime: lifetime)
    return SignedTransaction(bytes: transaction.wireBytes)
  }

  private func unsigned(
    _ actions: [Action], _ signer: PublicKey, _ account: AccountID?, _ mode: TransactionMode, _ clientID: UInt64?,
    lifetime: Int64, at now: Timestamp
  ) -> Transaction {
    Transaction(
      chain: chain, signer: signer, account: account,
      nonce: Nonce.make(time: now, random: SecureRandom.uint64()),
      expiry: now.saturatingAdding(lifetime), clientID: clientID, mode: mode, actions: actions)
  }
}

/// Canonical bytes that a node takes, and their name.
public struct SignedTransaction: Sendable {
  public let bytes: [UInt8]
  public let hash: Digest

  public init(bytes: [UInt8]) {
    self.bytes = bytes
    hash = Blake2b.hash(bytes)
  }
}
