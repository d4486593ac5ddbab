import ClearingModel
import Client
public import NovationTypes
import Platform
import Primitives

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

  /// Signs a transaction that expires in 30 seconds. Nothing is sent.
  ///
  /// For three minutes, at most one of the account's transactions with the same `clientID` executes. A repetition with the
  /// same actions gets the receipt of the first.
  public func sign(_ actions: [TradeAction], mode: Mode = .allOrNothing, clientID: UInt64? = nil)
    throws(NovationError) -> SignedTransaction
  {
    let parsed: ActionDocument = try parse(actions, mode)
    return try SignedTransaction(
      bytes: node.terms.sign(
        parsed.actions, key: key.key, account: accountID, mode: parsed.mode, clientID: clientID, lifetime: Self.lifetime
      ).bytes)
  }

  /// Signs the actions and sends them as `NodeClient.send` does.
  @discardableResult
  public func submit(
    _ actions: [TradeAction], mode: Mode = .allOrNothing, clientID: UInt64? = nil, withProof: Bool = false
  ) async throws(NovationError) -> Receipt {
    try await node.send(try sign(actions, mode: mode, clientID: clientID), withProof: withProof, isNew: true)
  }

  /// Sends up to 64 orders, amendments and cancels in a sealed envelope, which nobody can read until its place in the
  /// chain is fixed. It costs a fee. It needs the connection's `groupKey`, unless the node runs on this machine.
  ///
  /// It is not resent after a failure. To retry after `outcomeUnknown`, pass the same `clientID` both times. If the
  /// first envelope did arrive, the second call throws `outcomeUnknown` with the first one's hash: ask for that receipt.
  @discardableResult
  public func submitSealed(
    _ actions: [TradeAction], mode: Mode = .allOrNothing, clientID: UInt64? = nil, withProof: Bool = false
  ) async throws(NovationError) -> Receipt {
    guard node.api.pin?.groupKey != nil || node.api.client.endpoint.socketPath.map(SocketListener.isLocalNode) == true
    else {
      throw .invalid("sealing needs a group key: without one, a node on another machine could read the orders")
    }
    let parsed: ActionDocument = try parse(actions, mode)
    let request: SealedRequest
    do throws(CommandFailure) {
      request = try SealedRequest(parsed.actions, account: accountID, mode: parsed.mode, clientID: clientID)
    } catch {
      throw .invalid(error.message)
    }
    let submission: NodeAPI.Submission
    do throws(CommandFailure) {
      submission = try await request.submit(
        through: SealingKeySource(api: node.api, chain: node.terms.chain, groupKey: node.api.pin?.groupKey),
        signedBy: key.key,
        wait: withProof ? .proven : .final, timeoutSeconds: node.timeout.components.seconds)
    } catch {
      throw error.code == .unreachable
        ? .unreachable(error.message) : .refused(code: "sealingUnavailable", message: error.message)
    }
    return try submission.executedReceipt()
  }

  private func parse(_ actions: [TradeAction], _ mode: Mode) throws(NovationError) -> ActionDocument {
    if let place = actions.firstIndex(where: { MisleadingValues.amendsToZero($0.document) }) {
      throw .invalid(
        "actions[\(place)].quantity: must be above zero; omit it to keep the quantity, or cancel the order")
    }
    do throws(CommandFailure) {
      return try ActionDocument(
        ["mode": .string(mode.rawValue), "actions": .array(actions.map(\.document))], terms: node.terms)
    } catch {
      throw .invalid(error.description)
    }
  }
}
