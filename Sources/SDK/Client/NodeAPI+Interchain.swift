// What relayers and shard services ask of a node: records, raw blocks, and the execution of a request.

public import APIModel
public import ChainModel
public import ClearingModel
import Consensus
public import Platform
public import Primitives
import Wire

extension NodeAPI {
  /// Records of the node's final state. It fails unless that state reaches `atLeast` within five seconds. With `after`, the node
  /// first waits as long for a later height, and answers whether or not one came.
  public func records(
    _ names: [RecordName], atLeast: Height = 0, after: Height? = nil, timeout: Duration
  ) async throws(CommandFailure) -> RecordValues {
    let answer: RecordValues = try await decoded(
      Self.request(for: names, proof: false, atLeast: atLeast, after: after, timeout: timeout), timeout)
    guard answer.values.count == names.count else { throw Self.failure(.malformed("it has other records")) }
    return answer
  }

  /// The height and time of a state that has every block that was final before the call.
  public func head(timeout: Duration) async throws(CommandFailure) -> (height: Height, time: Timestamp) {
    let body = RecordsRequest([.totals]).wireBytes
    let answer: RecordValues = try await decoded(
      .post(Self.limited(RequestPath("records"), timeout), contentType: MediaType.bytes, body: body), timeout)
    return (answer.height, answer.time)
  }

  /// On the node's word.
  public func chainID(timeout: Duration) async throws(CommandFailure) -> Digest {
    let genesis = try await read(
      GenesisDocument.self, at: RequestPath("genesis").with("consistency", "local"), timeout: timeout)
    guard let chain = Digest(hex: genesis.chainId) else {
      throw Self.failure(.malformed("/v1/genesis lacks chainId"))
    }
    return chain
  }

  /// Like `records`, with paths and the certificate of exactly their height. Neither is verified here.
  public func certifiedRecords(
    _ names: [RecordName], atLeast: Height = 0, after: Height? = nil, timeout: Duration
  ) async throws(CommandFailure) -> CertifiedRecords {
    let answer: CertifiedRecords = try await decoded(
      Self.request(for: names, proof: true, atLeast: atLeast, after: after, timeout: timeout), timeout)
    guard answer.entries.map(\.name) == names else { throw Self.failure(.malformed("it has other records")) }
    return answer
  }

  /// Consecutive blocks of the node's ledger; none if it ends below `from`.
  public func rawBlocks(
    from: Height, limit: Int = RawBlocks.countMax, timeout: Duration
  ) async throws(CommandFailure) -> RawBlocks {
    let path: RequestPath = RequestPath("blocks").with("from", String(from)).with("limit", String(limit))
    let answer: RawBlocks = try await decoded(.get(path.description), timeout)
    guard zip(answer.blocks, 0...).allSatisfy({ $0.proposal.header.height == from &+ $1 }) else {
      throw Self.failure(.malformed("it has other blocks"))
    }
    return answer
  }

  /// Signs the request for the key's main account, or for `account`, and waits for finality.
  public func submit(
    _ request: PortRequest, chain: Digest, key: any KeyHolder, account: AccountID? = nil, timeoutSeconds: Int64 = 30
  ) async -> Submission {
    let signed: SignedTransaction
    do {
      signed = try NetworkTerms(chain: chain, underlyings: []).sign(
        [.port(request)], with: key, account: account, lifetime: timeoutSeconds * Duration64.second, at: now())
    } catch {
      return Self.unsent(.zero, error, code: "unsigned", isFirstAttempt: true)
    }
    return await submit(
      signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: timeoutSeconds, isFirstAttempt: true)
  }

  private static func request(
    for names: [RecordName], proof: Bool, atLeast: Height, after: Height?, timeout: Duration
  ) -> HTTPRequest {
    let path: RequestPath = RequestPath("records").with("consistency", "causal").with("atLeast", String(atLeast))
      .with("after", after.map { String($0) }).with("proof", proof ? "true" : nil)
    return .post(limited(path, timeout), contentType: MediaType.bytes, body: RecordsRequest(names).wireBytes)
  }

  private func decoded<Answer: WireDecodable>(
    _ request: HTTPRequest, _ timeout: Duration
  ) async throws(CommandFailure) -> Answer {
    let bytes: [UInt8] = try await body(request, timeout)
    do {
      return try WireReader.decode(Answer.self, from: bytes)
    } catch {
      throw Self.failure(.malformed(error.description))
    }
  }
}
