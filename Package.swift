// swift-tools-version: 6.2
import PackageDescription

var modules: [Module] = []
var folder = ""
let httpServer = ["HTTPTypes", "Hummingbird", "HummingbirdCore"]

// Each module names its nearest dependencies, and may import what those depend on. An area uses only itself and the
// areas above it; see docs/architecture.md. Its quick tests may import the modules that it declares before them.
area("Base") {
  // The system's libsodium
  module("CSodium", as: .system(apt: "libsodium-dev"))
  // BLAKE2b in vector lanes, on public data, in C
  module("CBlake2", as: .c)
  // Curve arithmetic and signature verification, on public data, in C
  module("CEdwards", uses: ["CSodium"], as: .c)
  // Mapped memory that grows without a copy, for large trees and tables
  module("CPages", as: .system(apt: nil))
  // Heights, digests, amounts, checked arithmetic, quantiles, protocol rules and assertions
  module("Primitives")
  // Canonical, bounded encoding
  module("Wire", uses: ["Primitives"])
  // Hashes, signatures and encryption from libsodium
  module("Sodium", uses: ["CBlake2", "CEdwards", "Primitives"])
  // Tables with rollback, and the Merkle state tree
  module("Ledger", uses: ["CPages", "Sodium", "Wire"])
  tests("Primitives", "Wire", "Ledger")
  tests("Sodium", uses: ["SodiumPoints"])
}
area("Crypto") {
  // Edwards25519 and ristretto255 arithmetic
  module("Curve", uses: ["Sodium"])
  // Encrypted peer sessions (Noise)
  module("Channel", uses: ["Sodium", "Wire"])
  // Threshold signing, key generation, share repair, and the encryption of sealed orders
  module("Threshold", uses: ["Curve", "Wire"])
  // Aggregated Bulletproofs, and the statement that a private book proves
  module("ZeroKnowledge", uses: ["Curve", "Wire"])
  tests("Curve", "RangeProofs")
  tests("Threshold", "Sealing", uses: ["SodiumPoints"])
  tests("Channel", uses: ["ChannelFixtures"])
  tests("BookProofs", uses: ["BookProofsFixtures"])
}
area("Market") {
  // The sums over margin scenarios in vector lanes, in C, with the same results on every processor
  module("CScenarios", as: .c)
  // Fixed-point mathematics, Black-76 and volatility surfaces
  module("Pricing", uses: ["Primitives"])
  // Validator membership, health, bonds, slashing, versions, parameters, and the approval of market changes
  module("Governance", uses: ["Ledger"])
  // The on-chain record of price outages, and the margin add-on that follows from it
  module("Outage", uses: ["Ledger", "Pricing"])
  // The queue of sealed envelopes, and the lock on a closed batch
  module("SealQueue", uses: ["Ledger"])
  // Actions, events, records, identifiers, and the market's genesis and amendments, with their encodings
  module("ClearingModel", uses: ["Governance", "Pricing", "SealQueue"])
  // Marks, and every account's cash, positions and margin
  module("Portfolios", uses: ["ClearingModel", "CScenarios"])
  // A block's events, and the counters that number orders, trades and withdrawals
  module("EventLog", uses: ["ClearingModel"])
  // The terms, notices and protocol rules in force
  module("Rulebook", uses: ["Portfolios"])
  // Price observations, and the rounds, surfaces and settlement prices that follow from them
  module("Oracle", uses: ["Outage", "Rulebook"])
  // The parts above in one value, with nonces, delegated keys and the checks that need several of them
  module("MarketState", uses: ["EventLog", "Oracle"])
  // Instruments, orders, triggers, quotes, combos, auctions and fees
  module("Trading", uses: ["MarketState"])
  // Margin calls, liquidation, the waterfall and the default fund
  module("Defaults", uses: ["Trading"])
  // Deposits, withdrawals and cash transfers
  module("Custody", uses: ["Defaults"])
  // Expiry and the payment of payoffs
  module("Settlement", uses: ["Trading"])
  // The engine: the phases of a block, dispatch to the parts, and savepoints
  module("Clearing", uses: ["Custody", "Settlement"])
  // Each account's orders, fills and P&L, derived from final blocks
  module("History", uses: ["ClearingModel"])
  // Daily books, derived from final blocks
  module("Statements", uses: ["Clearing"])
  tests("Pricing", uses: ["AllocationCounter"])
  tests("History", uses: ["AllocationCounter", "EngineFixtures"])
  tests("Outage", uses: ["OutageFixtures"])
  // SwiftPM compiles from Z to A. Under an earlier letter, this large target would be left to compile alone at the end.
  tests("Engine", uses: ["AllocationCounter", "EngineFixtures", "LargeHouses"])
}
area("Ordering") {
  // Voting, and the leader election of the fallback
  module("Consensus", uses: ["Sodium", "Wire"])
  // The keys that belong to one committee, and the threshold coin
  module("CommitteeKey", uses: ["Consensus", "Ledger", "Threshold"])
  // Lanes and the observer overlay
  module("Gossip", uses: ["Sodium", "Wire"])
  // Learns which leaders are not worth waiting for
  module("Tuning", uses: ["Pricing"])
  tests("Election", "Coin", uses: ["DealtCoins", "SodiumPoints"])
  tests("CommitteeKey", "Tuning")
  tests("Consensus", uses: ["ConsensusFixtures"])
  tests("Gossip", uses: ["GossipFixtures"], code: .optimised)
}
area("Chain") {
  // Genesis, blocks and receipts, and the actions and records of swaps, links, shards and private books
  module("ChainModel", uses: ["ClearingModel", "Consensus", "Gossip", "Threshold", "ZeroKnowledge"])
  // Hash locks, packets, and what connected networks share
  module("Interchain", uses: ["ChainModel", "Clearing"])
  // A shard's checkpoints, bonds and disputes on its anchor
  module("Shards", uses: ["Interchain"])
  // Private books: seats, sheets, batches, exits and closure
  module("Books", uses: ["Interchain"])
  // Applying and rolling back blocks
  module("Execution", uses: ["Books", "CommitteeKey", "Shards"])
  // Building, following and replaying a shard's blocks, and valuing its exit
  module("Segments", uses: ["Execution"])
  // Creating and fetching checkpoints
  module("StateSync", uses: ["Execution"])
  // Wires the cores together as a validator or an observer
  module("Replica", uses: ["StateSync", "Tuning"])
  tests("Swaps", "Shards", "Books", uses: ["BlockSimulator", "Simulator"])
  tests("Links", uses: ["LinksFixtures", "Simulator"])
  tests("Segments", uses: ["SegmentsFixtures"])
  tests("Replica", uses: ["ReplicaFixtures", "Storage"])
}
area("Analytics") {
  // Probe schedule and log, intervals and latency prediction
  module("Reliability", uses: ["Consensus", "Governance"])
  // The price moves that exhaust a margin buffer, and the chance that it outlasts the network's delays
  module("Survival", uses: ["Clearing"])
  // Uncovered losses after market moves, and their way down the waterfall
  module("Stress", uses: ["Clearing"])
  // Fits the forward and nine volatilities of a feed line to an option chain
  module("SmileFit")
  tests("Reliability", uses: ["ReliabilityFixtures"])
  tests("Survival", uses: ["SurvivalFixtures"])
  tests("SmileFit")
}
area("System") {
  // Linux calls for `Platform`
  module("CLinux", as: .system(apt: nil))
  // The system's LMDB
  module("CLMDB", as: .system(apt: "liblmdb-dev"))
  // The system's zlib
  module("CZlib", as: .system(apt: "zlib1g-dev"))
  // The system's Zstandard
  module("CZstd", as: .system(apt: "libzstd-dev"))
  // Clock, files, JSON, typed values, console, log, back-off and keystore
  module("Platform", uses: ["CLinux", "DequeModule", "Logging", "Sodium"])
  // LMDB, block compression and the journal
  module("Storage", uses: ["CLMDB", "CZlib", "CZstd", "Ledger", "Platform"])
  tests("Storage", uses: ["StorageFixtures"])
  // Name resolution, and the per-client limits of the trading listener
  module("Networking", uses: ["NIOConcurrencyHelpers", "NIOCore", "NIOPosix", "Platform"])
  // HTTP/1.1 connections and their limits, for every listener
  module("HTTPServing", uses: ["Networking", "NIOHTTP1"] + httpServer)
  // Reading TOML configuration and writing Prometheus text
  module("ServiceKit", uses: ["Platform", "TOMLKit"])
  tests("Platform", "Throttle")
}
area("SDK") {
  // The folders "Python" and "Contract" are no modules: they hold the Python package and the vault's contract.

  // JSON documents
  module("APIModel", uses: ["ChainModel", "CommitteeKey", "Outage", "Platform"])
  // Offline proof verification
  module("Verifier", uses: ["APIModel"], .unoptimised)
  // Ethereum's hash, addresses, call data and JSON-RPC replies
  module("Ethereum", uses: ["Platform"])
  // The HTTP and TLS client, and signing
  module("Client", uses: ["Ethereum", "Networking", "NIOHTTP1", "NIOHTTPCompression", "NIOSSL", "NIOTLS", "Verifier"])
  // The openings and signed states that a member and its clients keep, and batch building
  module("BookWallet", uses: ["Client"], .unoptimised)
  // The types that both library products share
  module("NovationTypes", uses: ["APIModel"])
  // Library product: a stable API over `Verifier`
  module("NovationVerifier", uses: ["NovationTypes", "Verifier"])
  // Library product: a stable API over `Client`
  module("NovationClient", uses: ["Client", "NovationTypes"])
  tests("APIModel", "Client", "BookWallet", "Library", uses: ["FuzzTargets", "Node", "ProofFixtures", "RandomMarkets"])
}
area("Node") {
  // Peer connections
  module("Transport", uses: ["Channel", "Consensus", "Gossip", "Governance", "Networking"])
  // The replica's host, configuration, metrics and price publishing
  module(
    "Node", uses: ["APIModel", "History", "Reliability", "Replica", "ServiceKit", "Statements", "Storage", "Transport"])
  // The style sheets and scripts of the dashboard and the account page
  module("PageAssets", as: .embedding(["account.css", "account.js", "dashboard.css", "dashboard.js", "prices.js"]))
  // Routes, streams, the dashboard, the account page and process assembly
  module("Server", uses: ["HTTPServing", "Node", "PageAssets", "ServiceLifecycle", "Stress", "Survival"])
  // Daily reports
  module("Reports", uses: ["Node"])
  // Doctor, backup, restore and prune
  module("Maintenance", uses: ["Client", "Node"], .unoptimised)
  tests("Node", uses: ["EngineFixtures", "ReplicaCluster"])
}
area("Services") {
  // What all services share: failover, the chain's time, health and the watchdog
  module("ServiceRuntime", uses: ["Client", "HTTPServing", "ServiceKit"], .unoptimised)
  // Live prices from public spot and option venues
  module("Feeder", uses: ["Clearing", "ServiceRuntime", "SmileFit"], .unoptimised)
  // The relayer; a shard's signer, attester and watcher
  module("InterchainServices", uses: ["Segments", "ServiceRuntime"], .unoptimised)
  // The vault's attester, its reserves, and the calls for a trader's wallet
  module("VaultServices", uses: ["ServiceRuntime"], .unoptimised)
  tests("Runtime", "Feeder", "ShardServices", "Vault", uses: ["BlockSimulator", "Node"])
}
area("Tools") {
  // Socket polling for `Benchmarks`, in C
  module("CPoll", as: .c)
  // The CSV reader, and the layouts and units of recorded option chains
  module("OptionChains", uses: ["CZlib", "Platform", "Pricing"])
  // Devnet, replay and the margin backtest
  module("DevTools", uses: ["InterchainServices", "Node", "OptionChains", "SmileFit", "Stress"], .unoptimised)
  // The load generator, and the measurements of `bench`
  module("Benchmarks", uses: ["CPoll", "DevTools"])
  tests("OptionChains", "DevTools", uses: ["FuzzTargets", "History", "RandomMarkets"])
}
area("CLI") {
  // Parsing, exit codes, signing and sending, and the options and views that commands share
  module("CommandKit", uses: ["ArgumentParser", "Node", "ServiceRuntime", "Shards", "UnixSignals"], .unoptimised)
  // The rows of exports as CSV and JSON, of which a command may write millions
  module("Exports", uses: ["Server"])
  let shared = ["CommandKit", "Maintenance", "Server"]
  // Orders, accounts, keys, queries, swaps, links, shards, private books and the vault
  module(
    "TraderCommands", uses: shared + ["BookWallet", "Exports", "InterchainServices", "VaultServices"], .unoptimised)
  // Nodes, validators, risk, maintenance, devnets and benchmarks
  module("OperatorCommands", uses: shared + ["Benchmarks", "Feeder", "Reports", "VaultServices"], .unoptimised)
  // The entry point and the manual pages
  module("novation", uses: ["OperatorCommands", "TraderCommands"], .unoptimised, as: .executable)
}

// The laboratory, which is in no release.
testFolder("Lab") {
  // Threshold coins from a trusted dealer, which anybody can predict
  module("DealtCoins", uses: ["CommitteeKey"])
  // The invariants of the engine that no node checks
  module("Audits", uses: ["Clearing"])
  // A naive second clearing engine and a plaintext private book
  module("Reference", uses: ["Clearing"])
  // Virtual time, network and disks around many replicas
  module("Simulator", uses: ["Audits", "HeapModule", "Reference", "Replica", "Storage"], .uncheckedExclusivity)
  // Linked networks, shards and private books with honest and dishonest actors, block by block
  module("BlockSimulator", uses: ["Audits", "Reference", "Segments"])
  // The file that places a simulated network's validators in regions
  module("Topologies", uses: ["ServiceKit", "Simulator"], .unoptimised)
  // A proxy that delays or breaks the loopback links between validators
  module("PeerProxy", uses: ["CPoll", "Primitives"])
  // Attacks, frauds and special benchmarks on real processes
  module("Experiments", uses: ["Benchmarks", "BlockSimulator", "BookWallet", "DealtCoins", "NovationClient"])
  // Simulations, special benchmarks, and frauds on a devnet
  module("LabCommands", uses: ["Experiments", "OperatorCommands", "Topologies"], .unoptimised)
  // The laboratory's entry point
  module("novation-lab", uses: ["LabCommands"], .unoptimised, as: .executable)
}
testFolder("Unit/Lab") {
  tests("Experiments", uses: ["Experiments", "Topologies"])
}
testFolder("Support") {
  module("TestSupport", .unoptimised)
  module("SodiumPoints", uses: ["Sodium"], .unoptimised)
  module("AllocationCounter", as: .c)
  module("DiskRecorder", as: .c)
  module("CrashProbe", uses: ["DiskRecorder", "Storage"], as: .executable)
  module("ReplicaCluster", uses: ["Replica"])
  module("RandomMarkets", uses: ["Audits", "Reference"])
  module("LargeHouses", uses: ["Audits"], .unoptimised)
  module("RecordedRuns", uses: ["BlockSimulator", "CZstd", "TestSupport"], .unoptimised)
  module("ProfitSearch", uses: ["Audits"])
  module("FindProfit", uses: ["ProfitSearch"], .unoptimised, as: .executable)
  module("MarginProbe", uses: ["Clearing", "OptionChains", "SmileFit"], .unoptimised, as: .executable)
  module("Scenarios", uses: ["Simulator"], .unoptimised)
  module("ProofFixtures", uses: ["Replica", "Verifier"], .unoptimised)
}
// What a quick target shares with its long counterpart. Both builds compile it, so keep it small.
testFolder("Fixtures") {
  fixtures("Channel", uses: ["Channel"])
  fixtures("BookProofs", uses: ["ZeroKnowledge"])
  fixtures("Outage", uses: ["Outage"])
  fixtures("Engine", uses: ["Audits", "Statements"])
  fixtures("Consensus", uses: ["DealtCoins"])
  fixtures("Gossip", uses: ["Gossip"], code: .optimised)
  fixtures("Links", uses: ["BlockSimulator"])
  fixtures("Segments", uses: ["BlockSimulator", "Simulator"])
  fixtures("Replica", uses: ["Audits", "ReplicaCluster"])
  fixtures("Reliability", uses: ["Reliability"])
  fixtures("Survival", uses: ["Survival"])
  fixtures("Storage", uses: ["Storage"])
  fixtures("Network", uses: ["BookWallet", "DevTools", "PeerProxy", "Simulator", "Yams"])
}
testFolder("Fuzz") {
  let decoders = ["Channel", "History", "Reliability", "Replica", "Statements", "Storage"]
  module("FuzzTargets", uses: decoders + ["BlockSimulator", "DealtCoins"], .unoptimised)
  let readers = ["DevTools", "Feeder", "Maintenance", "NovationClient", "NovationVerifier", "Server", "VaultServices"]
  module("TextFuzzTargets", uses: readers + ["FuzzTargets", "ProofFixtures", "Topologies"], .unoptimised)
  module("Fuzz", uses: ["TextFuzzTargets"], as: .executable)
  tests("TextFuzz", uses: ["TextFuzzTargets"])
}
testFolder("Simulation") { tests("QuickSimulator", uses: ["BlockSimulator", "ProfitSearch", "Simulator"]) }
testFolder("EndToEnd") { tests("Network", uses: ["Feeder", "NetworkFixtures", "NovationClient", "NovationVerifier"]) }
testFolder("Architecture") { tests("Architecture") }

// The tests above belong to `make test`, and these to `make test-checked`. The checked build optimises all that they
// use, so they name only what they import.
testFolder("Checked/Crypto") {
  tests("LongChannel", uses: ["ChannelFixtures"])
  tests("LongBookProofs", uses: ["BookProofsFixtures"])
}
testFolder("Checked/Market") {
  tests("LongOutage", uses: ["OutageFixtures"])
  tests("LongEngine", uses: ["AllocationCounter", "EngineFixtures", "LargeHouses"])
}
testFolder("Checked/Ordering") {
  tests("LongConsensus", uses: ["ConsensusFixtures"])
  tests("LongGossip", uses: ["GossipFixtures"], code: .optimised)
}
testFolder("Checked/Chain") {
  tests("LongLinks", uses: ["LinksFixtures"])
  tests("LongSegments", uses: ["SegmentsFixtures"])
  tests("LongReplica", uses: ["ReplicaFixtures"])
}
testFolder("Checked/Analytics") {
  tests("LongReliability", uses: ["ReliabilityFixtures"])
  tests("LongSurvival", uses: ["SurvivalFixtures"])
}
testFolder("Checked/System") { tests("LongStorage", uses: ["StorageFixtures"]) }
testFolder("Checked/Lab") {
  tests("Reference", uses: ["FuzzTargets", "LargeHouses", "RandomMarkets"])
}
testFolder("Checked/Fuzz") { tests("Fuzz", uses: ["FuzzTargets"]) }
testFolder("Checked/Models") {
  tests("BarrierModel", "ElectionModel", uses: ["Consensus", "Threshold"], code: .optimised)
}
testFolder("Checked/Simulation") {
  tests("Simulator", uses: ["Reliability", "Scenarios"])
  tests("InterchainSimulator", "BookSimulator", uses: ["BlockSimulator"])
}
testFolder("Checked/Mutants") {
  tests(
    "Mutant",
    uses: [
      "BlockSimulator", "LargeHouses", "LinksFixtures", "ProfitSearch", "RandomMarkets", "ReplicaFixtures", "Scenarios",
      "SegmentsFixtures",
    ])
  tests("Digest", uses: ["RandomMarkets", "RecordedRuns"])
}

// Only `make test-release` and `make test-full` compile these.
testFolder("Release") { tests("LongNetwork", uses: ["NetworkFixtures", "NovationClient", "NovationVerifier"]) }

/// The fetched packages, and the products that modules may name.
let fetched: [(repository: String, version: Version, products: [String])] = [
  ("apple/swift-argument-parser", "1.8.0", ["ArgumentParser"]),
  ("apple/swift-collections", "1.6.0", ["DequeModule", "HeapModule"]),
  ("apple/swift-http-types", "1.8.0", ["HTTPTypes"]),
  ("apple/swift-log", "1.16.0", ["Logging"]),
  ("apple/swift-nio", "2.101.0", ["NIOConcurrencyHelpers", "NIOCore", "NIOHTTP1", "NIOPosix", "NIOTLS"]),
  ("apple/swift-nio-extras", "1.35.0", ["NIOHTTPCompression"]),
  ("apple/swift-nio-ssl", "2.37.0", ["NIOSSL"]),
  ("hummingbird-project/hummingbird", "2.28.0", ["Hummingbird", "HummingbirdCore"]),
  ("swift-server/swift-service-lifecycle", "2.13.0", ["ServiceLifecycle", "UnixSignals"]),
  ("LebJe/TOMLKit", "0.6.0", ["TOMLKit"]),
  ("jpsim/Yams", "6.2.0", ["Yams"]),
]

/// Which build this is. deploy/dev/compile.sh chooses, and docs/contributing.md says what each is for.
enum Build: String {
  case plain, quick, checked, debug, fuzz

  static let current: Build = Context.environment["NOVATION_BUILD"].flatMap(Build.init) ?? .plain
  /// SwiftPM links all test targets into one program, so a tier names those that it needs.
  private static let tests: [Substring]? = Context.environment["NOVATION_TESTS"]?.split(separator: " ")

  static func wants(_ module: Module) -> Bool {
    if module.name == "Fuzz" { return current == .fuzz }
    // Planning the whole package takes longer than the incremental build of `make check`.
    guard case .tests = module.kind else { return current != .debug }
    return tests?.contains(module.name[...]) ?? (module.name != "MutantTests" || current == .checked)
  }
}

struct Module {
  enum Kind { case swift, embedding([String]), c, system(apt: String?), executable, tests }
  enum Code { case optimised, unoptimised, uncheckedExclusivity }

  let name: String
  let kind: Kind
  let uses: [String]
  let code: Code
  let path: String

  var swift: [SwiftSetting] {
    // The quick build passes -Onone to every module, and only an option for the frontend overrides that.
    let quick = isArithmetic ? ["-Xfrontend", "-O"] : []
    // The simulator assigns several parts of one stored property at once, which the check takes for a conflict.
    let exclusivity = code == .uncheckedExclusivity ? ["-enforce-exclusivity=unchecked"] : []
    // Tests import fixtures with `@testable`, which spares every member an access modifier.
    let testing = path.hasPrefix("Tests/Fixtures/") ? ["-enable-testing"] : []
    return ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"].map { .enableUpcomingFeature($0) }
      + [.treatAllWarnings(as: .error), .unsafeFlags(exclusivity + testing)]
      + [.unsafeFlags(Build.current == .quick ? quick : optimising, .when(configuration: .release))]
      + [.unsafeFlags(Build.current == .fuzz ? fuzzing : isArithmetic ? ["-O"] : [], .when(configuration: .debug))]
      + (Build.current == .checked ? [.define("MUTANTS")] : Build.current == .quick ? [.define("QUICK")] : [])
  }

  /// Arithmetic seldom changes, and is too slow to run without optimisation.
  private var isArithmetic: Bool {
    path.hasPrefix("Sources/Base") || ["Curve", "Pricing", "Reliability", "ZeroKnowledge"].contains(name)
  }

  /// No test of the checked tier uses these, so the checked build saves the time of optimising them.
  private var isAroundCores: Bool {
    path.contains(/^Sources.(SDK|Node|Tools)/) && name != "OptionChains"
      || ["Experiments", "HTTPServing", "Networking", "ServiceKit"].contains(name)
  }

  private var optimising: [String] {
    // The generic code of the cores, such as codecs and lists of tables, is specialised in the modules that use it.
    let specialising =
      path.contains(/^Sources.(Base|Crypto|Market|Ordering|Chain)/) ? ["-cross-module-optimization"] : []
    guard Build.current == .checked else {
      // Line tables are enough for backtraces and profiles, and quicker to compile and link than full debug information.
      return ["-Xfrontend", "-gline-tables-only"] + (code == .unoptimised ? ["-Onone"] : []) + specialising
    }
    // compile.sh passes -Onone to every module, so that the fetched packages compile quickly. Ours override that.
    guard code != .unoptimised, !isAroundCores else { return [] }
    return ["-Xfrontend", "-O"] + (specialising.isEmpty ? ["-Xfrontend", "-enable-default-cmo"] : specialising)
  }

  /// Instrumented code is slow to compile, so only the engine is optimised, and what merely makes seeds is left plain.
  private var fuzzing: [String] {
    if ["BlockSimulator", "ProofFixtures", "Reference", "Simulator"].contains(name) { return [] }
    // With threads the compiler writes an object for each file, as SwiftPM expects of a debug build.
    let optimised = ["-O", "-whole-module-optimization", "-disable-batch-mode", "-num-threads", "2"]
    return ["-sanitize=address", "-sanitize-coverage=edge,trace-cmp,inline-8bit-counters,pc-table"]
      + ["-Xfrontend", "-gline-tables-only"]
      + (path.contains(/^Sources.(Base|Crypto|Market)/) ? optimised : [])
  }

  @MainActor var target: Target {
    let uses: [Target.Dependency] = reach(of: name).sorted().map { name in
      guard let owner = fetched.first(where: { $0.products.contains(name) }) else { return .target(name: name) }
      return .product(name: name, package: String(owner.repository.split(separator: "/")[1]))
    }
    let sanitizers = Build.current == .fuzz ? ["-g1", "-fsanitize=address,fuzzer-no-link"] : []
    let c: [CSetting] = [.unsafeFlags(["-O2"] + sanitizers, .when(configuration: .debug))]
    // A static FoundationEssentials needs two more archives. Only the toolchain's own linker knows its sanitizers.
    let whole = ["-static-executable", "-l_FoundationCShims", "-l_FoundationCollections"]
    let linking = ["novation": whole, "novation-lab": whole, "Fuzz": ["-sanitize=fuzzer,address", "-use-ld=lld"]][name]
      .map { [LinkerSetting.unsafeFlags($0)] }
    return switch kind {
    case .system(let apt): .systemLibrary(name: name, path: path, providers: apt.map { [.apt([$0])] })
    case .c: .target(name: name, dependencies: uses, path: path, cSettings: c)
    case .swift: .target(name: name, dependencies: uses, path: path, swiftSettings: swift)
    case .embedding(let files):
      .target(
        name: name, dependencies: uses, path: path, resources: files.map { .embedInCode($0) }, swiftSettings: swift)
    case .tests: .testTarget(name: name, dependencies: uses, path: path, swiftSettings: swift)
    case .executable:
      .executableTarget(name: name, dependencies: uses, path: path, swiftSettings: swift, linkerSettings: linking)
    }
  }
}

@MainActor func area(_ name: String, _ declare: () -> Void) {
  folder = "Sources/\(name)"
  declare()
}
@MainActor func testFolder(_ name: String, _ declare: () -> Void) {
  folder = "Tests/\(name)"
  declare()
}
@MainActor func module(
  _ name: String, uses: [String] = [], _ code: Module.Code = .optimised, as kind: Module.Kind = .swift
) {
  modules.append(Module(name: name, kind: kind, uses: uses, code: code, path: "\(folder)/\(name)"))
}
/// `fixtures("Engine")` declares the module EngineFixtures.
@MainActor func fixtures(_ name: String, uses: [String], code: Module.Code = .unoptimised) {
  module("\(name)Fixtures", uses: uses + ["TestSupport"], code)
}
/// `tests("Wire")` declares the target WireTests. Those of an area are in `Tests/Unit/<area>`.
@MainActor func tests(_ names: String..., uses: [String] = [], code: Module.Code = .unoptimised) {
  let uses =
    uses + ["TestSupport"]
    + modules.filter { $0.path.hasPrefix("\(folder)/") && folder.hasPrefix("Sources") }.map(\.name)
  let home = folder.replacing("Sources", with: "Tests/Unit")
  modules += names.map { Module(name: "\($0)Tests", kind: .tests, uses: uses, code: code, path: "\(home)/\($0)Tests") }
}

/// Everything that a module can import. A target lists it all, so that SwiftPM rebuilds it when any of that changes.
@MainActor func reach(of name: String) -> Set<String> {
  var found: Set<String> = []
  var pending = [name]
  while let next = pending.popLast() {
    pending += (modules.first { $0.name == next }?.uses ?? []).filter { found.insert($0).inserted }
  }
  return found
}

let wanted = Set(modules.filter(Build.wants).flatMap { reach(of: $0.name).union([$0.name]) })
let package = Package(
  name: "novation",
  products: ["NovationClient", "NovationVerifier"].filter(wanted.contains).map { .library(name: $0, targets: [$0]) },
  dependencies: fetched.filter { !wanted.isDisjoint(with: $0.products) }.map {
    // Without its default traits Hummingbird needs no full Foundation.
    let traits: Set<Package.Dependency.Trait> = $0.products.contains("Hummingbird") ? [] : [.defaults]
    return .package(url: "https://github.com/\($0.repository)", from: $0.version, traits: traits)
  },
  targets: modules.filter { wanted.contains($0.name) }.map { $0.target }
)
