import APIModel
import ClearingModel
import Client
public import NovationTypes
import Platform
import Primitives
import Sodium

/// Signs and sends transactions for one account. It keeps no state, so any number of tasks can share it.
public struct Trader: Sendable {
  /// What happens to a transaction's other actions when one is rejected.
  public enum Mode: String, Sendable {
    /// They are undone.
    case allOrNothing
    /// They stand.
    case bestEffort
  }

  private static let lifetime: Int64 = 30 * Duration64.second
  private static let notedOrdersMax: Int = 64

  /// Whether what looks like a mistake throws `invalid`. False skips those checks.
  public var isStrict: Bool = true
  /// Whether to sign a price that is far from the mark.
  public var allowsFarPrices: Bool = false
  /// On a network with a vault, a strict trader signs a withdrawal only if this vault could pay it.
  public var vault: Vault?

  private let node: NodeClient
  private let key: TradingKey
  private let accountID: AccountID

  /// `account` defaults to the key's main account. It can be a sub-account, or an account that has delegated to the key.
  public init(_ node: NodeClient, key: TradingKey, account: String? = nil) throws(NovationError) {
    self.node = node
    self.key = key
    accountID = try AccountID(argument: account ?? key.publicKey)
  }

  /// The account's id, in hexadecimal.
  public var account: String { accountID.hex }

  /// The account's address, which has a checksum. It is accepted wherever an id is.
  public var address: String { accountID.address }

  /// Compares the prices with the marks, and throws `invalid` for one that looks mistyped. Call it
  /// before `sign`, which can read neither marks, nor the vault, nor the key to which a withdrawal's destination is encrypted.
  public func check(_ actions: [TradeAction]) async throws(NovationError) {
    try await readCustodian(for: actions)
    let parsed = try parse(actions, .allOrNothing)
    try await checkWithdrawals(parsed.actions)
    try await checkPrices(parsed.actions, clientID: nil, isSealed: false)
  }

  /// Signs a transaction that expires in 30 seconds. Nothing is sent or read, so a price needs a mark that `check` or
  /// `submit` has read in the last two minutes.
  ///
  /// For three minutes, at most one of the account's transactions with the same `clientID` executes. A repetition with the
  /// same actions gets the receipt of the first.
  public func sign(_ actions: [TradeAction], mode: Mode = .allOrNothing, clientID: UInt64? = nil)
    throws(NovationError) -> SignedTransaction
  {
    var parsed = try parse(actions, mode, clientID: clientID)
    do throws(CommandFailure) {
      parsed = try parsed.suited(to: node.api.knownRules)
      parsed = try parsed.withStatedProtections(terms: node.terms, because: "`sign` cannot read the account")
      try parsed.requireDecidedTriggers(because: "`sign` cannot read the account")
      try prices?.checkFromMemory(
        parsed.actions, of: accountID, signer: key.key.publicKey, clientID: clientID, advice: "call `check` first")
      if let (vault, withdrawals) = try vaultWithdrawals(in: parsed.actions) {
        try vault.checkFromMemory(withdrawals, terms: node.terms, advice: "call `check` first")
      }
    } catch {
      throw .invalid(error.description)
    }
    return try sign(parsed, clientID: clientID)
  }

  /// Checks the prices, signs the actions and sends them as `NodeClient.send` does. A repetition of a `clientID` is not
  /// checked again, so that it gets the first receipt.
  @discardableResult
  public func submit(
    _ actions: [TradeAction], mode: Mode = .allOrNothing, clientID: UInt64? = nil, withProof: Bool? = nil
  ) async throws(NovationError) -> Receipt {
    try await readCustodian(for: actions)
    let named = try parse(try await namingCombos(in: actions), mode, clientID: clientID)
    let entered = try await suitedToNetwork(named, isSealed: false)
    let parsed = try await withKeptProtections(try await withExitDefaults(entered, isSealed: false))
    try await checkDeposits(actions)
    try await checkWithdrawals(parsed.actions)
    try await checkPrices(parsed.actions, clientID: clientID, isSealed: false)
    let receipt = try await node.send(try sign(parsed, clientID: clientID), withProof: withProof, isNew: true)
    return noting(receipt, of: parsed.actions)
  }

  /// Sends up to 64 orders, amendments and cancels in a sealed envelope, which nobody can read until its place in the
  /// chain is fixed. It costs a fee. It needs the connection's `groupKey`, unless the node runs on this machine.
  ///
  /// It is not resent after a failure. To retry after `outcomeUnknown`, pass the same `clientID` both times. If the
  /// first envelope did arrive, the second call throws `outcomeUnknown` with the first one's hash: ask for that receipt.
  @discardableResult
  public func submitSealed(
    _ actions: [TradeAction], mode: Mode = .allOrNothing, clientID: UInt64? = nil, withProof: Bool? = nil
  ) async throws(NovationError) -> Receipt {
    guard node.api.pin?.key != nil || node.api.client.endpoint.socketPath.map(SocketListener.isLocalNode) == true
    else {
      throw .invalid("sealing needs a group key: without one, a node on another machine could read the orders")
    }
    let entered = try await suitedToNetwork(try parse(actions, mode), isSealed: true)
    let parsed = try await withExitDefaults(entered, isSealed: true)
    try await checkPrices(parsed.actions, clientID: clientID, isSealed: true)
    let request: SealedRequest
    do throws(CommandFailure) {
      request = try SealedRequest(parsed.actions, account: accountID, mode: parsed.mode, clientID: clientID)
    } catch {
      throw .invalid(error.message)
    }
    if let clientID { node.prices.noteSigned(clientID: clientID, of: accountID) }
    let (api, wait) = node.submitter(withProof: withProof)
    let submission: NodeAPI.Submission
    do throws(CommandFailure) {
      submission = try await request.submit(
        through: SealingKeySource(api: api, chain: node.terms.chain, groupKey: node.api.pin?.key),
        signedBy: key.key,
        wait: wait, timeoutSeconds: node.timeout.components.seconds)
    } catch {
      throw error.code == .unreachable
        ? .unreachable(error.message) : .refused(code: "sealingUnavailable", message: error.message)
    }
    return noting(try submission.executedReceipt(), of: parsed.actions)
  }

  /// Moves each order by legs into its combo, which is created if it is missing.
  private func namingCombos(in actions: [TradeAction]) async throws(NovationError) -> [TradeAction] {
    let directory = ComboDirectory(
      api: node.api, terms: node.terms, key: key.key, account: accountID, timeout: node.timeout)
    do throws(CommandFailure) {
      let named = try await ActionDocument.namingCombos(
        in: ["actions": .array(actions.map(\.document))], terms: node.terms, directory: directory)
      return (named["actions"]?.array ?? []).map(TradeAction.init(document:))
    } catch {
      throw error.code == .unreachable ? .unreachable(error.message) : .invalid(error.description)
    }
  }

  private func sign(_ parsed: ActionDocument, clientID: UInt64?) throws(NovationError) -> SignedTransaction {
    if let clientID { node.prices.noteSigned(clientID: clientID, of: accountID) }
    return try SignedTransaction(
      bytes: node.terms.sign(
        parsed.actions, key: key.key, account: accountID, mode: parsed.mode, clientID: clientID, lifetime: Self.lifetime
      ).bytes)
  }

  /// Nil if prices are not to be checked.
  private var prices: PriceGuard? { isStrict && !allowsFarPrices ? node.prices : nil }

  /// An earlier network may have been upgraded since it was last asked. That read must neither hold back a cancel if it fails,
  /// nor show what a sealed transaction holds.
  private func suitedToNetwork(_ parsed: ActionDocument, isSealed: Bool) async throws(NovationError) -> ActionDocument {
    if !node.api.knownRules.amendsNamedTerms, isSealed || parsed.needsVersion7 {
      _ = try? await node.api.progress(timeout: node.timeout)
    }
    do throws(CommandFailure) {
      return try parsed.suited(to: node.api.knownRules)
    } catch {
      throw .invalid(error.description)
    }
  }

  private func withExitDefaults(_ parsed: ActionDocument, isSealed: Bool) async throws(NovationError) -> ActionDocument
  {
    do throws(CommandFailure) {
      return try await parsed.withExitDefaults(
        of: accountID, at: node.api, terms: node.terms, isSealed: isSealed, timeout: node.timeout)
    } catch {
      throw error.code == .unreachable ? .unreachable(error.description) : .invalid(error.description)
    }
  }

  private func withKeptProtections(_ parsed: ActionDocument) async throws(NovationError) -> ActionDocument {
    do throws(CommandFailure) {
      return try await parsed.withKeptProtections(of: accountID, at: node.api, terms: node.terms, timeout: node.timeout)
    } catch {
      throw error.code == .unreachable ? .unreachable(error.description) : .invalid(error.description)
    }
  }

  private func checkPrices(_ actions: [Action], clientID: UInt64?, isSealed: Bool) async throws(NovationError) {
    do throws(CommandFailure) {
      try await prices?.check(actions, of: accountID, signer: key.key.publicKey, clientID: clientID, isSealed: isSealed)
    } catch {
      throw error.code == .unreachable ? .unreachable(error.description) : .invalid(error.description)
    }
  }

  /// Lets the guard learn the receipt's orders. A long receipt is that of a mass quote, whose sides are not amended.
  private func noting(_ receipt: Receipt, of actions: [Action]) -> Receipt {
    guard (1...Self.notedOrdersMax).contains(receipt.orders.count),
      let document = JSONText.parse(ReceiptDocument.self, receipt.document)
    else { return receipt }
    node.prices.note(document, of: actions, by: accountID)
    return receipt
  }

  private func checkDeposits(_ actions: [TradeAction]) async throws(NovationError) {
    guard isStrict else { return }
    let deposits = DepositGuard(api: node.api, timeout: node.timeout, override: "set the trader's isStrict to false")
    do throws(CommandFailure) {
      try await deposits.check(actions.map(\.document))
    } catch {
      throw error.code == .unreachable ? .unreachable(error.message) : .invalid(error.description)
    }
  }

  private func checkWithdrawals(_ actions: [Action]) async throws(NovationError) {
    do throws(CommandFailure) {
      guard let (vault, withdrawals) = try vaultWithdrawals(in: actions) else { return }
      try await vault.check(withdrawals, terms: node.terms)
    } catch {
      throw error.code == .unreachable ? .unreachable(error.message) : .invalid(error.description)
    }
  }

  /// Nil if there is nothing to check.
  private func vaultWithdrawals(in actions: [Action]) throws(CommandFailure) -> (VaultGuard, [VaultGuard.Withdrawal])? {
    let withdrawals = VaultGuard.withdrawals(in: actions, terms: node.terms)
    guard isStrict, !withdrawals.isEmpty else { return nil }
    guard let vault else {
      throw CommandFailure(
        .failed, "only the vault can tell whether it would pay this withdrawal",
        hint: "set the trader's vault, or its isStrict to false")
    }
    return (vault.withdrawalGuard, withdrawals)
  }

  private func readCustodian(for actions: [TradeAction]) async throws(NovationError) {
    guard ActionDocument.encryptsDestinations(actions.map(\.document), terms: node.terms) else { return }
    try await node.custodian.read(from: node.api, timeout: node.timeout)
  }

  private func parse(_ actions: [TradeAction], _ mode: Mode, clientID: UInt64? = nil) throws(NovationError)
    -> ActionDocument
  {
    let document: JSONValue = [
      "mode": .string(mode.rawValue), "actions": .array(actions.map(\.document)),
      "clientId": clientID.map { .string(String($0)) } ?? .null,
    ]
    let cipher = node.custodian.key.map { DestinationCipher(custodian: $0, signer: key.key) }
    do throws(CommandFailure) {
      let parsed = try ActionDocument(document, terms: node.terms, cipher: cipher)
      try MisleadingValues.refuse(in: document)
      return parsed
    } catch {
      throw .invalid(error.description)
    }
  }
}
