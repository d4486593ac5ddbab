// A vault, read through an Ethereum node. Every way in which that can fail ends in one sentence with its remedy.

public import Ethereum
public import Platform
public import Primitives

public struct VaultContract: Sendable {
  /// A block lists the hashes of its transactions, which take a few hundred kilobytes at most.
  private static let replyBytesMax: Int = 4 << 20
  private static let timeout: Duration = .seconds(15)

  public let address: EthereumAddress
  /// The chain that the node must be on. Nil accepts any.
  private let ethereumChain: UInt64?
  private let url: EthereumURL
  private let client: HTTPClient

  public init(at address: EthereumAddress, onChain ethereumChain: UInt64?, through url: EthereumURL) {
    self.address = address
    self.ethereumChain = ethereumChain
    self.url = url
    client = HTTPClient(
      url.server, trustRoots: .system, headers: [:], replyLimit: Self.replyBytesMax, keptFor: .seconds(25))
  }

  public func block(_ tag: EthereumBlock.Tag) async throws(CommandFailure) -> EthereumBlock {
    let reply = try await post(EthereumRPC.blockRequest(tag))
    do {
      return try EthereumRPC.block(status: reply.status, body: reply.body)
    } catch {
      throw failure(error, "has no \(tag.rawValue) block")
    }
  }

  /// The vault at that block. By default it lists no deposit and no withdrawal.
  public func report(at block: EthereumBlock, firstDeposit: UInt64 = .max, withdrawals: [EthereumHash] = [])
    async throws(CommandFailure) -> VaultReport
  {
    let reply = try await call(VaultReport.call(firstDeposit: firstDeposit, withdrawals: withdrawals), at: block)
    let result: [UInt8]
    do {
      result = try EthereumRPC.callResult(status: reply.status, body: reply.body)
    } catch {
      if case .reverted = error { throw notAVault("it refuses the call") }
      throw failure(error, "cannot read block \(block.number)")
    }
    guard !result.isEmpty else {
      throw CommandFailure(
        .failed, "there is no contract at \(address) in block \(block.number)",
        hint: "check --vault and --ethereum; a new vault takes about 15 minutes to be finalized")
    }
    let report: VaultReport
    do {
      report = try VaultReport(result, firstDeposit: firstDeposit, withdrawalCount: withdrawals.count)
    } catch {
      throw notAVault(error.description)
    }
    if let ethereumChain, report.ethereumChain != ethereumChain {
      throw CommandFailure(
        .failed, "the Ethereum node at \(url) is on chain \(report.ethereumChain), not on chain \(ethereumChain)",
        hint: "check --ethereum and --ethereum-chain")
    }
    return report
  }

  /// Whether the key has named a successor at this vault. Nil for a vault of release 0.6.0, which follows none.
  public func isRetired(_ key: PublicKey, at block: EthereumBlock) async throws(CommandFailure) -> Bool? {
    try await flag(ABIValue.call("retired(bytes32)", [.bytes32(key)]), at: block)
  }

  /// A frozen vault takes deposits only if its guardian has opened them.
  public func takesDeposits(given report: VaultReport, at block: EthereumBlock) async throws(CommandFailure) -> Bool {
    guard report.isFrozen else { return true }
    return try await flag(ABIValue.call("takes_deposits()", []), at: block) ?? false
  }

  /// The reason for which the vault would refuse a call after that block, or nil if it would accept it.
  public func refusal(of data: [UInt8], at block: EthereumBlock) async throws(CommandFailure) -> String? {
    try refusal(in: try await call(data, at: block))
  }

  /// The same for a payment by the vault's token. USDC refuses a blacklisted payee even for the amount 0.
  func refusal(ofPayee payee: EthereumAddress, by token: EthereumAddress, at block: EthereumBlock)
    async throws(CommandFailure) -> String?
  {
    let data = ABIValue.call("transfer(address,uint256)", [.address(payee), .number(0)])
    return try refusal(
      in: try await post(EthereumRPC.callRequest(to: token, data: data, at: block.hash, from: address)))
  }

  /// Nil if the vault has no such function.
  private func flag(_ data: [UInt8], at block: EthereumBlock) async throws(CommandFailure) -> Bool? {
    let reply = try await call(data, at: block)
    var reader: ABIReader
    do {
      reader = ABIReader(try EthereumRPC.callResult(status: reply.status, body: reply.body))
    } catch {
      if case .reverted = error { return nil }
      throw failure(error, "cannot read block \(block.number)")
    }
    do {
      return try reader.bool()
    } catch {
      throw notAVault(error.description)
    }
  }

  private func refusal(in reply: HTTPReply) throws(CommandFailure) -> String? {
    do {
      _ = try EthereumRPC.callResult(status: reply.status, body: reply.body)
      return nil
    } catch {
      if case .reverted(let reason) = error { return url.hidingSecrets(in: reason ?? "no reason given") }
      throw failure(error, "cannot try the call")
    }
  }

  private func call(_ data: [UInt8], at block: EthereumBlock) async throws(CommandFailure) -> HTTPReply {
    try await post(EthereumRPC.callRequest(to: address, data: data, at: block.hash))
  }

  private func post(_ body: [UInt8]) async throws(CommandFailure) -> HTTPReply {
    let request = HTTPRequest.post(url.target, contentType: "application/json", body: body)
    do throws(ClientError) {
      do throws(ClientError) {
        return try await client.send(request, timeout: Self.timeout)
      } catch {
        // The node may have closed a connection that was idle, and these requests only read.
        guard error == .connectionLost else { throw error }
        return try await client.send(request, timeout: Self.timeout)
      }
    } catch {
      throw CommandFailure(
        .unreachable, "the Ethereum node gives no answer: \(error)", hint: "check that node, and --ethereum")
    }
  }

  private func failure(_ fault: EthereumRPC.Fault, _ what: String) -> CommandFailure {
    let cause: String
    switch fault {
    case .noBlock: cause = ""
    case .refused(let message): cause = ": \(url.hidingSecrets(in: message))"
    case .reverted(let reason): cause = ": \(url.hidingSecrets(in: reason ?? "the call was reverted"))"
    case .malformed(let reason):
      return CommandFailure(
        .failed, "the reply from \(url) is malformed: \(reason)", hint: "--ethereum must be a node's JSON-RPC endpoint")
    }
    return CommandFailure(
      .failed, "the Ethereum node at \(url) \(what)\(cause)",
      hint: "it and its consensus client must be in sync, and it must keep the state of the finalized block"
    )
  }

  private func notAVault(_ reason: String) -> CommandFailure {
    CommandFailure(.failed, "the contract at \(address) gives no vault's report: \(reason)", hint: "check --vault")
  }
}
