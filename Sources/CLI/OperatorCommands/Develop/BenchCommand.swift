// `novation bench`: load on a running network, and what it bears.

import ArgumentParser
import Benchmarks
import CommandKit
import DevTools
import Execution
import Platform

struct BenchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bench", abstract: "Benchmark a running test network.",
    discussion: """
      Runs these phases: the machine's limits (machine), batch verification (signatures), account reads (reads, \
      linearizable), sequential orders (idle), saturation with single-action transactions (single), a sustained \
      rate (held) and batches (batch). It then re-reads receipts from other nodes; those in pruned blocks are \
      reported as not checkable. The load generator shares the cores with the nodes. Fails if an acknowledged \
      transaction is lost or the nodes' states differ, but never because of speed. See docs/benchmarks.md.
      """)

  @Option(help: "Directory of the devnet.") var dir: String?
  @Option(name: .customLong("socket"), help: "Socket of a node instead of a devnet; repeat for more.")
  var sockets: [String] = []
  @Option(help: "Key file of the custodian. (default: that of the devnet)") var custodian: String?
  @Option(help: "Transactions per second in the sustained phase. (default: half of saturation)") var rate: Double?
  @Option(help: "Seconds per phase, from 1 to 120.") var seconds = 10.0
  @Option(help: "Actions per transaction in the batch phase, from 2 to 1024.") var batch = 64
  @Option(help: "Keep-alive connections across all nodes, from 4 to 1024.") var connections = 128
  @Option(
    help: """
      Keys that take turns to sign single-action transactions, from --connections to 100000. A node verifies keys that \
      seldom sign more slowly. (default: one for each connection)
      """)
  var signers: Int?
  @Option(help: "Seed for accounts and orders.") var seed: UInt64 = 1
  @Option(help: ArgumentHelp("Run only these phases, separated by commas.", valueName: "phases")) var only: String?
  @Option(
    help: """
      Add the phase "memory": continue until this many actions have executed, and then read the nodes' memory. \
      (default with --only memory: 1000000)
      """)
  var actions: Int?
  @Option(
    name: .customLong("etcd"),
    help: ArgumentHelp(
      "Write to a test etcd on this port of 127.0.0.1 instead, for comparison; repeat for more members.",
      valueName: "port"))
  var etcdPorts: [Int] = []
  @Flag(help: "Seal every order, and count it once it is opened. The default phases are idle, single, held and batch.")
  var sealed: Bool = false
  @Flag(help: "Also kill and restart the last node under load.") var kill = false
  @Flag(
    help: """
      Run a denial-of-service test instead: measure finality while the last validator's key and 50 untrusted \
      peers flood the other nodes.
      """)
  var siege = false
  @Option(
    help: ArgumentHelp(
      "Measure a new link to this second devnet instead: single transfers, then --rate packets a second (default: 500).",
      valueName: "dir"))
  var link: String?
  @Flag(
    help: """
      Measure what shards cost an anchor instead, with the devnet as the anchor: following a busy shard (follow), \
      and the largest replay (replay).
      """)
  var shard: Bool = false
  @Flag(
    help: """
      Measure a venue's traffic instead, on a devnet with --observers 1 --trading: makers requote a full chain, and \
      readers follow through the observer (gateway, unread, subscribers, expiries, pollers, instruments, quotes).
      """)
  var venue: Bool = false
  @Option(help: "With --shard or --venue: scale states and loads down to this percentage. (default: 100)")
  var scale: Int?
  @Flag(
    name: .customLong("private"),
    help: """
      Measure private books instead. Alone: the cost of proving and verifying on this machine. With --dir: the \
      finality of --rate orders a second (default: 200) with and without batches.
      """)
  var isPrivate: Bool = false
  @Option(
    help: ArgumentHelp(
      "With --private: sizes of books, separated by commas. (default: 8,32,320; with --dir: 32)", valueName: "counts"))
  var clients: String?
  @Option(help: "With --private and --dir: batches to submit, from 1 to 32. Each takes 9 s. (default: 16)")
  var batches: Int?
  @Option(
    help: ArgumentHelp("Time a stress test of this many accounts instead, without a network.", valueName: "accounts"))
  var stress: Int?
  @Flag(help: "Print one JSON document.") var json = false

  func validate() throws {
    if let signers { try validateSigners(signers) }
    if venue {
      try validateVenue()
    } else {
      if let stress { return try validateStress(stress) }
      if isPrivate || clients != nil || batches != nil { return try validatePrivate() }
      if shard || scale != nil { return try validateShard() }
      if link != nil { try validateLink() }
      if etcdPorts.isEmpty { try validateNetwork() } else { try validateEtcd() }
    }
    guard (1...120).contains(seconds) else {
      throw ValidationError("--seconds is \(seconds), but must be from 1 to 120.")
    }
    guard (2...1024).contains(batch) else { throw ValidationError("--batch is \(batch), but must be from 2 to 1024.") }
    guard (4...1024).contains(connections) else {
      throw ValidationError("--connections is \(connections), but must be from 4 to 1024.")
    }
    guard rate.map({ $0 >= 1 && $0 <= 1_000_000 }) ?? true else {
      throw ValidationError("--rate is \(rate ?? 0), but must be from 1 to 1000000.")
    }
  }

  private func validateSigners(_ signers: Int) throws {
    guard stress == nil, link == nil, etcdPorts.isEmpty, !venue, !shard, !isPrivate else {
      throw ValidationError(
        "--signers cannot be combined with --etcd, --link, --private, --shard, --stress or --venue.")
    }
    guard signers >= connections, signers <= 100_000 else {
      throw ValidationError("--signers is \(signers), but must be from --connections (\(connections)) to 100000.")
    }
  }

  private func validateNetwork() throws {
    guard (dir == nil) != sockets.isEmpty else { throw ValidationError("Give either --dir or --socket.") }
    guard dir != nil || custodian != nil else { throw ValidationError("--socket needs --custodian") }
    guard dir != nil || !(kill || siege) else { throw ValidationError("--kill and --siege need --dir") }
    guard !siege || (only == nil && actions == nil) else {
      throw ValidationError("--siege cannot be combined with --only or --actions.")
    }
    guard !(sealed && siege) else { throw ValidationError("--siege cannot be combined with --sealed.") }
    guard !sealed || batch <= SealingFault.actionsMax else {
      throw ValidationError("--batch is \(batch), but an envelope holds at most \(SealingFault.actionsMax) actions.")
    }
    if let actions, !(1...1_000_000_000).contains(actions) {
      throw ValidationError("--actions is \(actions), but must be from 1 to 1000000000.")
    }
    let phases: Set<BenchPhase> = try phases()
    guard rate != nil || phases.contains(.single) || !(kill || phases.contains(.held)) else {
      throw ValidationError("Without the phase \"single\", \(kill ? "--kill" : "the phase \"held\"") needs --rate.")
    }
  }

  private func validateLink() throws {
    guard dir != nil, etcdPorts.isEmpty, custodian == nil, only == nil, actions == nil, !kill, !siege, !sealed else {
      throw ValidationError("--link needs --dir, and takes only --rate, --seconds, --connections, --seed and --json.")
    }
    if let rate, rate > 10_000 { throw ValidationError("--rate is \(rate), but must be at most 10000 with --link.") }
  }

  private func validateEtcd() throws {
    guard dir == nil, sockets.isEmpty, custodian == nil, rate == nil, only == nil, actions == nil, !kill, !siege,
      !sealed
    else {
      throw ValidationError("--etcd can be combined only with --seconds, --connections, --seed and --json.")
    }
    if let port: Int = etcdPorts.first(where: { !(1...65_535).contains($0) }) {
      throw ValidationError("--etcd is \(port), but must be from 1 to 65535.")
    }
  }

  /// The phases of `--only`; nil without it.
  func chosen<Phase: RawRepresentable<String> & CaseIterable & Hashable>(_ type: Phase.Type) throws -> Set<Phase>? {
    let named: [Phase]? = try only?.split(separator: ",", omittingEmptySubsequences: false).map { name in
      guard let phase = Phase(rawValue: String(name)) else {
        let known = Phase.allCases.map(\.rawValue).joined(separator: ", ")
        throw ValidationError("--only has the unknown phase \"\(printable(String(name)))\"; the phases are \(known).")
      }
      return phase
    }
    return named.map { Set($0) }
  }

  private func phases() throws -> Set<BenchPhase> {
    (try chosen(BenchPhase.self) ?? (sealed ? BenchPhase.trading : BenchPhase.standard)).union(
      actions == nil ? [] : [.memory])
  }

  func run() async throws {
    if let warning = BuildKind.current.warning { Terminal.warn(warning) }
    if let stress { return try measureStress(stress) }
    if shard { return try await measureShard() }
    var options = BenchOptions()
    options.directory = dir
    options.sockets = sockets
    options.custodian = custodian ?? dir.map { DevnetLayout(directory: $0).keys.path(of: DevnetLayout.custodian) } ?? ""
    options.rate = rate
    options.seconds = seconds
    options.batch = batch
    options.connections = connections
    options.signers = signers
    options.seed = seed
    options.kills = kill
    options.isSealed = sealed
    if venue { return try await measureVenue(options) }
    options.phases = try phases()
    options.actions = actions ?? options.actions
    if isPrivate { return try await measurePrivate(options) }
    if let link { return try await measureLink(to: link, options) }
    let progress = Progress("bench")
    let report: BenchReport
    do {
      if !etcdPorts.isEmpty {
        let load: BenchReport.Load = try await EtcdBench.measure(ports: etcdPorts, options) { progress.update($0) }
        progress.finish()
        return json
          ? Terminal.output.line(JSONText.render(load))
          : Terminal.output.show(BenchReport.Load.render([load], style: Terminal.output.style))
      }
      if siege {
        let report = try await Bench.besiege(options) { progress.update($0) }
        progress.finish()
        return json
          ? Terminal.output.line(JSONText.render(report))
          : Terminal.output.show(report.render(style: Terminal.output.style))
      }
      report = try await Bench.measure(options) { progress.update($0) }
    } catch {
      progress.finish()
      throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)")
    }
    progress.finish()
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
    if !report.isSound {
      throw CommandFailure(.failed, "acknowledged transactions were lost or the nodes' states differ; see the report")
    }
  }

  private func measureLink(to peer: String, _ options: BenchOptions) async throws {
    let progress: Progress = Progress("bench")
    defer { progress.finish() }
    // A signal must not leave the relayer behind.
    let measured: LinkBenchReport? = try await StopSignals.unlessStopped {
      try await LinkBench.measure(options, peer: peer) { progress.update($0) }
    }
    progress.finish()
    guard let report: LinkBenchReport = measured else { throw CommandFailure(.failed, "interrupted") }
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
    guard report.check.isExactlyOnce else { throw CommandFailure(.failed, "packets were lost, repeated or refused") }
  }
}
