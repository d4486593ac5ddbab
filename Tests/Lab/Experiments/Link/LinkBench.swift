// The benchmark of a link: two running devnets, a new link between them, and a relayer in a process of its own.

import APIModel
public import Benchmarks
import Clearing
import Client
import DevTools
import Glibc
import Interchain
import InterchainServices
import Platform
import Primitives
import Sodium
import Wire

public struct LinkBench: Sendable {
  public static let standardRate: Double = 500
  private static let dollar: Amount = 1_000_000
  /// Of the link account, and each daily allowance.
  private static let capital: Amount = 50_000_000 * dollar
  private static let transfersMax: Int = 200
  private static let timeout: Duration = .seconds(10)

  private struct Side: Sendable {
    let devnet: Devnet
    let api: NodeAPI
    let sockets: [String]
    let end: LinkEnd
    /// The same keys on both sides.
    let sponsor: SigningKey
    let traders: [SigningKey]

    var custodian: String { devnet.layout.keys.path(of: DevnetLayout.custodian) }
  }

  private let options: BenchOptions
  private let progress: @Sendable (String) -> Void
  private let source: Side
  private let destination: Side
  private let link: LinkID
  /// What each trader has sent, by the receipts.
  private var sent: [Amount]
  private var packets: Int = 0

  /// Sends from the devnet of `options` to the one in `peer`.
  public static func measure(_ options: BenchOptions, peer: String, progress: @escaping @Sendable (String) -> Void)
    async throws -> LinkBenchReport
  {
    var bench: LinkBench = try await LinkBench(options, peer: peer, progress: progress)
    let (from, to): (Side, Side) = (bench.source, bench.destination)
    let relayer: pid_t = try ChildProcess.start(
      ProductExecutable.path(),
      [
        "link", "relay", "--from", from.sockets[0], "--to", to.sockets[0], "--key", from.custodian, "--to-key",
        to.custodian,
      ],
      log: bench.relayerLog)
    defer { kill(relayer, SIGTERM) }
    try await bench.wait(for: "the relayer to connect the link") { $0.state == .open }
    let transfer: LatencySamples = try await bench.sendOneAtATime()
    let load: LinkBenchReport.Load = try await bench.holdRate(relayer: relayer)
    return LinkBenchReport(
      link: bench.link.hex, transfer: LatencySummary(transfer), load: load, check: try await bench.check())
  }

  private var relayerLog: String { source.devnet.layout.directory + "/bench-relay.log" }

  // MARK: Setting up

  private init(_ options: BenchOptions, peer: String, progress: @escaping @Sendable (String) -> Void) async throws {
    // New keys give a new link, whose counters and balances tell of this run alone.
    let seed: UInt64 = SecureRandom.uint64()
    let devnets: [Devnet] = [try Devnet(at: options.directory ?? ""), try Devnet(at: peer)]
    guard devnets[0].document.chainId != devnets[1].document.chainId else {
      throw CommandFailure(.usage, "--dir and --link name the same network")
    }
    self.options = options
    self.progress = progress
    source = try await Self.prepare(devnets[0], options, seed: seed, progress: progress)
    destination = try await Self.prepare(devnets[1], options, seed: seed, progress: progress)
    link = source.end.linkID(to: destination.end)
    sent = Array(repeating: 0, count: source.traders.count)
    for (side, other) in [(source, destination), (destination, source)] {
      let terms: LinkTerms = LinkTerms(outbound: Self.capital, inbound: Self.capital)
      try await Self.execute([.openSubAccount(1), .transfer(to: side.end.account, amount: Self.capital)], on: side)
      try await Self.execute(
        [.port(LinkAction.open(account: side.end.account, peer: other.end, terms: terms).request)], on: side)
    }
  }

  private static func prepare(
    _ devnet: Devnet, _ options: BenchOptions, seed: UInt64, progress: @escaping @Sendable (String) -> Void
  ) async throws -> Side {
    var options: BenchOptions = options
    options.sockets = devnet.document.nodes.prefix(devnet.validatorCount).map(\.socket)
    options.custodian = devnet.layout.keys.path(of: DevnetLayout.custodian)
    (options.seed, options.connections) = (seed, options.connections + 1)
    let bench: Bench = try await Bench(options, devnet: devnet, progress: progress)
    let keys: [SigningKey] = try await bench.fundedTraders().map(\.key)
    let api: NodeAPI = NodeAPI(socket: options.sockets[0])
    let status = try await api.read(StatusDocument.self, at: RequestPath("status"), timeout: timeout)
    guard let groupKey: PublicKey = status.groupKey.flatMap({ PublicKey(hex: $0) }) else {
      throw CommandFailure(.failed, "the network in \(devnet.layout.directory) has no group key yet")
    }
    let account: AccountID = AccountID(subAccount: 1, of: AccountID(keys[0].publicKey))
    return Side(
      devnet: devnet, api: api, sockets: options.sockets,
      end: LinkEnd(chain: bench.network.chain, groupKey: groupKey, account: account), sponsor: keys[0],
      traders: Array(keys.dropFirst()))
  }

  private static func execute(_ actions: [Action], on side: Side) async throws {
    let signed: SignedTransaction = NetworkTerms(chain: side.end.chain, underlyings: [])
      .sign(actions, key: side.sponsor, lifetime: Duration64.minute)
    let result: NodeAPI.Submission = await side.api.submit(
      signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: 30)
    if let failure: CommandFailure = result.failure { throw failure }
  }

  // MARK: Sending

  /// Every packet has its own amount, so that a lost one and a repeated one cannot cancel out.
  private func packet(_ serial: Int, from trader: Int) -> (SignedTransaction, amount: Amount) {
    let (key, amount, now): (SigningKey, Amount, Timestamp) = (
      source.traders[trader], Self.dollar + Amount(serial), Clock.wall
    )
    let transfer: LinkTransfer = LinkTransfer(
      link: link, peerChain: destination.end.chain, peerKey: destination.end.groupKey,
      recipient: AccountID(key.publicKey),
      amount: amount, lifetime: Duration64.hour, feeMax: 1_000 * Self.dollar)
    var transaction: Transaction = Transaction(
      chain: source.end.chain, signer: key.publicKey, nonce: Nonce.make(time: now, random: UInt64(serial)),
      expiry: now + Limits.nonceLifetime, mode: .allOrNothing, actions: [.port(LinkAction.send(transfer).request)]
    )
    transaction.signature = key.sign(transaction.signingBytes)
    return (SignedTransaction(bytes: transaction.wireBytes), amount)
  }

  /// From submitting a transfer until the source's node shows it settled.
  private mutating func sendOneAtATime() async throws -> LatencySamples {
    var samples: LatencySamples = LatencySamples()
    var random: SeededRandom = SeededRandom(seed: options.seed)
    let end: Instant = Clock.monotonic + Int64(options.seconds * Double(Duration64.second))
    repeat {
      progress("one transfer at a time: \(packets)")
      try await Task.sleep(for: .milliseconds(random.below(50)))
      let (signed, amount): (SignedTransaction, Amount) = packet(packets, from: 0)
      let began: Instant = Clock.monotonic
      let result: NodeAPI.Submission = await source.api.submit(
        signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: 30)
      if let failure: CommandFailure = result.failure { throw failure }
      (packets, sent[0]) = (packets + 1, sent[0] + amount)
      try await wait(for: "the transfer to settle") { [packets] in $0.settled >= packets }
      samples.add(Clock.monotonic - began)
    } while packets < Self.transfersMax && Clock.monotonic < end
    return samples
  }

  /// An open loop. The n-th settlement is timed from when the n-th packet was due.
  private mutating func holdRate(relayer: pid_t) async throws -> LinkBenchReport.Load {
    let (rate, first): (Double, Int) = (options.rate ?? Self.standardRate, packets)
    let count: Int = Int(rate * (options.seconds + Double(Bench.warmup) / Double(Duration64.second))) + 1
    var scripts: [LoadScript] = Array(repeating: LoadScript(), count: source.traders.count)
    var amounts: [Digest: (trader: Int, amount: Amount)] = [:]
    // Spare ones keep a connection that is used more often than others from running out.
    for serial in 0..<count + count / 4 + scripts.count {
      if serial % 256 == 0 { progress("signing packets: \(serial)") }
      let trader: Int = serial % scripts.count
      let (signed, amount): (SignedTransaction, Amount) = packet(first + serial, from: trader)
      scripts[trader].add(transaction: signed.bytes, hash: signed.hash, actions: 1)
      amounts[signed.hash] = (trader, amount)
    }
    let nodes: [Int32] = [source, destination].flatMap { side in
      (0..<side.devnet.nodeCount).compactMap(side.devnet.pid(of:))
    }
    let plan: LoadPlan = LoadPlan(
      endpoints: source.sockets.map { .unix(path: $0) }, scripts: scripts, pacing: .open(perSecond: rate),
      seconds: options.seconds, warmup: Bench.warmup, processes: [relayer] + nodes)
    let watch: Task<[Instant], any Error> = Task { [self] in try await settlementTimes(from: first) }
    defer { watch.cancel() }
    let outcome: LoadOutcome = try await plan.run { [progress] in
      progress("holding \(Int(rate)) packets a second: \($0)")
    }
    guard outcome.rejected + outcome.unknown + outcome.failed == 0 else {
      throw CommandFailure(
        .failed, "\(outcome.rejected) packets were rejected, and \(outcome.unknown + outcome.failed) got no receipt",
        hint: "the link cannot hold this rate; lower --rate")
    }
    for receipt in outcome.acknowledged {
      if let (trader, amount) = amounts[receipt.hash] { (packets, sent[trader]) = (packets + 1, sent[trader] + amount) }
    }
    try await wait(for: "the last packets to settle") { [packets] in $0.settled >= packets }
    watch.cancel()
    var times: [Instant] = try await watch.value
    times += Array(repeating: Clock.monotonic, count: max(0, packets - first - times.count))
    return LinkBenchReport.Load(rate: rate, outcome: outcome, settlements: times)
  }

  /// When each packet from `first` on was seen settled, until the task is cancelled.
  private func settlementTimes(from first: Int) async throws -> [Instant] {
    var times: [Instant] = []
    var seen: Height?
    while !Task.isCancelled {
      do {
        let (record, height, _): (Link, Height, Timestamp) = try await source.api.link(
          link, after: seen, timeout: Self.timeout)
        times += Array(repeating: Clock.monotonic, count: max(0, Int(clamping: record.settled) - first - times.count))
        seen = height
        try await Task.sleep(for: .milliseconds(10))
      } catch  where Task.isCancelled {}
    }
    return times
  }

  /// Until the source's record of the link satisfies `condition`. Gives up after 30 s without a settlement.
  private func wait(for what: String, _ condition: (Link) -> Bool) async throws {
    var (seen, settled, since): (Height?, UInt64, Instant) = (nil, 0, Clock.monotonic)
    while true {
      let (record, height, _): (Link, Height, Timestamp) = try await source.api.link(
        link, after: seen, timeout: Self.timeout)
      if condition(record) { return }
      if record.settled > settled { (settled, since) = (record.settled, Clock.monotonic) }
      guard Clock.monotonic - since < 30 * Duration64.second else {
        throw CommandFailure(.failed, "waited 30 s for \(what)", hint: "see \(relayerLog)")
      }
      if Clock.monotonic - since > Duration64.second || record.unsettled > 1 { progress("waiting for \(what)") }
      seen = height
    }
  }

  // MARK: Exactly once

  private func check() async throws -> LinkBenchReport.Check {
    progress("comparing balances")
    let total: Amount = sent.reduce(0, +)
    var expected: [(Side, AccountID, Amount)] = [
      (source, source.end.account, Self.capital + total), (destination, destination.end.account, Self.capital - total),
    ]
    expected += zip(destination.traders, sent).map { (destination, AccountID($0.publicKey), Bench.funds + $1) }
    var wrong: Int = 0
    for (side, account, cash) in expected where try await Self.cash(of: account, on: side) != cash { wrong += 1 }
    var fees: Amount = -total
    for trader in source.traders {
      fees += Bench.funds - (try await Self.cash(of: AccountID(trader.publicKey), on: source))
    }
    let here: Link = try await source.api.link(link, timeout: Self.timeout).record
    let there: Link = try await destination.api.link(link, timeout: Self.timeout).record
    // Every fee is a cent times a power of two.
    if fees < Amount(packets) * 10_000 || !fees.isMultiple(of: 10_000) || here.escrow != 0 { wrong += 1 }
    return LinkBenchReport.Check(
      acknowledged: UInt64(packets), sent: here.sent, received: there.received, refused: there.refused,
      settled: here.settled, wrongBalances: wrong)
  }

  private static func cash(of account: AccountID, on side: Side) async throws -> Amount {
    let document = try await side.api.read(
      AccountDocument.self, at: RequestPath("accounts", account.hex), timeout: timeout)
    guard
      let cash: Amount = document.balances["USD"].flatMap({ Decimal.parse($0, scale: Decimal.moneyScale) })
    else { throw NodeAPI.failure(.malformed("an account has no balance")) }
    return cash
  }
}
