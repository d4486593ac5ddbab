/// The module table of docs/architecture.md: what each folder of Sources may import. An import points to a lower layer,
/// or to a module of the same layer that this table names.
struct Module {
  let name: String
  let layer: Int
  let imports: Set<String>

  /// Layers 0 to 4 are the cores: pure, deterministic, without Foundation.
  var isCore: Bool { layer <= 4 }

  private init(_ name: String, layer: Int, _ imports: Set<String>) {
    self.name = name
    self.layer = layer
    self.imports = imports.union(name == "Primitives" ? [] : ["Primitives"])
  }

  static let all: [Module] = [
    Module("CSodium", layer: 0, []),
    Module("CLMDB", layer: 0, []),
    Module("CZlib", layer: 0, []),
    Module("CLinux", layer: 0, []),
    Module("CBlake2", layer: 0, []),
    Module("CEdwards", layer: 0, ["CSodium"]),
    Module("CPoll", layer: 0, []),
    Module("Primitives", layer: 0, []),
    Module("Wire", layer: 1, []),
    // The pool of protected memory is shared between threads, and needs a lock.
    Module("Sodium", layer: 1, ["CBlake2", "CEdwards", "CSodium", "Synchronization"]),
    Module("Pricing", layer: 1, []),
    Module("Tuning", layer: 2, ["Pricing"]),
    Module("Curve", layer: 2, ["CEdwards", "Sodium"]),
    Module("Threshold", layer: 2, ["Curve", "Wire", "Sodium"]),
    Module("Sealing", layer: 2, ["Curve", "Threshold", "Wire", "Sodium"]),
    Module("RangeProofs", layer: 2, ["Curve", "Wire", "Sodium"]),
    Module("Channel", layer: 2, ["Wire", "Sodium"]),
    // The in-memory twin of the disk is a store like the other, shared between threads, and needs a lock.
    Module("Ledger", layer: 2, ["CBlake2", "Wire", "Sodium", "Synchronization"]),
    Module("Governance", layer: 3, ["Wire", "Ledger"]),
    Module("CommitteeKey", layer: 3, ["Ledger", "Threshold", "Wire", "Sodium"]),
    Module("Outage", layer: 3, ["Pricing", "Wire", "Ledger"]),
    Module("SealQueue", layer: 3, ["Wire", "Ledger"]),
    Module("Clearing", layer: 3, ["Governance", "Outage", "Pricing", "SealQueue", "Wire", "Ledger"]),
    Module("Reference", layer: 4, ["Clearing", "Governance", "Ledger", "Outage", "SealQueue", "Wire"]),
    Module("History", layer: 4, ["Clearing", "Governance", "Ledger", "SealQueue", "Wire"]),
    Module("Election", layer: 2, ["Wire", "Sodium"]),
    Module("Coin", layer: 3, ["Curve", "Election", "Threshold", "Wire", "Sodium"]),
    Module("Consensus", layer: 3, ["Election", "Wire", "Sodium", "Threshold"]),
    Module("Gossip", layer: 3, ["Wire", "Sodium"]),
    Module("Interchain", layer: 3, ["Clearing", "Consensus", "Governance", "Ledger", "Sodium", "Threshold", "Wire"]),
    Module("Swaps", layer: 3, ["Clearing", "Interchain", "Ledger", "Sodium", "Wire"]),
    Module("Links", layer: 3, ["Clearing", "Governance", "Interchain", "Ledger", "Sodium", "Threshold", "Wire"]),
    Module("Shards", layer: 3, ["Clearing", "Governance", "Interchain", "Ledger", "Sodium", "Threshold", "Wire"]),
    Module("BookProofs", layer: 3, ["Curve", "RangeProofs", "Sodium", "Wire"]),
    Module(
      "Books", layer: 3, ["BookProofs", "Clearing", "Interchain", "Ledger", "Sodium", "Wire"]),
    Module("Execution", layer: 4, machines),
    Module("Segments", layer: 4, machines.union(["Execution"])),
    Module("InterchainSimulator", layer: 4, machines.union(["Execution", "Segments"])),
    Module("BookSimulator", layer: 4, machines.union(["Execution", "InterchainSimulator", "Reference"])),
    Module("StateSync", layer: 4, machines.union(["Execution"])),
    Module("Replica", layer: 4, machines.union(["Execution", "StateSync"])),
    Module("Reliability", layer: 5, ["Consensus", "Governance", "Sodium", "Wire"]),
    // It takes only mathematical functions from the C library.
    Module("Survival", layer: 5, ["Clearing", "Glibc"]),
    Module("SmileFit", layer: 5, ["Glibc"]),
    Module("Throttle", layer: 5, ["Glibc"]),
    Module("Storage", layer: 5, system.union(["Ledger", "CLMDB", "CZlib", "Wire", "Sodium"])),
    Module("Simulator", layer: 5, cores.union(["HeapModule", "Reference", "Storage", "Synchronization"])),
    Module("Platform", layer: 5, system.union(["DequeModule", "Logging", "Sodium"])),
    Module("LinkProxy", layer: 5, system.union(["CPoll"])),
    Module("Training", layer: 6, system.union(["Simulator", "Sodium", "Tuning"])),
    Module("APIModel", layer: 6, shell),
    Module("HostNames", layer: 6, system.union(networking).union(["Platform"])),
    Module("Transport", layer: 6, shell.union(networking).union(["HostNames"])),
    Module("CSV", layer: 6, ["CZlib", "Glibc", "Platform"]),
    Module("OptionChains", layer: 7, ["CSV", "Glibc", "Platform", "Pricing"]),
    Module("Verifier", layer: 7, shell.union(["APIModel"])),
    Module(
      "Client", layer: 7, shell.union(networking).union(["APIModel", "HostNames", "NIOSSL", "NIOTLS", "Verifier"])),
    Module("Node", layer: 7, host),
    Module("NovationTypes", layer: 8, ["FoundationEssentials", "Platform"]),
    Module("NovationVerifier", layer: 8, ["FoundationEssentials", "NovationTypes", "Platform", "Verifier"]),
    Module("NovationClient", layer: 8, shell.union(["Client", "NovationTypes"])),
    Module("Server", layer: 8, host.union(server).union(["History", "HostNames", "Node"])),
    Module("Feeder", layer: 8, host.union(server).union(["Client", "Node"])),
    Module("Relay", layer: 8, shell.union(networking).union(["APIModel", "Client"])),
    Module("BookWallet", layer: 8, shell.union(["APIModel", "Client", "Verifier"])),
    Module("ShardServices", layer: 8, host.union(server).union(["Client", "Node"])),
    Module("Maintenance", layer: 8, host.union(["Client", "Node"])),
    Module(
      "DevTools", layer: 8,
      host.union([
        "Client", "CPoll", "CSV", "LinkProxy", "Node", "OptionChains", "Simulator", "Training", "UnixSignals",
        "InterchainSimulator", "Relay", "ShardServices", "BookSimulator", "BookWallet",
      ])),
    Module(
      "novation", layer: 9,
      host.union([
        "ArgumentParser", "Client", "DevTools", "Feeder", "Maintenance", "Node", "OptionChains", "Server", "Simulator",
        "InterchainSimulator", "Relay", "ShardServices", "Training", "Verifier", "BookSimulator", "BookWallet",
      ])),
  ]

  /// Everything that the table lets a module import, directly or through others.
  static func reach(of name: String) -> Set<String> {
    var found: Set<String> = []
    var pending: [String] = [name]
    while let next = pending.popLast() {
      for target in all.first(where: { $0.name == next })?.imports ?? [] where found.insert(target).inserted {
        pending.append(target)
      }
    }
    return found
  }

  /// Layers 1 to 3.
  private static let machines: Set = [
    "Wire", "Sodium", "Pricing", "Curve", "Threshold", "Channel", "Ledger", "Governance", "Clearing", "Consensus",
    "Coin", "CommitteeKey", "Election", "Gossip", "Outage", "SealQueue", "Sealing", "Tuning", "Interchain", "Links",
    "Shards", "Swaps", "BookProofs", "Books", "RangeProofs",
  ]

  private static let cores: Set = machines.union(["Execution", "Segments", "StateSync", "Replica"])

  private static let system: Set = [
    "CLinux", "Glibc", "Dispatch", "Foundation", "FoundationEssentials", "Synchronization",
  ]

  private static let shell: Set = system.union(cores).union(["Platform", "Reliability", "SmileFit", "Survival"])

  private static let networking: Set = ["Logging", "NIOConcurrencyHelpers", "NIOCore", "NIOHTTP1", "NIOPosix"]

  private static let host: Set = shell.union(networking).union([
    "APIModel", "CoreMetrics", "Storage", "Throttle", "TOMLKit", "Transport",
  ])

  private static let server: Set = ["HTTPTypes", "Hummingbird", "HummingbirdCore", "ServiceLifecycle", "UnixSignals"]
}

/// What the rules of the cores forbid, as it looks in code.
struct ForbiddenConstruct {
  let name: String
  let pattern: Regex<Substring>

  nonisolated(unsafe) static let all: [ForbiddenConstruct] = [
    ForbiddenConstruct(name: "try!", pattern: /\btry!/),
    ForbiddenConstruct(name: "as!", pattern: /\bas!/),
    ForbiddenConstruct(name: "fatalError", pattern: /\bfatalError\s*\(/),
    ForbiddenConstruct(
      name: "binary floating point", pattern: /\b(?:Double|Float|Float16|Float32|Float64|Float80|CGFloat)\b/),
    ForbiddenConstruct(name: "async", pattern: /\b(?:async|await)\b/),
    ForbiddenConstruct(name: "a clock", pattern: /\bDate\s*\(\s*\)|\b(?:ContinuousClock|SuspendingClock)\b/),
    ForbiddenConstruct(
      name: "chance",
      pattern:
        /\bSystemRandomNumberGenerator\b|\.random\s*\(\s*in:\s*[^,()]*\)|\.randomElement\s*\(\s*\)|\.shuffled\s*\(\s*\)/
    ),
  ]
}
