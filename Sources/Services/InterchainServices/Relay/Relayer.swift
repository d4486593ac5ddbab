// `novation link relay` from start to stop. The two chains hold all progress, so a relayer stores nothing, and a second one
// only repeats work.

import Clearing
import Logging
public import Platform
import Primitives

public struct Relayer: Sendable {
  /// Keeps a relayer cheap while a busy network makes blocks that hold nothing for it.
  private static let idleInterval: Int64 = 40 * Duration64.millisecond
  /// The longest pause is well within the time for which a shard's prices stay fresh.
  private static let retryPauses: ClosedRange<Int64> = (50 * Duration64.millisecond)...Duration64.second
  /// A succession, the packets and their answers.
  private static let roundsOfATransfer: Int = 3

  private let first: RelayEnd
  private let second: RelayEnd

  /// Links go both ways. If one network is a shard of the other, only the anchor's deliveries go to it.
  public init(between first: RelayEnd, and second: RelayEnd) {
    self.first = first
    self.second = second
  }

  /// Runs until the task is cancelled. Throws only if the two networks can have nothing to do with each other.
  public func run(logFormat: LogFormat) async throws {
    let level: LogLevelSetting = LogLevelSetting(.info)
    let log: Logger = Logger(label: "novation") { _ in LineLogHandler(format: logFormat, level: level) }
    SystemdNotifier().send("READY=1")
    log.info("relayer started", metadata: ["from": "\(first.name)", "to": "\(second.name)"])
    try await withThrowingDiscardingTaskGroup { group in
      group.addTask { try await Self.carry(from: first, to: second, log: log) }
      group.addTask { try await Self.carry(from: second, to: first, log: log) }
    }
    SystemdNotifier().send("STOPPING=1", isRepeated: true)
    log.info("relayer stopped")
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
    var obstacles: [String: RejectionCode] = [:]
    var roundsLeft: Int = Self.roundsOfATransfer
    while roundsLeft > 0 {
      roundsLeft -= 1
      for place in couriers.indices {
        let pass: RelayPass = try await couriers[place].pass(waits: false)
        total.add(pass.tally)
        obstacles.merge(pass.subjects.compactMapValues { $0 }) { $1 }
        if pass.hasBacklog { roundsLeft = Self.roundsOfATransfer }
        progress(total)
      }
    }
    return (total, obstacles.map { "\($0.key) is blocked: \($0.value.message)" }.sorted())
  }

  private static func carry(from source: RelayEnd, to target: RelayEnd, log: Logger) async throws(CommandFailure) {
    let notifier: SystemdNotifier = SystemdNotifier()
    var journal: RelayLog = RelayLog(log, target: target.name)
    defer { journal.summarise() }
    var current: (any Courier)?
    var waits = false
    var backoff = Backoff()
    while !Task.isCancelled {
      let began: Instant = Clock.monotonic
      var pause: Int64 = 0
      do throws(CommandFailure) {
        if current == nil { current = try await courier(from: source, to: target) }
        guard let pass: RelayPass = try await current?.pass(waits: waits) else { return }
        journal.note(pass)
        waits = !pass.hasBacklog
        backoff.reset()
        if pass.tally.transactions == 0 { pause = began + idleInterval - Clock.monotonic }
      } catch {
        guard !Task.isCancelled else { return }
        guard error.code != .usage else { throw error }
        journal.note(error)
        // The node may come back with another genesis.
        current = nil
        pause = backoff.next(in: retryPauses)
      }
      notifier.send("WATCHDOG=1", isRepeated: true)
      if pause > 0 { try? await Task.sleep(for: .nanoseconds(pause)) }
    }
  }

  /// Nil from a shard to its anchor: checkpoints go that way, and they are the validators' business.
  private static func courier(from: RelayEnd, to: RelayEnd) async throws(CommandFailure) -> (any Courier)? {
    let (source, target): (RelayNode, RelayNode) = (try await RelayNode(from), try await RelayNode(to))
    guard source.chain != target.chain else {
      throw CommandFailure(.usage, "both nodes belong to one network", hint: "give a node of each network")
    }
    if source.anchor == target.chain { return nil }
    guard source.anchor == nil, target.anchor ?? source.chain == source.chain else {
      throw CommandFailure(
        .usage, "one node belongs to a shard, and the other is not of its anchor",
        hint: "a shard has no links, and takes deliveries only from its anchor")
    }
    try await target.requireAccount()
    return target.anchor == nil ? LinkCourier(from: source, to: target) : ShardCourier(from: source, to: target)
  }
}
