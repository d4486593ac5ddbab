// swift-tools-version: 6.2
import PackageDescription

// Each module names its nearest dependencies, and may import what those depend on. An area uses only itself and the
// areas above it; see docs/architecture.md.
let sources: [Module] = [
  area("Base") {
    system("CSodium", apt: "libsodium-dev")
    c("CBlake2")
    c("CEdwards", uses: ["CSodium"])
    module("Primitives")
    module("Wire", uses: ["Primitives"])
    module("Sodium", uses: ["CBlake2", "CEdwards", "Primitives"])
    module("Ledger", uses: ["Sodium", "Wire"])
  },
  area("Crypto") {
    module("Curve", uses: ["Sodium"])
    module("Channel", uses: ["Sodium", "Wire"])
    module("Threshold", uses: ["Curve", "Wire"])
    module("ZeroKnowledge", uses: ["Curve", "Wire"])
  },
  area("Market") {
    module("Pricing", uses: ["Primitives"])
    module("Governance", uses: ["Ledger"])
    module("Outage", uses: ["Ledger", "Pricing"])
    module("SealQueue", uses: ["Ledger"])
    module("ClearingModel", uses: ["Governance", "Pricing", "SealQueue"])
    module("Clearing", uses: ["ClearingModel", "Outage"])
    module("History", uses: ["ClearingModel"])
  },
  area("Ordering") {
    module("Consensus", uses: ["Sodium", "Wire"])
    module("CommitteeKey", uses: ["Consensus", "Ledger", "Threshold"])
    module("Gossip", uses: ["Sodium", "Wire"])
    module("Tuning", uses: ["Pricing"])
  },
  area("Chain") {
    module("ChainModel", uses: ["ClearingModel", "Consensus", "Gossip", "Threshold", "ZeroKnowledge"])
    module("Interchain", uses: ["ChainModel", "Clearing"])
    module("Shards", uses: ["Interchain"])
    module("Books", uses: ["Interchain"])
    module("Execution", uses: ["Books", "CommitteeKey", "Shards"])
    module("Segments", uses: ["Execution"])
    module("StateSync", uses: ["Execution"])
    module("Replica", uses: ["StateSync", "Tuning"])
  },
  area("Analytics") {
    module("Reliability", uses: ["Consensus", "Governance"])
    module("Survival", uses: ["Clearing"])
    module("SmileFit")
  },
  area("System") {
    system("CLinux")
    system("CLMDB", apt: "liblmdb-dev")
    system("CZlib", apt: "zlib1g-dev")
    module("Platform", uses: ["CLinux", "DequeModule", "Logging", "Sodium"])
    module("Storage", uses: ["CLMDB", "CZlib", "Ledger"])
    module("Networking", uses: ["NIOConcurrencyHelpers", "NIOCore", "NIOPosix", "Platform"])
    module("ServiceKit", uses: ["Platform", "TOMLKit"])
  },
  area("SDK") {
    module("APIModel", uses: ["ChainModel", "CommitteeKey", "Outage", "Platform"])
    module("Verifier", uses: ["APIModel"], .unoptimised)
    module("Client", uses: ["Networking", "NIOHTTP1", "NIOSSL", "NIOTLS", "Verifier"])
    module("BookWallet", uses: ["Client"], .unoptimised)
    module("NovationTypes", uses: ["Platform"])
    module("NovationVerifier", uses: ["NovationTypes", "Verifier"])
    module("NovationClient", uses: ["Client", "NovationTypes"])
  },
  area("Node") {
    module("Transport", uses: ["Channel", "Consensus", "Gossip", "Governance", "Networking"])
    module("Node", uses: ["APIModel", "Reliability", "Replica", "ServiceKit", "Storage", "Transport"])
    module("Server", uses: ["History", "Node", "NIOHTTP1", "ServiceLifecycle", "Survival"] + httpServer)
    module("Maintenance", uses: ["Client", "Node"], .unoptimised)
  },
  area("Services") {
    module("Feeder", uses: ["Clearing", "Client", "ServiceKit", "SmileFit"] + httpServer, .unoptimised)
    module("InterchainServices", uses: ["Client", "Segments"] + httpServer, .unoptimised)
  },
  area("Lab") {
    c("CPoll")
    module("Reference", uses: ["Clearing"])
    module("Simulator", uses: ["HeapModule", "Reference", "Replica", "Storage"], .uncheckedExclusivity)
    module("BlockSimulator", uses: ["Reference", "Segments"])
    module("Training", uses: ["Simulator"])
    module("OptionChains", uses: ["CZlib", "Platform", "Pricing"])
    module(
      "DevTools",
      uses: ["BlockSimulator", "BookWallet", "CPoll", "InterchainServices", "Node", "OptionChains", "SmileFit"]
        + ["Training", "UnixSignals"])
  },
  area("CLI") {
    executable("novation", uses: ["ArgumentParser", "DevTools", "Feeder", "Maintenance", "Server"], .unoptimised)
  },
].flatMap(\.self)

// `suite("Wire")` is the target WireTests. It uses the module of that name, if there is one, and TestSupport.
let tests: [Module] = [
  folder("Support") {
    module("TestSupport", .unoptimised)
    c("AllocationCounter")
    c("DiskRecorder")
    executable("CrashProbe", uses: ["DiskRecorder", "Storage"])
    module("RandomMarkets", uses: ["Reference"])
    module("Scenarios", uses: ["Simulator"], .unoptimised)
    module("ProofFixtures", uses: ["Replica", "Verifier"], .unoptimised)
  },
  folder("Fuzz") {
    module("FuzzTargets", uses: ["BlockSimulator", "Channel", "Reliability", "Replica", "Storage"], .unoptimised)
    module("TextFuzzTargets", uses: ["DevTools", "FuzzTargets", "Maintenance", "ProofFixtures", "Server"], .unoptimised)
    executable("Fuzz", uses: [Variant.fuzzesTexts ? "TextFuzzTargets" : "FuzzTargets"])
    suite("Fuzz", uses: ["TextFuzzTargets"])
  },
  folder("Unit/Base") { ["Primitives", "Wire", "Sodium", "Ledger"].map { suite($0) } },
  folder("Unit/Crypto") {
    ["Curve", "Channel", "Threshold"].map { suite($0) }
    suite("Sealing", uses: ["Threshold"])
    ["RangeProofs", "BookProofs"].map { suite($0, uses: ["ZeroKnowledge"]) }
  },
  folder("Unit/Market") {
    ["Pricing", "Outage"].map { suite($0) }
    suite("Clearing", uses: ["AllocationCounter"])
    suite("History", uses: ["Clearing"])
  },
  folder("Unit/Ordering") {
    ["Election", "Coin"].map { suite($0, uses: ["CommitteeKey"]) }
    ["Consensus", "Gossip"].map { suite($0, uses: ["CommitteeKey"], .optimised) }
    ["CommitteeKey", "Tuning"].map { suite($0) }
  },
  folder("Unit/Chain") {
    ["Swaps", "Links", "Shards"].map { suite($0, uses: ["BlockSimulator"]) }
    suite("Books", uses: ["BlockSimulator", "StateSync"])
    suite("Segments", uses: ["BlockSimulator", "Simulator"])
    suite("Replica", uses: ["Storage"])
  },
  folder("Unit/Analytics") {
    ["Reliability", "Survival"].map { suite($0) }
    suite("SmileFit", uses: ["Pricing"])
  },
  folder("Unit/System") {
    suite("Platform")
    suite("Storage", uses: ["CrashProbe"])
    suite("Throttle", uses: ["Networking"])
  },
  folder("Unit/SDK") {
    suite("BookWallet", uses: ["FuzzTargets"])
    suite("APIModel", uses: ["FuzzTargets", "Node", "RandomMarkets"])
    suite("Client", uses: ["BlockSimulator", "Node", "ProofFixtures"])
    suite("Library", uses: ["Execution", "NovationClient"])
  },
  folder("Unit/Node") { suite("Node", uses: ["Client", "Server"]) },
  folder("Unit/Services") {
    suite("Feeder", uses: ["Node"])
    suite("ShardServices", uses: ["BlockSimulator", "InterchainServices"])
  },
  folder("Unit/Lab") {
    ["Training", "OptionChains"].map { suite($0) }
    suite("Reference", uses: ["FuzzTargets", "History", "RandomMarkets"])
    suite("DevTools", uses: ["RandomMarkets"])
  },
  folder("Models") {
    suite("BarrierModel", uses: ["Threshold"], .optimised)
    suite("ElectionModel", uses: ["Consensus"], .optimised)
  },
  folder("Simulation") {
    suite("Simulator", uses: ["Reliability", "Scenarios"])
    ["InterchainSimulator", "BookSimulator"].map { suite($0, uses: ["BlockSimulator"]) }
  },
  folder("Mutants") { suite("Mutant", uses: ["BlockSimulator", "RandomMarkets", "Scenarios"]) },
  folder("EndToEnd") { suite("Network", uses: ["DevTools", "NovationClient", "NovationVerifier"]) },
  folder("Architecture") { suite("Architecture") },
].flatMap(\.self)

var httpServer: [String] { ["HTTPTypes", "Hummingbird", "HummingbirdCore"] }

/// The fetched packages, and the products that modules may name.
let fetched: [(repository: String, version: Version, products: [String])] = [
  ("apple/swift-argument-parser", "1.8.0", ["ArgumentParser"]),
  ("apple/swift-collections", "1.6.0", ["DequeModule", "HeapModule"]),
  ("apple/swift-http-types", "1.8.0", ["HTTPTypes"]),
  ("apple/swift-log", "1.16.0", ["Logging"]),
  ("apple/swift-nio", "2.101.0", ["NIOConcurrencyHelpers", "NIOCore", "NIOHTTP1", "NIOPosix", "NIOTLS"]),
  ("apple/swift-nio-ssl", "2.37.0", ["NIOSSL"]),
  ("hummingbird-project/hummingbird", "2.28.0", ["Hummingbird", "HummingbirdCore"]),
  ("swift-server/swift-service-lifecycle", "2.13.0", ["ServiceLifecycle", "UnixSignals"]),
  ("LebJe/TOMLKit", "0.6.0", ["TOMLKit"]),
]

/// Builds of a part of the package, which the scripts in deploy/dev select.
enum Variant {
  /// The bugs of `Mutant` are compiled in, for MutantTests alone, so that no executable can have them.
  static let hasMutants: Bool = Context.environment["NOVATION_MUTANTS"] != nil
  /// The fuzzer, with coverage and AddressSanitizer. The value `texts` adds the parsers of the server and the client.
  static let fuzzes: Bool = Context.environment["NOVATION_FUZZ"] != nil
  static let fuzzesTexts: Bool = Context.environment["NOVATION_FUZZ"] == "texts"
  /// Only the tests of this area, for `make check`.
  static let area: String? = Context.environment["NOVATION_AREA"]
  static let isWhole: Bool = !hasMutants && !fuzzes && area == nil

  static func wants(_ module: Module) -> Bool {
    if hasMutants { return module.name == "MutantTests" }
    if fuzzes { return module.name == "Fuzz" }
    if let area { return module.path.hasPrefix("Tests/Unit/\(area)/") }
    return !["MutantTests", "Fuzz"].contains(module.name)
  }
}

struct Module {
  enum Kind { case swift, c, system(apt: String?), executable, tests }
  enum Code { case optimised, unoptimised, uncheckedExclusivity }

  let name: String
  let kind: Kind
  var uses: [String] = []
  var code: Code = .optimised
  var path: String = ""

  var swiftSettings: [SwiftSetting] {
    // Line tables are enough for backtraces and profiles, and quicker to compile and link than full debug information.
    var release = ["-Xfrontend", "-gline-tables-only"]
    if code == .unoptimised, !Variant.fuzzes { release.append("-Onone") }
    // The generic code of the cores, such as codecs and lists of tables, is specialised in the modules that use it.
    if path.contains(/^Sources.(Base|Crypto|Market|Ordering|Chain)/) { release.append("-cross-module-optimization") }
    if code == .uncheckedExclusivity { release.append("-enforce-exclusivity=unchecked") }
    let sanitizers = ["-sanitize=address", "-sanitize-coverage=edge,trace-cmp,inline-8bit-counters,pc-table"]
    return ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"].map { .enableUpcomingFeature($0) }
      + [.treatAllWarnings(as: .error), .unsafeFlags(release, .when(configuration: .release))]
      + (Variant.fuzzes ? [.unsafeFlags(sanitizers)] : []) + (Variant.hasMutants ? [.define("MUTANTS")] : [])
      + (name == "Fuzz" && Variant.fuzzesTexts ? [.define("TEXTS")] : [])
  }

  var linkerSettings: [LinkerSetting] {
    switch name {
    // The two archives are what a static FoundationEssentials needs besides itself.
    case "novation": [.unsafeFlags(["-static-executable", "-l_FoundationCShims", "-l_FoundationCollections"])]
    // The toolchain's linker knows its own sanitizers; `main` is ours, so the archive gives the driver alone.
    case "Fuzz": [.unsafeFlags(["-sanitize=fuzzer,address", "-use-ld=lld"])]
    default: []
    }
  }

  func target(dependencies: [Target.Dependency]) -> Target {
    let cSettings: [CSetting] = Variant.fuzzes ? [.unsafeFlags(["-fsanitize=address"])] : []
    return switch kind {
    case .system(let apt): .systemLibrary(name: name, path: path, providers: apt.map { [.apt([$0])] })
    case .c: .target(name: name, dependencies: dependencies, path: path, cSettings: cSettings)
    case .swift: .target(name: name, dependencies: dependencies, path: path, swiftSettings: swiftSettings)
    case .tests: .testTarget(name: name, dependencies: dependencies, path: path, swiftSettings: swiftSettings)
    case .executable:
      .executableTarget(
        name: name, dependencies: dependencies, path: path, swiftSettings: swiftSettings, linkerSettings: linkerSettings)
    }
  }
}

@resultBuilder enum Modules {
  static func buildBlock(_ groups: [Module]...) -> [Module] { groups.flatMap(\.self) }
  static func buildExpression(_ module: Module) -> [Module] { [module] }
  static func buildExpression(_ modules: [Module]) -> [Module] { modules }
}

func area(_ name: String, @Modules _ modules: () -> [Module]) -> [Module] { place(modules(), in: "Sources/\(name)") }
func folder(_ name: String, @Modules _ modules: () -> [Module]) -> [Module] { place(modules(), in: "Tests/\(name)") }
func place(_ modules: [Module], in folder: String) -> [Module] {
  modules.map { Module(name: $0.name, kind: $0.kind, uses: $0.uses, code: $0.code, path: "\(folder)/\($0.name)") }
}
func system(_ name: String, apt: String? = nil) -> Module { Module(name: name, kind: .system(apt: apt)) }
func c(_ name: String, uses: [String] = []) -> Module { Module(name: name, kind: .c, uses: uses) }
func module(_ name: String, uses: [String] = [], _ code: Module.Code = .optimised) -> Module {
  Module(name: name, kind: .swift, uses: uses, code: code)
}
func executable(_ name: String, uses: [String], _ code: Module.Code = .optimised) -> Module {
  Module(name: name, kind: .executable, uses: uses, code: code)
}
@MainActor func suite(_ name: String, uses: [String] = [], _ code: Module.Code = .unoptimised) -> Module {
  let tested = sources.map(\.name).filter { $0 == name }
  return Module(name: "\(name)Tests", kind: .tests, uses: tested + uses + ["TestSupport"], code: code)
}

// A target lists everything that it can import, so that SwiftPM rebuilds it whenever one of those changes.
var reach: [String: Set<String>] = [:]
for module in sources + tests {
  reach[module.name] = module.uses.reduce(into: Set(module.uses)) { $0.formUnion(reach[$1] ?? []) }
}
let wanted = Set((sources + tests).filter(Variant.wants).flatMap { reach[$0.name, default: []].union([$0.name]) })

@MainActor func dependency(_ name: String) -> Target.Dependency {
  guard let owner = fetched.first(where: { $0.products.contains(name) }) else { return .target(name: name) }
  return .product(name: name, package: String(owner.repository.split(separator: "/")[1]))
}

let package = Package(
  name: "novation",
  products: Variant.isWhole ? ["NovationClient", "NovationVerifier"].map { .library(name: $0, targets: [$0]) } : [],
  dependencies: fetched.filter { !wanted.isDisjoint(with: $0.products) }.map {
    // Without its default traits Hummingbird needs no full Foundation.
    let traits: Set<Package.Dependency.Trait> = $0.products.contains("Hummingbird") ? [] : [.defaults]
    return .package(url: "https://github.com/\($0.repository)", from: $0.version, traits: traits)
  },
  targets: (sources + tests).filter { wanted.contains($0.name) }.map {
    $0.target(dependencies: reach[$0.name, default: []].sorted().map(dependency))
  }
)
