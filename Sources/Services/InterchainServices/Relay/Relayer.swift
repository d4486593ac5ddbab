// `novation link relay` from start to stop. The two chains hold all progress, so a relayer stores nothing, and a second one
// only repeats work.

import Logging
public import Platform
import Primitives
public import ServiceRuntime

public struct Relayer: Sendable {
  /// A succession, the packets and their answers.
  private static let roundsOfATransfer: Int = 3

  private let first: RelayEnd
  private let second: RelayEnd

  /// Links go both ways. If one network is a shard of the other, only the anchor's deliveries go to it.
  public init(between first: RelayEnd, and second: RelayEnd) {
    self.first = first
    self.second = second
  }

  /// Runs until the task is cancelled. Throws only if, at the start, the two networks can have nothing to do with each other.
  public func run(_ settings: ServiceRuntime.Settings) async throws {
    let runtime = ServiceRuntime("relayer", using: [first.nodes, second.nodes], settings)
    try await runtime.run {
      runtime.announceStart(["from": "\(first.name)", "to": "\(second.name)"])
      try await withThrowingDiscardingTaskGroup { group in
        group.addTask { try await Direction(from: first, to: second, health: runtime.health).run(in: runtime) }
        group.addTask { try await Direction(from: second, to: first, health: runtime.health).run(in: runtime) }
      }
    }
  }

  public func check() async -> ServiceCheck {
    await ServiceCheck([first.nodes, second.nodes]) { health in
      for (source, target) in [(first, second), (second, first)] {
        var courier = try await Self.courier(from: source, to: target, isReadOnly: true)
        guard let pass = try await courier?.pass(waits: false) else { continue }
        RelayFindings(pass.subjects, target: target.name).report(to: health)
      }
    }
  }

  /// Relays what is waiting now, and the answers to it. Ends even under steady traffic, and at the first failure of a node.
  /// - Returns: what it carried, and a sentence for each link or shard that it could not serve.
  public func runOnce(progress: (RelayTally) -> Void) async throws(CommandFailure) -> (RelayTally, obstacles: [String])
  {
    var couriers: [any Courier] = try await [
      Self.courier(from: first, to: second), Self.courier(from: second, to: first),
    ]
    .compactMap { $0 }
    var total: RelayTally = RelayTally()
    var obstacles: [[String]] = couriers.map { _ in [] }
    var roundsLeft: Int = Self.roundsOfATransfer
    while roundsLeft > 0 {
      roundsLeft -= 1
      for place in couriers.indices {
        let pass: RelayPass = try await couriers[place].pass(waits: false)
        total.add(pass.tally)
        obstacles[place] = RelayFindings(pass.subjects, target: couriers[place].target.end.name).sentences
        if pass.hasBacklog { roundsLeft = Self.roundsOfATransfer }
        progress(total)
      }
    }
    return (total, obstacles.flatMap { $0 })
  }

  /// One way between the two networks. Confined to the task that runs it.
  private final class Direction {
    private let source: RelayEnd
    private let target: RelayEnd
    private var journal: RelayLog
    private var courier: (any Courier)?
    private var waits: Bool = false
    /// The two networks have once fitted each other, so the arguments are not at fault if they no longer do.
    private var hasFitted: Bool = false

    init(from source: RelayEnd, to target: RelayEnd, health: ServiceHealth) {
      (self.source, self.target) = (source, target)
      journal = RelayLog(health, target: target.name)
    }

    func run(in runtime: ServiceRuntime) async throws {
      try await runtime.loop("relaying to \(target.name)", needing: [source.nodes, target.nodes], pass: pass)
      journal.summarise()
    }

    private func pass() async throws -> ServiceRuntime.Next {
      let began = Clock.monotonic
      do {
        if courier?.source.isCurrent != true || courier?.target.isCurrent != true {
          courier = try await Relayer.courier(from: source, to: target)
          hasFitted = true
        }
        guard let pass = try await courier?.pass(waits: waits) else { return .finished }
        journal.note(pass)
        waits = !pass.hasBacklog
        return .after(pass.tally.transactions == 0 ? began + SourceWatch.pollInterval - Clock.monotonic : 0)
      } catch {
        // The node may come back with another genesis.
        courier = nil
        guard error.code == .usage, !hasFitted else { throw error }
        throw ServiceRuntime.Exit(error)
      }
    }
  }

  /// Nil from a shard to its anchor: checkpoints go that way, and they are the validators' business.
  private static func courier(from: RelayEnd, to: RelayEnd, isReadOnly: Bool = false) async throws(CommandFailure)
    -> (any Courier)?
  {
    let source = try await RelayNode(from, isReadOnly: isReadOnly)
    let target = try await RelayNode(to, isReadOnly: isReadOnly)
    guard source.chain != target.chain else {
      throw CommandFailure(.usage, "both nodes belong to one network", hint: "give a node of each network")
    }
    if source.anchor == target.chain { return nil }
    if let anchor = source.anchor, try await target.formerChain() == anchor { return nil }
    if let anchor = target.anchor, anchor != source.chain, try await source.formerChain() == anchor {
      throw CommandFailure(
        .failed, "the shard's anchor has resumed under a new genesis, which closes the shard",
        hint: "stop this relayer; the traders are paid out on the anchor, see `novation shard exit --help`")
    }
    guard source.anchor == nil, target.anchor ?? source.chain == source.chain else {
      throw CommandFailure(
        .usage, "one node belongs to a shard, and the other is not of its anchor",
        hint: "a shard has no links, and takes deliveries only from its anchor")
    }
    try await target.requireAccount()
    return target.anchor == nil ? LinkCourier(from: source, to: target) : ShardCourier(from: source, to: target)
  }
}
