// The benchmark of a running network: its phases, one after the other.

package import Clearing
import Client
package import DevTools
import Platform
package import Primitives
package import Sodium

/// The parts of a benchmark, in the order in which they run. The loads come last, so that their newest receipts are not pruned
/// before they are checked.
public enum BenchPhase: String, CaseIterable, Sendable {
  case machine, reads, linearizable, idle, single, held, batch
  /// Runs until `BenchOptions.actions` have executed.
  case memory

  public static let standard: Set<BenchPhase> = Set(allCases).subtracting([.memory])
  /// The standard phases that send orders.
  public static let trading: Set<BenchPhase> = [.idle, .single, .held, .batch]
}

public struct BenchOptions: Sendable {
  /// The devnet under load; nil if only sockets are known.
  public var directory: String?
  public var sockets: [String] = []
  /// Where keys with money come from.
  public var custodian = ""
  /// Transactions a second of the held load; nil for half of what saturation gives.
  public var rate: Double?
  /// Length of each measured phase.
  public var seconds = 10.0
  public var batch = 64
  public var connections = 128
  /// The keys that take turns to sign single-action transactions, at least one for each connection. Nil for exactly one.
  public var signers: Int?
  public var seed: UInt64 = 1
  /// Whether every order travels in an envelope.
  public var isSealed: Bool = false
  public var phases: Set<BenchPhase> = BenchPhase.standard
  /// Where the memory phase ends: the actions of all phases together.
  public var actions: Int = 1_000_000

  public init() {}
}

public struct Bench: Sendable {
  package let options: BenchOptions
  package let progress: @Sendable (String) -> Void
  package let network: BenchNetwork
  package let devnet: Devnet?
  package let began: Instant
  /// Makes every run's client ids its own.
  package let run = UInt64(Clock.wall / Duration64.millisecond)

  package static let warmup = Duration64.second
  /// Money of each trader.
  package static let funds: Amount = 100_000_000_000_000
  static let idleOrders = 200

  public static func measure(
    _ options: BenchOptions, progress: @escaping @Sendable (String) -> Void
  ) async throws -> BenchReport {
    var devnet: Devnet?
    var options = options
    if let directory = options.directory {
      let found = try Devnet(at: directory)
      options.sockets = found.document.nodes.prefix(found.validatorCount).map(\.socket)
      devnet = found
    }
    return try await Bench(options, devnet: devnet, progress: progress).measure()
  }

  package init(_ options: BenchOptions, devnet: Devnet?, progress: @escaping @Sendable (String) -> Void) async throws {
    self.options = options
    self.devnet = devnet
    self.progress = progress
    began = Clock.monotonic
    progress("reading the market")
    var network: BenchNetwork = try await BenchNetwork(sockets: options.sockets)
    if options.isSealed {
      progress("waiting for the sealing key")
      network.sealer = try await BenchSealer(socket: network.sockets[0], chain: network.chain)
    }
    self.network = network
  }

  private func measure() async throws -> BenchReport {
    let chosen: Set<BenchPhase> = options.phases
    var figures: BenchFigures = BenchFigures(batchSize: options.batch, isSealed: options.isSealed)
    if chosen.contains(.machine) {
      progress("measuring this machine")
      figures.machine = try await MachineLimits.measure(in: devnet?.layout.directory ?? "/tmp")
    }
    var phases: BenchPhases = BenchPhases(self, traders: try await fundedTraders())
    let elections: ElectionWatch = try await ElectionWatch(sockets: network.sockets, progress: progress)
    if elections.isKeyMissing { phases.warnings.append("the validators were still generating the coin key") }
    figures.reads = try await phases.reads()
    if chosen.contains(.idle) { figures.idle = try await phases.idle() }
    if chosen.contains(.single) { figures.saturated = try await phases.saturate(size: 1) }
    let rate: Double = options.rate ?? (figures.saturated?.transactionsPerSecond ?? 0) / 2
    if chosen.contains(.held) { figures.held = try await phases.hold(rate: max(1, rate)) }
    if chosen.contains(.batch) { figures.batched = try await phases.saturate(size: options.batch) }
    if chosen.contains(.memory) { try await phases.fill(to: options.actions) }
    figures.fallback = await elections.report()
    let check: BenchReport.Check = await check(phases)
    let memory: [BenchReport.Memory] = memory()
    if check.acknowledged > 0, check.readAgain == 0 {
      phases.warnings.append("no receipt could be checked, because all were pruned; raise ledger.keep_blocks")
    }
    return BenchReport(
      chainId: network.chain.hex, nodes: network.sockets.count, isSealed: options.isSealed, machine: figures.machine,
      loads: figures.loads, reads: figures.reads, speculation: phases.speculation, check: check,
      actions: phases.actions,
      memory: memory, fallback: figures.fallback,
      lines: figures.lines(check, memory, actions: phases.actions) + phases.speculation.compactMap(\.line),
      warnings: phases.warnings)
  }

  private func check(_ phases: BenchPhases) async -> BenchReport.Check {
    let tally: ReceiptAudit.Tally = await phases.audit.check(ReceiptAudit.sample(of: phases.acknowledged))
    let agreement: DevnetStatusDocument.Agreement? = await devnet?.statusDocument().agreement
    return BenchReport.Check(
      acknowledged: phases.acknowledged.count, readAgain: tally.checked, lost: tally.lost, notCheckable: tally.pruned,
      rootsEqual: agreement?.rootsEqual, commonHeight: agreement?.height)
  }

  // MARK: Money

  /// One trader for each connection, or for each signer if their number is given.
  package func fundedTraders() async throws -> [BenchTrader] {
    let traders: [BenchTrader] = (0..<(options.signers ?? options.connections)).map {
      BenchTrader(seed: options.seed, number: $0, run: run)
    }
    try await fund(traders.map(\.account))
    return traders
  }

  package static func key(at path: String, of role: String) throws -> SigningKey {
    try LoadedKeyFile(path: path).file.open { () throws(KeyError) in
      throw KeyError("the \(role)'s key is encrypted", hint: "bench needs a test network's unencrypted key")
    }
  }

  package func execute(_ actions: [Action], key: SigningKey) async throws {
    let terms = NetworkTerms(chain: network.chain, underlyings: [])
    let signed = terms.sign(actions, key: key, lifetime: 60 * Duration64.second)
    let done = await NodeAPI(socket: network.sockets[0])
      .submit(signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: 30)
    if let failure = done.failure { throw failure }
  }

  package func fund(_ accounts: [AccountID]) async throws {
    progress("funding \(accounts.count) traders")
    let key = try Self.key(at: options.custodian, of: "custodian")
    // The house limits the sum of all deposits, so many thousands of signers share the money of one thousand.
    let amount: Amount = Self.funds / Amount(max(1, (options.signers ?? 0) / 1_000))
    for start in stride(from: 0, to: accounts.count, by: 64) {
      let deposits = accounts[start..<min(start + 64, accounts.count)].enumerated().map { place, account in
        let reference = Blake2b.hash(domain: "novation/bench/v1", account.bytes + Array("\(run)/\(start + place)".utf8))
        return Action.deposit(Deposit(account: account, amount: amount, reference: reference))
      }
      try await execute(deposits, key: key)
    }
  }

  private func memory() -> [BenchReport.Memory] {
    guard let devnet else { return [] }
    return devnet.document.nodes.indices.compactMap { node in
      guard let pid = devnet.pid(of: node), let bytes = ProcessFigures.anonymousBytes(of: pid) else { return nil }
      return .init(node: devnet.document.nodes[node].name, anonymousBytes: bytes)
    }
  }
}
