// swift-tools-version: 6.2
import PackageDescription

var modules: [Module] = []
var folder = ""
let httpServer = ["HTTPTypes", "Hummingbird", "HummingbirdCore"]

// Each module names its nearest dependencies, and may import what those depend on. An area uses only itself and the
// areas above it; see docs/architecture.md. Its tests may import the modules that it declares before them.
area("Base") {
  module("CSodium", as: .system(apt: "libsodium-dev"))
  module("CBlake2", as: .c)
  module("CEdwards", uses: ["CSodium"], as: .c)
  module("Primitives")
  module("Wire", uses: ["Primitives"])
  module("Sodium", uses: ["CBlake2", "CEdwards", "Primitives"])
  module("Ledger", uses: ["Sodium", "Wire"])
  tests("Primitives", "Wire", "Sodium", "Ledger")
}
area("Crypto") {
  module("Curve", uses: ["Sodium"])
  module("Channel", uses: ["Sodium", "Wire"])
  module("Threshold", uses: ["Curve", "Wire"])
  module("ZeroKnowledge", uses: ["Curve", "Wire"])
  tests("Curve", "Channel", "Threshold", "Sealing", "RangeProofs", "BookProofs")
}
area("Market") {
  module("CScenarios", as: .c)
  module("Pricing", uses: ["Primitives"])
  module("Governance", uses: ["Ledger"])
  module("Outage", uses: ["Ledger", "Pricing"])
  module("SealQueue", uses: ["Ledger"])
  module("ClearingModel", uses: ["Governance", "Pricing", "SealQueue"])
  module("Portfolios", uses: ["ClearingModel", "CScenarios"])
  module("Defaults", uses: ["Portfolios"])
  module("Clearing", uses: ["Defaults", "Outage"])
  module("History", uses: ["ClearingModel"])
  module("Statements", uses: ["Clearing"])
  tests("Pricing", "Outage", "History", uses: ["AllocationCounter"])
  tests("Clearing", uses: ["AllocationCounter", "LargeHouses"])
}
area("Ordering") {
  module("Consensus", uses: ["Sodium", "Wire"])
  module("CommitteeKey", uses: ["Consensus", "Ledger", "Threshold"])
  module("Gossip", uses: ["Sodium", "Wire"])
  module("Tuning", uses: ["Pricing"])
  tests("Election", "Coin", "CommitteeKey", "Tuning")
  tests("Consensus", "Gossip", code: .optimised)
}
area("Chain") {
  module("ChainModel", uses: ["ClearingModel", "Consensus", "Gossip", "Threshold", "ZeroKnowledge"])
  module("Interchain", uses: ["ChainModel", "Clearing"])
  module("Shards", uses: ["Interchain"])
  module("Books", uses: ["Interchain"])
  module("Execution", uses: ["Books", "CommitteeKey", "Shards"])
  module("Segments", uses: ["Execution"])
  module("StateSync", uses: ["Execution"])
  module("Replica", uses: ["StateSync", "Tuning"])
  tests("Swaps", "Links", "Shards", "Books", "Segments", uses: ["BlockSimulator", "Simulator"])
  tests("Replica", uses: ["Storage"], code: .optimised)
}
area("Analytics") {
  module("Reliability", uses: ["Consensus", "Governance"])
  module("Survival", uses: ["Clearing"])
  module("Stress", uses: ["Clearing"])
  module("SmileFit")
  tests("Reliability", "Survival", "SmileFit")
}
area("System") {
  module("CLinux", as: .system(apt: nil))
  module("CLMDB", as: .system(apt: "liblmdb-dev"))
  module("CZlib", as: .system(apt: "zlib1g-dev"))
  module("CZstd", as: .system(apt: "libzstd-dev"))
  module("Storage", uses: ["CLMDB", "CZlib", "CZstd", "Ledger"])
  tests("Storage")
  module("Platform", uses: ["CLinux", "DequeModule", "Logging", "Sodium"])
  module("Networking", uses: ["NIOConcurrencyHelpers", "NIOCore", "NIOPosix", "Platform"])
  module("HTTPServing", uses: ["Networking", "NIOHTTP1"] + httpServer)
  module("ServiceKit", uses: ["Platform", "TOMLKit"])
  tests("Platform", "Throttle")
}
area("SDK") {
  // The folder "Python" is no module: it holds the Python package.
  module("APIModel", uses: ["ChainModel", "CommitteeKey", "Outage", "Platform"])
  module("Verifier", uses: ["APIModel"], .unoptimised)
  module("Client", uses: ["Networking", "NIOHTTP1", "NIOHTTPCompression", "NIOSSL", "NIOTLS", "Verifier"])
  module("BookWallet", uses: ["Client"], .unoptimised)
  module("NovationTypes", uses: ["Platform"])
  module("NovationVerifier", uses: ["NovationTypes", "Verifier"])
  module("NovationClient", uses: ["Client", "NovationTypes"])
  tests("APIModel", "Client", "BookWallet", "Library", uses: ["FuzzTargets", "Node", "ProofFixtures", "RandomMarkets"])
}
area("Node") {
  module("Transport", uses: ["Channel", "Consensus", "Gossip", "Governance", "Networking"])
  module(
    "Node", uses: ["APIModel", "History", "Reliability", "Replica", "ServiceKit", "Statements", "Storage", "Transport"])
  module("Server", uses: ["HTTPServing", "Node", "ServiceLifecycle", "Stress", "Survival"])
  module("Reports", uses: ["Node"])
  module("Maintenance", uses: ["Client", "Node"], .unoptimised)
  tests("Node")
}
area("Services") {
  module("ServiceRuntime", uses: ["Client", "HTTPServing", "ServiceKit"], .unoptimised)
  module("Feeder", uses: ["Clearing", "ServiceRuntime", "SmileFit"], .unoptimised)
  module("InterchainServices", uses: ["Segments", "ServiceRuntime"], .unoptimised)
  tests("Runtime", "Feeder", "ShardServices", uses: ["BlockSimulator", "Node"])
}
area("Lab") {
  module("CPoll", as: .c)
  module("Reference", uses: ["Clearing"])
  module("Simulator", uses: ["HeapModule", "Reference", "Replica", "Storage"], .uncheckedExclusivity)
  module("BlockSimulator", uses: ["Reference", "Segments"])
  module("Training", uses: ["Simulator"])
  tests("Reference", "Training", uses: ["FuzzTargets", "History", "LargeHouses", "RandomMarkets"])
  module("OptionChains", uses: ["CZlib", "Platform", "Pricing"])
  let devnet = ["BookWallet", "InterchainServices", "Node", "Simulator", "UnixSignals"]
  module("DevTools", uses: devnet + ["OptionChains", "SmileFit", "Stress"], .unoptimised)
  module("Benchmarks", uses: ["BlockSimulator", "CPoll", "DevTools", "Training"])
  tests("OptionChains", "DevTools", uses: ["FuzzTargets", "History", "RandomMarkets"])
}
area("CLI") {
  module(
    "novation", uses: ["ArgumentParser", "Benchmarks", "Feeder", "Maintenance", "Reports", "Server"], .unoptimised,
    as: .executable
  )
}

testFolder("Support") {
  module("TestSupport", .unoptimised)
  module("AllocationCounter", as: .c)
  module("DiskRecorder", as: .c)
  module("CrashProbe", uses: ["DiskRecorder", "Storage"], as: .executable)
  module("RandomMarkets", uses: ["Reference"])
  module("LargeHouses", uses: ["Clearing"], .unoptimised)
  module("ProfitSearch", uses: ["Clearing"])
  module("FindProfit", uses: ["ProfitSearch"], .unoptimised, as: .executable)
  module("Scenarios", uses: ["Simulator"], .unoptimised)
  module("ProofFixtures", uses: ["Replica", "Verifier"], .unoptimised)
}
testFolder("Fuzz") {
  let decoders = ["Channel", "History", "Reliability", "Replica", "Statements", "Storage"]
  module("FuzzTargets", uses: decoders + ["BlockSimulator"], .unoptimised)
  let readers = ["DevTools", "Feeder", "Maintenance", "NovationClient", "NovationVerifier", "Server"]
  module("TextFuzzTargets", uses: readers + ["FuzzTargets", "ProofFixtures"], .unoptimised)
  module("Fuzz", uses: ["TextFuzzTargets"], as: .executable)
  tests("Fuzz", uses: ["FuzzTargets"])
  tests("TextFuzz", uses: ["TextFuzzTargets"])
}
testFolder("Models") { tests("BarrierModel", "ElectionModel", uses: ["Consensus", "Threshold"], code: .optimised) }
testFolder("Simulation") {
  tests("Simulator", uses: ["Reliability", "Scenarios"])
  tests("QuickSimulator", uses: ["BlockSimulator", "ProfitSearch", "Simulator"])
  tests("InterchainSimulator", "BookSimulator", uses: ["BlockSimulator"])
}
testFolder("Mutants") {
  tests("Mutant", uses: ["BlockSimulator", "LargeHouses", "ProfitSearch", "RandomMarkets", "Scenarios"])
}
testFolder("EndToEnd") { tests("Network", uses: ["Benchmarks", "NovationClient", "NovationVerifier"]) }
testFolder("Architecture") { tests("Architecture") }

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
]

/// Which build this is. deploy/dev/compile.sh chooses, and docs/architecture.md says what each is for.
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
  enum Kind { case swift, c, system(apt: String?), executable, tests }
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
    return ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"].map { .enableUpcomingFeature($0) }
      + [.treatAllWarnings(as: .error), .unsafeFlags(exclusivity)]
      + [.unsafeFlags(Build.current == .quick ? quick : optimising, .when(configuration: .release))]
      + [.unsafeFlags(Build.current == .fuzz ? fuzzing : isArithmetic ? ["-O"] : [], .when(configuration: .debug))]
      + (Build.current == .checked ? [.define("MUTANTS")] : Build.current == .quick ? [.define("QUICK")] : [])
  }

  /// Arithmetic seldom changes, and is too slow to run without optimisation.
  private var isArithmetic: Bool { path.contains(/^Sources.(Base|Crypto|Market.Pricing|Analytics.Reliability)/) }

  private var optimising: [String] {
    // Line tables are enough for backtraces and profiles, and quicker to compile and link than full debug information.
    var flags = Build.current == .checked ? [] : ["-Xfrontend", "-gline-tables-only"]
    if code == .unoptimised { flags.append("-Onone") }
    // The generic code of the cores, such as codecs and lists of tables, is specialised in the modules that use it.
    if path.contains(/^Sources.(Base|Crypto|Market|Ordering|Chain)/) { flags.append("-cross-module-optimization") }
    return flags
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
    let linking = [
      "novation": ["-static-executable", "-l_FoundationCShims", "-l_FoundationCollections"],
      "Fuzz": ["-sanitize=fuzzer,address", "-use-ld=lld"],
    ][name].map { [LinkerSetting.unsafeFlags($0)] }
    return switch kind {
    case .system(let apt): .systemLibrary(name: name, path: path, providers: apt.map { [.apt([$0])] })
    case .c: .target(name: name, dependencies: uses, path: path, cSettings: c)
    case .swift: .target(name: name, dependencies: uses, path: path, swiftSettings: swift)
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
