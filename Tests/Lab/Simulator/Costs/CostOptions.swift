// What the machines of a simulation can do in a given time, and what they used.

public import Primitives

/// Processors and uplinks. The numbers of cores are fixed at the start of a run; the rest may change during it.
public struct CostOptions: Sendable {
  public var processor: ProcessorCosts = .measured
  /// How long work takes by host, in percent of its price. A host that is not listed takes 100.
  public var slowdownPercent: [Int: Int64] = [:]
  public var coresPerHost: Int = 2
  /// If set, all hosts compete for this many cores, as on a devnet.
  public var sharedCores: Int?
  /// What each host can send to all its peers together; nil is unlimited.
  public var uplinkBytesPerSecond: Int64?

  public init() {}
}

extension CostOptions: CustomStringConvertible {
  public var description: String {
    let prices: String = processor == .measured ? "measured" : "custom"
    let cores: String = sharedCores.map { "\($0) shared cores" } ?? "\(coresPerHost) cores a host"
    let uplink: String = uplinkBytesPerSecond.map { "\($0) bytes per second" } ?? "unlimited"
    let slowed: [String] = slowdownPercent.sorted { $0.key < $1.key }.map { ", host \($0.key) takes \($0.value) %" }
    return "\(prices) processor costs, \(cores), uplink \(uplink)" + slowed.joined()
  }
}

/// What one host has used since the start of a run, across its restarts.
public struct HostUsage: Sendable, Hashable {
  /// Nanoseconds on all threads.
  public var processorTime: Instant = 0
  /// The event loop's part of `processorTime`.
  public var loopTime: Instant = 0
  /// To peers, with packet headers.
  public var bytesSent: Int64 = 0
  public var work: WorkCounts = WorkCounts()

  public init() {}

  public var turns: Int64 { work[.turn] }
}
