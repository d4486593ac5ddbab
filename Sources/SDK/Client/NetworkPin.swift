// What a client knows of a network from elsewhere, and the checks that this allows on a node that it does not trust.

public import APIModel
import ChainModel
import ClearingModel
import Ledger
public import Platform
public import Primitives
import Sodium
public import Verifier
import Wire

public struct NetworkPin: Sendable {
  public let chain: Digest?
  /// It moves on with every succession, for all copies of the pin.
  public let key: TrustedKey?

  /// Nil if neither is known. `groupKey` is where trust starts, and may have been retired since.
  public init?(chain: Digest?, groupKey: PublicKey?, memory: KeyMemory? = .standard) {
    guard chain != nil || groupKey != nil else { return nil }
    self.init(chain: chain, key: groupKey.map { TrustedKey($0, memory: memory) })
  }

  public init(chain: Digest?, key: TrustedKey?) {
    self.chain = chain
    self.key = key
  }

  static func require(_ served: Digest, toBe pinned: Digest) throws(CommandFailure) {
    guard served != pinned else { return }
    throw CommandFailure(.failed, "this client pins the chain \(pinned.hex), but the node serves \(served.hex)")
  }
}

extension NodeAPI {
  /// How old a proof may be when something is signed on the strength of it.
  private static let proofAgeMax: Int64 = ProvenSealingTerms.ageMax

  /// GOV-4: underlyings and sources that were added since the genesis count only if the pinned group key proves them.
  func terms(under pin: NetworkPin, timeout: Duration) async throws(CommandFailure) -> (Genesis, MarketTerms) {
    let document = try await read(
      GenesisDocument.self, at: RequestPath("genesis").with("proof", "true"), timeout: timeout)
    let genesis = try await genesis(in: document, under: pin, timeout: timeout)
    let founding = MarketTerms(genesis.market)
    let hasAdditions =
      document.underlyings.count != founding.underlyings.count
      || document.custody?.sources.count != founding.custody?.sources.count
    let name = RecordName(ClearingTable.amendments, SingletonKey())
    guard hasAdditions, let key = pin.key,
      let records = try? await provenRecords([name], under: key, chain: genesis.chain, timeout: timeout)
    else { return (genesis, founding) }
    return (genesis, records[name]?.decode(MarketAmendments.self)?.terms(over: genesis.market) ?? founding)
  }

  /// Whether nothing signed for `chain` can have affected this network. A resumed chain does not name all its predecessors.
  public func isUnrelated(to chain: Digest, timeout: Duration) async throws(CommandFailure) -> Bool {
    let document = try await read(
      GenesisDocument.self, at: RequestPath("genesis").with("proof", "true"), timeout: timeout)
    let genesis = try await genesis(in: document, under: trustedPin(timeout: timeout), timeout: timeout)
    return genesis.chain != chain && genesis.resume == nil
  }

  /// The genesis of the pinned network. The chain ID is its hash, and a certificate ties that to the group key.
  private func genesis(in document: GenesisDocument, under pin: NetworkPin?, timeout: Duration)
    async throws(CommandFailure)
    -> Genesis
  {
    guard let bytes = document.bytes.flatMap({ Hex.decode($0) }),
      let genesis = try? WireReader.decode(Genesis.self, from: bytes)
    else {
      throw CommandFailure(.failed, "the node does not prove its genesis", hint: "use another node, or a newer one")
    }
    guard let pin else { return genesis }
    let chain: Digest = genesis.chain
    guard let pinned: Digest = pin.chain else {
      _ = try await proven(RequestPath("certificates", "latest"), .certificate, chain: chain, timeout: timeout)
      return genesis
    }
    try NetworkPin.require(chain, toBe: pinned)
    return genesis
  }

  /// A recent height. With a pinned or remembered group key it is one that the network has reached.
  public func height(timeout: Duration) async throws(CommandFailure) -> Height {
    guard try await trustedPin(timeout: timeout)?.key != nil else {
      return try await progress(timeout: timeout).height
    }
    let chain: Digest = try await NetworkTerms.load(from: self, timeout: timeout).chain
    return try await recent(RequestPath("certificates", "latest"), .certificate, chain: chain, timeout: timeout).height
  }

  /// An account's open orders. With such a key each of them is proven, but the list may be incomplete.
  public func openOrders(of account: AccountID, timeout: Duration) async throws(CommandFailure) -> [OrderDocument] {
    guard try await trustedPin(timeout: timeout)?.key != nil else {
      return try await self.account(account, timeout: timeout).orders
    }
    let chain: Digest = try await NetworkTerms.load(from: self, timeout: timeout).chain
    let path = RequestPath("accounts", account.hex).with("proof", "true")
    let report: ProofReport = try await recent(path, .account, chain: chain, timeout: timeout)
    guard let proven = try? report.values(as: ProvenAccount.self), proven.account == account.hex else {
      throw Self.unproven("it concerns another account")
    }
    return proven.orders
  }

  private func recent(
    _ path: RequestPath, _ kind: ProofReport.Kind, chain: Digest, timeout: Duration
  ) async throws(CommandFailure) -> ProofReport {
    let report: ProofReport = try await proven(path, kind, chain: chain, timeout: timeout)
    guard let time = ISO8601.parse(report.timestamp), time >= Clock.wall - Self.proofAgeMax else {
      throw Self.unproven("its proof dates from \(report.timestamp)")
    }
    return report
  }

  private func proven(
    _ path: RequestPath, _ kind: ProofReport.Kind, chain: Digest, timeout: Duration
  ) async throws(CommandFailure) -> ProofReport {
    guard let key = try await trustedPin(timeout: timeout)?.key else { throw Self.unproven("no group key is known") }
    let answer = try await proof(at: path, knowing: key, timeout: timeout)
    let report: ProofReport
    do {
      report = try await checking(answer, under: key, refetchingAt: path, timeout: timeout) {
        try ProofVerifier(chain: chain, trusting: key).verify($0)
      }
    } catch {
      throw Self.unproven(printable(String(describing: error)))
    }
    guard report.kind == kind else { throw Self.unproven("it is not a \(kind)") }
    return report
  }

  private static func unproven(_ reason: String) -> CommandFailure {
    CommandFailure(
      .failed, "nothing was sent: the node's answer is not proven: \(reason)",
      hint: "check the pinned group key and this machine's clock, or use another node")
  }
}
