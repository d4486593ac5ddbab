// The TCP listener for remote traders (docs/spec/operations/http.md): public reads, streams and signed transactions.

import APIModel
import Clearing
import Execution
import HTTPTypes
import Hummingbird
import HummingbirdCore
import Ledger
import NIOCore
import Networking
import Node
import Platform
import Primitives
import Replica
import ServiceLifecycle
import Storage

struct TradingListener: Sendable {
  /// Each of these in a transaction counts as another transaction.
  private static let bytesPerTransaction: Int = 1 << 10
  /// The largest transaction in hexadecimal, with its JSON.
  static let bodyBytesMax: Int = 2 * TransactionCheck.bytesMax + 1024

  private let api: APIServer
  private let clients: RemoteClients
  private let address: SocketAddressText

  /// Nil if the configuration has no trading listener.
  init?(_ server: APIServer) {
    guard let clients = server.remoteClients, let address = SocketAddressText(server.info.configuration.trading.listen)
    else { return nil }
    var api: APIServer = server
    api.isPublic = true
    self.api = api
    self.clients = clients
    self.address = address
  }

  /// `loop` carries nothing else, so that remote clients cannot hold up those of the socket.
  func service(on loop: any EventLoop, serving: ServingSignal) -> any Service {
    let timeout: TimeAmount = .nanoseconds(api.info.configuration.trading.requestTimeout)
    let listener: any Service = api.tcpListener(
      "trading listener", setting: "trading.listen", at: address, group: loop, serving: serving, router: { router() },
      prepare: { [clients] in try ConnectionGuard.install(on: $0, clients: clients, requestTimeout: timeout) })
    return ServiceOnLoop(inner: listener, executor: LoopExecutor(loop))
  }

  private func router() -> Router<BasicRequestContext> {
    Listener(.trading, api: api) { try await screen($0, size: $1) }
      .router(gate: nil, trading: TradingMiddleware(clients: clients, health: api.host.health, log: api.log))
  }

  /// Refuses what must not enter the network from here. `size` is the transaction's length in bytes.
  private func screen(_ input: TransactionInput, size: Int) async throws {
    let client: IPAddress = TradingMiddleware.client
    let extra: Int64 = Int64(size / Self.bytesPerTransaction)
    clients.charge(.transactions, units: extra, to: client)
    // `submit` refuses these, and says why.
    guard let transaction = input.transaction, input.signatureValid, transaction.chain == api.info.chain else { return }
    if let action = transaction.actions.first(where: \.tag.isForOperators) {
      throw APIError.operatorOnly("the action \(action.tag)")
    }
    let (account, signer, hash): (AccountID, PublicKey, Digest) = (transaction.account, transaction.signer, input.hash)
    let (refusal, isStranger): (APIError?, Bool) = try await api.host.readSpeculative { replica in
      let isStranger = replica.index == nil && replica.gatewayAllowance == 0
      guard !replica.isBehind, let code = Self.refusal(of: signer, for: account, in: replica), !replica.mayExecute(hash)
      else { return (nil, isStranger) }
      let advice = SignerAdvice(transaction, actionAt: 0)?.advice(on: code, in: replica.clearing)
      let refusal = APIError(
        .conflict, code.name, advice?.message ?? code.message, hint: advice?.hint ?? code.generalHint)
      return (refusal, isStranger)
    }
    // A key without any rights must not fill the ledger with rejections. What it sent while it had them keeps its receipt.
    if var refusal, try api.host.store.place(of: hash) == nil {
      if let pruned = api.prunedHint(nonceTime: Nonce.time(of: transaction.nonce)) { refusal.hint += " " + pruned }
      throw refusal
    }
    if isStranger { try clients.admit(.forwarded, units: 1 + extra, for: client) }
  }

  private static func refusal(of signer: PublicKey, for account: AccountID, in replica: Replica) -> RejectionCode? {
    let key: AccountKey = AccountKey(account)
    guard replica.clearing.market.portfolios.tables.accounts.contains(key) else { return .unknownAccount }
    guard replica.clearing.market.portfolios.tables.subAccounts[key]?.owner ?? account != AccountID(signer) else {
      return nil
    }
    return replica.clearing.validDelegations(of: account).contains { $0.key == signer } ? nil : .notAuthorized
  }
}
