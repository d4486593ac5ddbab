// One of a relayer's two networks, and what the relayer asks of a node there.

import APIModel
import Clearing
import Client
import Execution
public import Platform
import Primitives
public import ServiceRuntime
import Wire

public struct RelayEnd: Sendable {
  let nodes: NodePool
  let key: any KeyHolder

  /// `key` signs what is sent to this network, and needs an account there. It spends nothing.
  public init(nodes: NodePool, key: any KeyHolder) {
    self.nodes = nodes
    self.key = key
  }

  var name: String { nodes.nodes[0].client.endpoint.description }
}

/// A node that has said which network it belongs to.
struct RelayNode: Sendable {
  enum Answer: Equatable {
    case executed
    /// Another relayer was faster, the block was full, or this is only a check. The next pass sees what is left.
    case overtaken
    /// The request is at fault, and not the relayer's key or clock.
    case rejected(RejectionCode)
  }

  /// Of a read, and of the wait for a receipt.
  static let timeout: Duration = .seconds(5)
  /// Longer than the wait. A request that executes late does no harm.
  private static let lifetime: Int64 = 30 * Duration64.second

  let end: RelayEnd
  let api: NodeAPI
  let chain: Digest
  /// The anchor's chain, if the network is a shard.
  let anchor: Digest?
  /// The anchor's group key in the shard's genesis.
  let anchorKey: PublicKey?

  /// For `--check`: nothing is submitted.
  private let isReadOnly: Bool
  private let poolChain: Digest?

  /// False once the pool has moved to another node, or its node has come back with another genesis.
  var isCurrent: Bool { end.nodes.api.client === api.client && end.nodes.chain == poolChain }

  init(_ end: RelayEnd, isReadOnly: Bool) async throws(CommandFailure) {
    self.isReadOnly = isReadOnly
    poolChain = end.nodes.chain
    api = end.nodes.api
    let genesis = try await api.read(
      GenesisDocument.self, at: RequestPath("genesis").with("consistency", "local"), timeout: Self.timeout)
    guard let chain: Digest = Digest(hex: genesis.chainId) else {
      throw NodeAPI.failure(.malformed("/v1/genesis lacks chainId"))
    }
    self.end = end
    self.chain = chain
    anchor = genesis.anchor.flatMap { Digest(hex: $0.chain) }
    anchorKey = genesis.anchor.flatMap { PublicKey(hex: $0.groupKey) }
  }

  /// The chain from whose state this network has resumed, if it has (RESUME-3).
  func formerChain() async throws(CommandFailure) -> Digest? {
    let path = RequestPath("genesis").with("consistency", "local").with("proof", "true")
    let bytes = try await api.read(GenesisDocument.self, at: path, timeout: Self.timeout).bytes.flatMap {
      Hex.decode($0)
    }
    return bytes.flatMap { try? WireReader.decode(Genesis.self, from: $0) }?.resume?.chain
  }

  /// Costs a request, so couriers ask only when they have a succession to bring.
  func rules() async throws(CommandFailure) -> ProtocolRules {
    ProtocolRules(version: try await api.progress(timeout: Self.timeout).protocolVersion)
  }

  /// Finds a missing account before there is anything to relay.
  func requireAccount() async throws(CommandFailure) {
    let account: String = AccountID(end.key.publicKey).hex
    let reply: HTTPReply
    do {
      reply = try await api.sendPatiently(
        .get(RequestPath("accounts", account).with("consistency", "local").description), Self.timeout)
    } catch {
      throw NodeAPI.failure(error)
    }
    guard reply.status == 404 else { return }
    throw CommandFailure(
      .failed, "the relayer's key \(account) has no account on the network of \(end.name)",
      hint: "transfer or deposit any amount to it, or give another key")
  }

  func submit(_ request: PortRequest) async throws(CommandFailure) -> Answer {
    guard !isReadOnly else { return .overtaken }
    let signed: SignedTransaction = try NetworkTerms(chain: chain, underlyings: [])
      .sign([.port(request)], with: end.key, lifetime: Self.lifetime, at: api.now())
    let result: NodeAPI.Submission = await api.submit(
      signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: Self.timeout.components.seconds,
      isFirstAttempt: true)
    guard let failure: CommandFailure = result.failure else { return .executed }
    switch result.rejection {
    case .alreadyRelayed, .limitReached, .nonceUsed: return .overtaken
    case nil, .unknownAccount, .notAuthorized, .wrongChain, .expired, .nonceOutOfWindow:
      throw CommandFailure(
        failure.code, "\(api.client.endpoint): \(failure.message)", hint: failure.code == .unknown ? nil : failure.hint)
    case .some(let code): return .rejected(code)
    }
  }
}
