import APIModel
import Client
public import NovationTypes
import Platform
import Primitives
import Verifier

/// A connection to one node.
///
///     let node = try await NodeClient(.url("https://node.example.org"), chainID: chainID)
///     let trader = try Trader(node, key: TradingKey(file: "bot.key"))
///     try await trader.submit([.place(.buy, "0.5", of: "BTC-27MAR26", at: 95_000)])
///
/// Any number of tasks can share it. Its sockets close when the last copy is released. Reads reflect every transaction that
/// was final before they began. A remote node's receipts are verified. All else is its word, unless `OfflineVerifier` checks it.
public struct NodeClient: Sendable {
  /// Where a node is.
  public struct Address: Sendable {
    fileprivate let text: String
    fileprivate let isSocket: Bool
    fileprivate let caFile: String?

    /// The Unix socket of a node on this machine.
    public static func socket(_ path: String) -> Address { Address(text: path, isSocket: true, caFile: nil) }

    /// An `https://` or `http://` URL. `caFile` holds PEM certificates to trust instead of the system's.
    public static func url(_ url: String, caFile: String? = nil) -> Address {
      Address(text: url, isSocket: false, caFile: caFile)
    }
  }

  private static let timeouts: ClosedRange<Duration> = .seconds(1)...(.seconds(300))

  let api: NodeAPI
  let terms: NetworkTerms
  let timeout: Duration
  let prices: PriceGuard
  let custodian: CustodianMemory = CustodianMemory()
  private let successions: SuccessionWatch

  /// Connects and reads the network's terms.
  ///
  /// - Parameters:
  ///   - address: Where the node is.
  ///   - chainID: The network that the node must belong to. By default it is the first that this user has seen at the URL.
  ///   - groupKey: The validators' key, from a source that you trust. It checks receipts and the sealing key. By default the
  ///     receipts of a URL are checked under the first key that this user has seen for its network. Either key is only
  ///     the start: the client follows its successions, and never accepts a retired key again.
  ///   - timeout: How long a call may take, with its retries: 1 to 300 seconds.
  public init(_ address: Address, chainID: String? = nil, groupKey: String? = nil, timeout: Duration = .seconds(30))
    async throws(NovationError)
  {
    guard Self.timeouts.contains(timeout) else { throw .invalid("the timeout must be from 1 to 300 seconds") }
    let chain: Digest? = try Self.bytes32(chainID, "chain id")
    let key: PublicKey? = try Self.bytes32(groupKey, "group key")
    self.timeout = timeout
    var api = NodeAPI(client: try Self.client(address), pin: NetworkPin(chain: chain, groupKey: key))
    api.remembered = RememberedNetwork()
    api.releaseCheck = ReleaseCheck()
    self.api = api
    do throws(CommandFailure) {
      terms = try await NetworkTerms.load(from: api, timeout: timeout)
    } catch {
      throw error.code == .unreachable ? .unreachable(error.message) : .badResponse(error.description)
    }
    prices = PriceGuard(api: api, terms: terms, timeout: timeout, override: "set the trader's allowsFarPrices")
    successions = SuccessionWatch(api: api, chain: terms.chain)
  }

  /// The network's chain id, in hexadecimal.
  public var chainID: String { terms.chain.hex }

  /// All listed options, futures and perpetuals.
  public func instruments() async throws(NovationError) -> [Instrument] {
    try await read(RequestPath("instruments")) { (list: InstrumentsDocument, _) in
      try list.contracts.map(Instrument.init)
    }
  }

  /// The contract with a name such as `BTC-27MAR26-100000-C` or `BTC-PERP`.
  public func instrument(_ name: String) async throws(NovationError) -> Instrument {
    try await read(RequestPath("instruments", name)) { (one: InstrumentReadDocument, _) in
      try Instrument(one.instrument)
    }
  }

  /// The best `depth` prices on each side of an instrument's or a combo's book.
  public func book(_ name: String, depth: Int = 10) async throws(NovationError) -> Book {
    try await read(RequestPath("books", name).with("depth", String(depth))) { (book: BookDocument, _) in try Book(book)
    }
  }

  /// The account with this id or address.
  public func account(_ id: String, withProof: Bool = false) async throws(NovationError) -> Account {
    try await read(RequestPath("accounts", Self.id(of: id)).with("proof", withProof ? "true" : nil), Account.init)
  }

  /// The receipt of a transaction, whether it executed or was rejected. Nil if the node has no final one. `withProof` is as
  /// for `send`, and a receipt that is not proven throws `outcomeUnknown`.
  public func receipt(of transaction: String, withProof: Bool? = nil) async throws(NovationError) -> Receipt? {
    guard let hash: Digest = try Self.bytes32(transaction, "transaction hash") else { return nil }
    let (api, wait) = submitter(withProof: withProof)
    var answer: [UInt8]
    do throws(NovationError) {
      answer = try await body(
        at: RequestPath("transactions", transaction).with("proof", wait == .proven ? "true" : nil))
    } catch {
      if case .refused(let code, let reason) = error, ["unknown", "notCertified"].contains(code) {
        throw .outcomeUnknown(transaction: transaction, reason: reason)
      }
      guard case .refused("notFound", _) = error else { throw error }
      return nil
    }
    do throws(CommandFailure) {
      if wait == .proven {
        answer = try await api.provenReceipt(answer, of: hash, timeout: timeout).bytes
      }
    } catch {
      throw .outcomeUnknown(transaction: transaction, reason: error.description)
    }
    do {
      let receipt = try JSONText.read(ReceiptDocument.self, answer)
      return receipt.height == nil ? nil : try Receipt(receipt, json: JSONText.read(JSONValue.self, answer))
    } catch {
      throw NovationError(malformed: error)
    }
  }

  /// The node's latest final block.
  func height() async throws(NovationError) -> UInt64 {
    try await read(RequestPath("status")) { (network: NodeAPI.NetworkProgress, _) in network.height }
  }

  /// `make` gets the document, and the bytes that it was decoded from.
  func read<Document: Decodable, Value>(_ path: RequestPath, _ make: (Document, [UInt8]) throws -> Value)
    async throws(NovationError) -> Value
  {
    let bytes = try await body(at: path)
    do {
      return try make(try JSONText.read(Document.self, bytes), bytes)
    } catch {
      throw NovationError(malformed: error)
    }
  }

  private func body(at path: RequestPath) async throws(NovationError) -> [UInt8] {
    let target: String = path.with("timeout", String(timeout.components.seconds)).description
    let reply: HTTPReply
    do throws(ClientError) {
      reply = try await api.sendPatiently(.get(target), timeout)
    } catch {
      throw NovationError(reading: error)
    }
    guard reply.status == 200 else { throw NovationError(refusal: reply) }
    return reply.body
  }

  private static func client(_ address: Address) throws(NovationError) -> HTTPClient {
    guard !address.isSocket else { return HTTPClient(socket: address.text) }
    let endpoint: Endpoint
    let roots: TrustRoots
    do {
      endpoint = try Endpoint(url: address.text)
      roots = try address.caFile.map { try TrustRoots(file: $0) } ?? .system
    } catch {
      throw .invalid("\(error)")
    }
    guard endpoint.usesTLS || address.caFile == nil else { throw .invalid("a CA file needs an https:// URL") }
    return HTTPClient(endpoint, trustRoots: roots)
  }

  /// A mistyped address is refused here. Any other text is left for the node to check.
  static func id(of account: String) throws(NovationError) -> String {
    AccountID.resemblesAddress(account) ? try AccountID(argument: account).hex : account
  }

  private static func bytes32<Tag>(_ text: String?, _ name: String) throws(NovationError) -> Bytes32<Tag>? {
    guard let text else { return nil }
    guard let value: Bytes32<Tag> = Bytes32(hex: text) else { throw .invalid("a \(name) has 64 hexadecimal digits") }
    return value
  }
}

extension AccountID {
  init(argument text: String) throws(NovationError) {
    do { try self.init(text: text) } catch { throw .invalid("the account \(error)") }
  }
}
