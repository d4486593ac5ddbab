// swift-tools-version: 6.2
import PackageDescription

/// `NOVATION_MUTANTS=1` compiles in the bugs of `Mutant` for `Tests/MutantTests`: the cores and these tests, and nothing
/// else, so that no executable can have them.
let mutated = Context.environment["NOVATION_MUTANTS"] != nil

/// `NOVATION_FUZZ=1` builds the cores with libFuzzer's coverage and AddressSanitizer, for `Tests/Fuzz`;
/// `NOVATION_FUZZ=texts` also builds the server and client modules that way, to fuzz their text parsers.
let fuzzing = Context.environment["NOVATION_FUZZ"] != nil
let fuzzingTexts = Context.environment["NOVATION_FUZZ"] == "texts"
let sanitized = ["-sanitize=address", "-sanitize-coverage=edge,trace-cmp,inline-8bit-counters,pc-table"]

/// `NOVATION_CORES=1` leaves out what does input and output, and with it the server packages: sanitizers
/// and most fuzzing need only the cores.
let coresOnly = (fuzzing && !fuzzingTexts) || Context.environment["NOVATION_CORES"] != nil || mutated

let strict: [SwiftSetting] =
  [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .treatAllWarnings(as: .error),
    .unsafeFlags(["-cross-module-optimization"], .when(configuration: .release)),
    // Enough for backtraces and profiles, and quicker to compile and link than full debug information.
    .unsafeFlags(["-Xfrontend", "-gline-tables-only"], .when(configuration: .release)),
  ] + (fuzzing ? [.unsafeFlags(sanitized)] : []) + (mutated ? [.define("MUTANTS")] : [])

/// A fuzzing build checks the memory accesses of the project's C too.
let ownC: [CSetting] = fuzzing ? [.unsafeFlags(["-fsanitize=address"])] : []

/// One of our modules with the modules of lower layers that it imports; `Tests/ArchitectureTests` holds them against the
/// table of `docs/architecture.md`.
func module(
  _ name: String, _ modules: [Target.Dependency], _ products: [Target.Dependency] = [],
  settings: [SwiftSetting] = strict
) -> Target {
  .target(name: name, dependencies: modules + products, swiftSettings: settings)
}

/// For the simulator, whose world is one object that every line reads or changes: what the compiler cannot prove about
/// exclusive access is looked at in debug builds alone.
let oneWorld = strict + [.unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release))]

func tests(
  of name: String, _ modules: [Target.Dependency] = [], settings: [SwiftSetting] = strict
) -> Target {
  .testTarget(name: "\(name)Tests", dependencies: [.init(stringLiteral: name)] + modules, swiftSettings: settings)
}

/// For tests that wait for the program rather than compute: they compile in a fraction of the time, and what they test is
/// optimised all the same.
let unoptimised = strict + [.unsafeFlags(["-Onone"], .when(configuration: .release))]

let nio = "swift-nio"
let cores: [Target] = [
  .systemLibrary(name: "CSodium", providers: [.apt(["libsodium-dev"])]),
  .systemLibrary(name: "CLMDB", providers: [.apt(["liblmdb-dev"])]),
  .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
  .systemLibrary(name: "CLinux"),
  .target(name: "CBlake2", cSettings: ownC),
  .target(name: "CEdwards", dependencies: ["CSodium"], cSettings: ownC),
  .target(name: "CPoll", cSettings: ownC),

  module("Primitives", []),
  module("Wire", ["Primitives"]),
  module("Sodium", ["CBlake2", "CEdwards", "CSodium", "Primitives"]),
  module("Pricing", ["Primitives"]),
  module("Tuning", ["Pricing", "Primitives"]),
  module("Curve", ["CEdwards", "Sodium", "Primitives"]),
  module("Threshold", ["Curve", "Wire", "Sodium", "Primitives"]),
  module("Sealing", ["Curve", "Threshold", "Wire", "Sodium", "Primitives"]),
  module("RangeProofs", ["Curve", "Sodium", "Primitives"]),
  module("Channel", ["Wire", "Sodium", "Primitives"]),
  module("Ledger", ["CBlake2", "Wire", "Sodium", "Primitives"]),
  module("Governance", ["Wire", "Ledger", "Primitives"]),
  module("CommitteeKey", ["Ledger", "Threshold", "Wire", "Sodium", "Primitives"]),
  module("Outage", ["Pricing", "Wire", "Ledger", "Primitives"]),
  module("SealQueue", ["Wire", "Ledger", "Primitives"]),
  module("Clearing", ["Governance", "Outage", "Pricing", "SealQueue", "Wire", "Ledger", "Primitives"]),
  module("Reference", ["Clearing", "Governance", "Ledger", "Outage", "Primitives", "SealQueue", "Wire"]),
  module("History", ["Clearing", "Governance", "Ledger", "Primitives", "SealQueue", "Wire"]),
  module("BookProofs", ["Curve", "Primitives", "RangeProofs", "Sodium", "Wire"]),
  module("Election", ["Wire", "Sodium", "Primitives"]),
  module("Coin", ["Curve", "Election", "Threshold", "Wire", "Sodium", "Primitives"]),
  module("Consensus", ["Election", "Wire", "Sodium", "Primitives"]),
  module("Gossip", ["Wire", "Sodium", "Primitives"]),
  module("Interchain", ["Clearing", "Consensus", "Governance", "Ledger", "Primitives", "Sodium", "Threshold", "Wire"]),
  module("Swaps", ["Clearing", "Interchain", "Ledger", "Primitives", "Sodium", "Wire"]),
  module("Links", ["Clearing", "Governance", "Interchain", "Ledger", "Primitives", "Sodium", "Threshold", "Wire"]),
  module("Shards", ["Clearing", "Governance", "Interchain", "Ledger", "Primitives", "Sodium", "Threshold", "Wire"]),
  module("Books", ["BookProofs", "Clearing", "Interchain", "Ledger", "Primitives", "Sodium", "Wire"]),
  module(
    "Execution",
    [
      "Books", "Clearing", "CommitteeKey", "Consensus", "Gossip", "Governance", "Interchain", "Ledger", "Links",
      "Primitives",
      "SealQueue", "Sealing", "Shards", "Sodium", "Swaps", "Threshold", "Wire",
    ]),
  module(
    "Segments",
    [
      "Clearing", "Consensus", "Execution", "Gossip", "Governance", "Ledger", "Primitives", "SealQueue", "Shards",
      "Sodium", "Wire",
    ]),
  module(
    "StateSync",
    ["Clearing", "Consensus", "Execution", "Governance", "Ledger", "Primitives", "Sodium", "Threshold", "Wire"]),
  module(
    "Replica",
    [
      "Books", "Clearing", "Coin", "CommitteeKey", "Consensus", "Election", "Execution", "Gossip", "Governance",
      "Ledger",
      "Primitives", "SealQueue", "Sealing", "Sodium", "StateSync", "Threshold", "Tuning", "Wire",
    ]),
  module("Reliability", ["Consensus", "Governance", "Primitives", "Sodium", "Wire"]),
  module("SmileFit", []),
  module("Survival", ["Clearing", "Primitives"]),
  module("Throttle", ["Primitives"]),
  module("Storage", ["CLMDB", "CZlib", "Ledger", "Primitives", "Sodium", "Wire"]),
  module(
    "Simulator",
    [
      "Clearing", "CommitteeKey", "Consensus", "Curve", "Election", "Execution", "Gossip", "Governance", "Ledger",
      "Outage",
      "Pricing", "Primitives", "Reference", "Replica", "SealQueue", "Sealing", "Sodium", "StateSync", "Storage",
      "Threshold", "Tuning", "Wire",
    ], [.product(name: "HeapModule", package: "swift-collections")], settings: oneWorld),
  module(
    "InterchainSimulator",
    [
      "Books", "Clearing", "Consensus", "Execution", "Gossip", "Governance", "Interchain", "Ledger", "Links",
      "Primitives",
      "Segments", "Shards", "Sodium", "Swaps", "Threshold", "Wire",
    ]),
  module(
    "BookSimulator",
    [
      "BookProofs", "Books", "Clearing", "Consensus", "Execution", "Gossip", "InterchainSimulator", "Ledger",
      "Primitives", "Reference", "Sodium", "Wire",
    ]),
  module("Training", ["Primitives", "Simulator", "Sodium", "Tuning"]),
]

let tested: [Target] = [
  .target(name: "TestSupport", path: "Tests/TestSupport", swiftSettings: strict),

  // Opens what crashes leave of ledgers and journals; `StorageTests` starts it.
  .target(name: "DiskRecorder", path: "Tests/DiskRecorder"),
  .executableTarget(
    name: "CrashProbe", dependencies: ["DiskRecorder", "Ledger", "Primitives", "Sodium", "Storage", "Wire"],
    path: "Tests/CrashProbe", swiftSettings: strict),

  // What can be fed with any bytes: `FuzzTests` replays it, `Fuzz` runs it under libFuzzer.
  .target(
    name: "FuzzTargets",
    dependencies: [
      "BookProofs", "Books", "Channel", "Clearing", "Coin", "CommitteeKey", "Consensus", "Election", "Execution",
      "Gossip", "Governance", "Interchain", "InterchainSimulator", "Ledger", "Links", "Primitives", "RangeProofs",
      "Reliability", "Replica", "SealQueue", "Sealing", "Segments", "Shards", "Sodium", "StateSync", "Storage", "Swaps",
      "Threshold", "Tuning", "Wire",
    ],
    path: "Tests/FuzzTargets", swiftSettings: strict),
  .testTarget(name: "FuzzTests", dependencies: ["FuzzTargets"], swiftSettings: strict),

  tests(of: "Primitives"),
  tests(of: "Wire", ["Primitives"]),
  tests(of: "Sodium", ["Primitives"]),
  tests(of: "Pricing", ["Primitives"]),
  tests(of: "Tuning", ["Primitives"]),
  tests(of: "Curve", ["CSodium", "Sodium", "Primitives"], settings: unoptimised),
  tests(of: "Threshold", ["Curve", "Sodium", "Wire", "Primitives"]),
  tests(of: "Sealing", ["Curve", "Sodium", "Threshold", "Wire", "Primitives"], settings: unoptimised),
  tests(of: "Coin", ["Curve", "Election", "Sodium", "Threshold", "Wire", "Primitives"], settings: unoptimised),
  tests(of: "RangeProofs", ["Curve", "Sodium", "Primitives"], settings: unoptimised),
  tests(of: "BookProofs", ["Primitives", "Sodium", "TestSupport", "Wire"], settings: unoptimised),
  tests(of: "Channel", ["Sodium", "Primitives"]),
  tests(of: "Ledger", ["Sodium", "Wire", "Primitives"]),
  tests(of: "Reliability", ["Governance", "Primitives"]),
  tests(of: "SmileFit", ["Pricing", "Primitives"], settings: unoptimised),
  tests(of: "Survival", ["Clearing", "Ledger", "Primitives"]),
  tests(of: "Throttle", ["Primitives"], settings: unoptimised),
  tests(of: "Storage", ["Ledger", "Sodium", "Wire", "Primitives"]),
  .target(name: "AllocationCounter", path: "Tests/AllocationCounter"),
  tests(
    of: "Clearing",
    ["AllocationCounter", "Governance", "Ledger", "Outage", "Pricing", "SealQueue", "Sodium", "Wire", "Primitives"],
    settings: unoptimised),
  tests(of: "CommitteeKey", ["Ledger", "Sodium", "Threshold", "Wire", "Primitives"], settings: unoptimised),
  tests(
    of: "Swaps", ["Clearing", "Execution", "InterchainSimulator", "Primitives", "Sodium", "Wire"], settings: unoptimised
  ),
  tests(
    of: "Books",
    [
      "BookProofs", "Clearing", "Execution", "Interchain", "InterchainSimulator", "Ledger", "Primitives", "Sodium",
      "StateSync", "TestSupport", "Wire",
    ], settings: unoptimised),
  tests(of: "Outage", ["Ledger", "Wire", "Primitives"]),
  tests(
    of: "History",
    [
      "BookProofs", "Books", "Clearing", "Consensus", "Execution", "FuzzTargets", "Gossip", "Governance",
      "InterchainSimulator", "Ledger",
      "Primitives", "Reference", "Sodium", "Wire",
    ], settings: unoptimised),
  tests(of: "Reference", ["Clearing", "Ledger", "Primitives", "SealQueue", "TestSupport"]),
  .testTarget(name: "BarrierModelTests", dependencies: ["Sealing", "TestSupport"], swiftSettings: strict),
  .testTarget(
    name: "ElectionModelTests", dependencies: ["Consensus", "Election", "Primitives", "Sodium", "TestSupport"],
    swiftSettings: strict),
  tests(of: "Election", ["Coin", "Sodium", "Wire", "Primitives"], settings: unoptimised),
  tests(of: "Consensus", ["Coin", "Election", "Sodium", "Wire", "Primitives"]),
  tests(of: "Gossip", ["Sodium", "Wire", "Primitives"]),
  tests(
    of: "Replica",
    [
      "BookProofs", "Books", "Clearing", "CommitteeKey", "Consensus", "Curve", "Election", "Execution", "Gossip",
      "Governance", "Ledger", "Primitives", "SealQueue", "Sealing", "Sodium", "StateSync", "Storage", "TestSupport",
      "Threshold", "Tuning", "Wire",
    ]),
  tests(
    of: "Shards",
    [
      "Clearing", "Consensus", "Execution", "Interchain", "InterchainSimulator", "Ledger", "Primitives", "Sodium",
      "Threshold", "Wire",
    ], settings: unoptimised),
  tests(
    of: "Links",
    [
      "Clearing", "Consensus", "Execution", "Interchain", "InterchainSimulator", "Ledger", "Primitives", "Sodium",
      "Threshold", "Wire",
    ],
    settings: unoptimised),
  tests(
    of: "InterchainSimulator",
    [
      "Clearing", "Consensus", "Execution", "Interchain", "Ledger", "Primitives", "Sodium", "TestSupport", "Threshold",
      "Wire",
    ],
    settings: unoptimised),
  tests(
    of: "Segments",
    [
      "Clearing", "Consensus", "Execution", "Gossip", "Governance", "Interchain", "InterchainSimulator", "Ledger",
      "Primitives", "SealQueue", "Shards", "Simulator", "Sodium", "TestSupport", "Wire",
    ], settings: unoptimised),
  tests(of: "BookSimulator", ["TestSupport"], settings: unoptimised),
  tests(of: "Training", ["Primitives", "Simulator", "Tuning"], settings: unoptimised),
  tests(
    of: "Simulator",
    [
      "Clearing", "Consensus", "Gossip", "Ledger", "Reliability", "Sodium", "Storage", "TestSupport", "Tuning", "Wire",
      "Primitives",
    ]),
]

let mutants: Target = .testTarget(
  name: "MutantTests",
  dependencies: [
    "BookProofs", "BookSimulator", "Clearing", "Curve", "Governance", "InterchainSimulator", "Ledger", "Outage",
    "Primitives", "RangeProofs", "Reference", "Simulator", "Sodium", "Tuning", "Wire",
  ],
  swiftSettings: strict)

let fuzzer: Target = .executableTarget(
  name: "Fuzz", dependencies: fuzzingTexts ? ["FuzzTargets", "TextFuzzTargets"] : ["FuzzTargets"], path: "Tests/Fuzz",
  swiftSettings: strict + (fuzzingTexts ? [.define("TEXTS")] : []),
  // The toolchain's linker knows its own sanitizers; `main` is ours, so the archive gives the driver alone.
  linkerSettings: [.unsafeFlags(["-sanitize=fuzzer,address", "-use-ld=lld"])])

let shell: [Target] = [
  module("LinkProxy", ["CPoll", "Primitives"]),
  module(
    "Platform", ["CLinux", "Primitives", "Sodium"],
    [
      .product(name: "Logging", package: "swift-log"), .product(name: "DequeModule", package: "swift-collections"),
    ]),
  module(
    "HostNames", ["Platform", "Primitives"],
    [
      .product(name: "Logging", package: "swift-log"), .product(name: "NIOConcurrencyHelpers", package: nio),
      .product(name: "NIOCore", package: nio), .product(name: "NIOPosix", package: nio),
    ]),
  module("CSV", ["CZlib", "Platform", "Primitives"]),
  module("OptionChains", ["CSV", "Platform", "Pricing", "Primitives"]),
  tests(of: "OptionChains", ["CSV", "CZlib", "Platform", "Pricing", "Primitives"], settings: unoptimised),
  module(
    "APIModel",
    [
      "BookProofs", "Books", "Clearing", "CommitteeKey", "Consensus", "Execution", "Gossip", "Governance", "Interchain",
      "Ledger", "Links",
      "Outage", "Platform", "Pricing", "Primitives", "SealQueue", "Shards", "Sodium", "Threshold", "Wire",
    ]),
  module(
    "Verifier",
    [
      "APIModel", "BookProofs", "Books", "Clearing", "CommitteeKey", "Consensus", "Execution", "Governance", "Ledger",
      "Outage", "Platform",
      "Primitives", "SealQueue", "Sodium", "Threshold", "Wire",
    ]),
  module(
    "Client",
    [
      "APIModel", "BookProofs", "Books", "Clearing", "Consensus", "Execution", "HostNames", "Interchain", "Ledger",
      "Platform", "Primitives", "Sealing",
      "Sodium", "Threshold", "Verifier", "Wire",
    ],
    [
      .product(name: "NIOCore", package: nio), .product(name: "NIOHTTP1", package: nio),
      .product(name: "NIOPosix", package: nio), .product(name: "NIOSSL", package: "swift-nio-ssl"),
      .product(name: "NIOTLS", package: nio), .product(name: "NIOConcurrencyHelpers", package: nio),
      .product(name: "Logging", package: "swift-log"),
    ]),

  // The library products: see docs/client-libraries.md.
  module("NovationTypes", ["Platform", "Primitives"]),
  module("NovationVerifier", ["NovationTypes", "Platform", "Primitives", "Verifier"]),
  module(
    "NovationClient", ["Clearing", "Client", "Execution", "NovationTypes", "Platform", "Primitives", "Sodium", "Wire"]),

  module(
    "Transport",
    [
      "Channel", "Clearing", "Execution", "Gossip", "Governance", "HostNames", "Platform", "Primitives", "Replica",
      "Sodium", "Wire",
    ],
    [
      .product(name: "Logging", package: "swift-log"), .product(name: "NIOConcurrencyHelpers", package: nio),
      .product(name: "NIOCore", package: nio), .product(name: "NIOPosix", package: nio),
    ]),
  module(
    "Node",
    [
      "APIModel", "Clearing", "CommitteeKey", "Consensus", "Execution", "Gossip", "Governance", "Ledger", "Platform",
      "Primitives", "Reliability", "Replica", "SealQueue", "Sodium", "StateSync", "Storage", "Threshold", "Throttle",
      "Transport", "Tuning", "Wire", "Books",
    ],
    [
      .product(name: "CoreMetrics", package: "swift-metrics"), .product(name: "Logging", package: "swift-log"),
      .product(name: "NIOConcurrencyHelpers", package: nio), .product(name: "NIOCore", package: nio),
      .product(name: "NIOPosix", package: nio), .product(name: "TOMLKit", package: "TOMLKit"),
    ]),
  module(
    "Server",
    [
      "APIModel", "BookProofs", "Books", "CLinux", "Clearing", "CommitteeKey", "Consensus", "Execution", "Gossip",
      "Governance", "History",
      "HostNames", "Interchain", "Ledger", "Links", "Node", "Outage", "Platform", "Primitives", "Reliability",
      "Replica", "SealQueue", "Shards", "Sodium", "StateSync", "Storage", "Survival", "Threshold", "Throttle",
      "Transport", "Tuning", "Wire",
    ],
    [
      .product(name: "HTTPTypes", package: "swift-http-types"), .product(name: "Hummingbird", package: "hummingbird"),
      .product(name: "HummingbirdCore", package: "hummingbird"), .product(name: "Logging", package: "swift-log"),
      .product(name: "NIOConcurrencyHelpers", package: nio), .product(name: "NIOCore", package: nio),
      .product(name: "NIOHTTP1", package: nio), .product(name: "NIOPosix", package: nio),
      .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
    ]),
  module(
    "Feeder", ["APIModel", "Clearing", "Client", "Node", "Platform", "Primitives", "SmileFit"],
    [
      .product(name: "HTTPTypes", package: "swift-http-types"), .product(name: "Hummingbird", package: "hummingbird"),
      .product(name: "HummingbirdCore", package: "hummingbird"), .product(name: "Logging", package: "swift-log"),
      .product(name: "NIOConcurrencyHelpers", package: nio), .product(name: "NIOCore", package: nio),
    ]),
  tests(of: "Feeder", ["Clearing", "Client", "Node", "Platform", "Primitives", "SmileFit"], settings: unoptimised),
  module(
    "ShardServices",
    [
      "APIModel", "CLinux", "Clearing", "Client", "Consensus", "Execution", "Interchain", "Ledger", "Platform",
      "Primitives", "Segments", "Shards", "Sodium", "Throttle", "Wire",
    ],
    [
      .product(name: "HTTPTypes", package: "swift-http-types"), .product(name: "Hummingbird", package: "hummingbird"),
      .product(name: "HummingbirdCore", package: "hummingbird"), .product(name: "Logging", package: "swift-log"),
      .product(name: "NIOCore", package: nio),
    ]),
  tests(
    of: "ShardServices",
    [
      "Client", "Execution", "InterchainSimulator", "Ledger", "Platform", "Primitives", "Segments", "Shards", "Sodium",
      "Wire", .product(name: "Logging", package: "swift-log"),
    ], settings: unoptimised),
  module(
    "Relay",
    [
      "APIModel", "Clearing", "Client", "Interchain", "Ledger", "Links", "Platform", "Primitives", "Shards", "Sodium",
      "Wire",
    ], [.product(name: "Logging", package: "swift-log")]),
  module(
    "BookWallet",
    [
      "APIModel", "BookProofs", "Books", "Clearing", "Client", "Interchain", "Ledger", "Platform", "Primitives",
      "Sodium", "Wire",
    ]),
  tests(
    of: "BookWallet",
    [
      "BookProofs", "Books", "Clearing", "Client", "Execution", "FuzzTargets", "Interchain", "InterchainSimulator",
      "Ledger", "Platform", "Primitives", "Sodium", "TestSupport", "Wire",
    ], settings: unoptimised),
  module(
    "Maintenance",
    [
      "APIModel", "Clearing", "Client", "CommitteeKey", "Consensus", "Execution", "Ledger", "Node", "Platform",
      "Primitives", "Replica", "Sodium", "Storage", "Threshold", "Tuning", "Wire",
    ]),
  module(
    "DevTools",
    [
      "APIModel", "BookProofs", "BookWallet", "Books", "CLinux", "CPoll", "CSV", "Clearing", "Client", "Coin",
      "Consensus", "Execution", "Gossip", "RangeProofs",
      "Governance", "Ledger", "LinkProxy", "Node", "OptionChains", "Platform", "Pricing", "Primitives", "Replica",
      "Simulator", "SmileFit", "Sodium", "StateSync", "Storage", "Threshold", "Training", "Transport", "Tuning", "Wire",
      "Interchain", "InterchainSimulator", "Links", "Relay", "Segments", "ShardServices", "Shards",
    ],
    [
      .product(name: "Logging", package: "swift-log"), .product(name: "NIOCore", package: nio),
      .product(name: "NIOPosix", package: nio), .product(name: "TOMLKit", package: "TOMLKit"),
      .product(name: "UnixSignals", package: "swift-service-lifecycle"),
    ]),
  .executableTarget(
    name: "novation",
    dependencies: [
      "APIModel", "Clearing", "Client", "Consensus", "DevTools", "Execution", "Feeder", "Governance", "Maintenance",
      "Node", "OptionChains", "Platform", "Pricing", "Primitives", "Server", "Simulator", "Sodium", "Survival",
      "Verifier", "Training", "Tuning", "Wire",
      "BookSimulator", "Interchain", "InterchainSimulator", "Ledger", "Swaps",
      "Segments", "Shards", "ShardServices",
      "Links", "Relay", "Threshold",
      "BookProofs", "BookWallet", "Books",
      .product(name: "ArgumentParser", package: "swift-argument-parser"),
    ],
    swiftSettings: strict,
    // The two archives are what a static FoundationEssentials needs besides itself.
    linkerSettings: [
      .unsafeFlags(["-static-executable"]), .linkedLibrary("_FoundationCShims"),
      .linkedLibrary("_FoundationCollections"),
    ]
  ),

  // The fuzz targets that need the server and client modules; `NodeTests` replays them.
  .target(
    name: "TextFuzzTargets",
    dependencies: [
      "APIModel", "CSV", "Clearing", "Client", "CommitteeKey", "Consensus", "DevTools", "Execution", "FuzzTargets",
      "Governance", "Interchain", "InterchainSimulator", "Ledger", "Maintenance", "Node", "OptionChains", "Outage",
      "Platform", "Primitives", "Replica", "SealQueue", "Server", "Simulator", "Sodium", "Threshold", "Verifier",
      "Wire",
    ],
    path: "Tests/TextFuzzTargets", swiftSettings: unoptimised),
  tests(
    of: "Node",
    [
      "APIModel", "BookProofs", "Books", "Clearing", "Client", "CommitteeKey", "Consensus", "DevTools", "Execution",
      "FuzzTargets", "Gossip", "Governance", "Interchain", "InterchainSimulator", "Ledger", "LinkProxy", "Links",
      "Shards", "OptionChains", "Platform", "Pricing", "Primitives", "Reference", "Reliability",
      "Replica", "SealQueue", "Server", "Simulator", "Sodium", "StateSync", "Storage", "TestSupport", "TextFuzzTargets",
      "Training", "Transport", "Tuning", "Verifier", "Wire",
      .product(name: "Logging", package: "swift-log"), .product(name: "NIOCore", package: nio),
      .product(name: "NIOHTTP1", package: nio), .product(name: "NIOPosix", package: nio),
    ], settings: unoptimised),
  .testTarget(
    name: "LibraryTests",
    dependencies: [
      "APIModel", "Books", "Clearing", "Client", "Execution", "Links", "NovationClient", "NovationTypes", "Platform",
      "Primitives", "Shards", "Sodium", "Swaps", "Wire",
    ], swiftSettings: unoptimised),
  .testTarget(name: "ArchitectureTests", swiftSettings: unoptimised),
  // Drives the real executable as a black box. The modules sign what no executable of ours would.
  .testTarget(
    name: "NetworkTests",
    dependencies: [
      "APIModel", "Clearing", "Client", "Consensus", "Execution", "Governance", "Interchain", "Ledger", "LinkProxy",
      "NovationClient", "NovationVerifier", "Platform", "Primitives", "Reliability", "Simulator", "Sodium", "Storage",
      "TestSupport", "Threshold", "Wire",
    ],
    swiftSettings: unoptimised),
]

let fetched: [Package.Dependency] = [
  .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.0"),
  .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0"),
  .package(url: "https://github.com/apple/swift-log", from: "1.16.0"),
  .package(url: "https://github.com/apple/swift-metrics", from: "2.13.0"),
  .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
  .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.0"),
  // Without its default traits Hummingbird needs no full Foundation.
  .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.0", traits: []),
  .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  .package(url: "https://github.com/LebJe/TOMLKit", from: "0.6.0"),
]

let package = Package(
  name: "novation",
  products: coresOnly ? [] : ["NovationClient", "NovationVerifier"].map { .library(name: $0, targets: [$0]) },
  dependencies: [.package(url: "https://github.com/apple/swift-collections", from: "1.6.0")]
    + (coresOnly ? [] : fetched),
  targets: cores + (mutated ? [mutants] : tested) + (coresOnly ? [] : shell) + (fuzzing ? [fuzzer] : [])
)
