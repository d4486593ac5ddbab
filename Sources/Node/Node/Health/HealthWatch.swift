// Looks once a second for the troubles that take time or the disk to find. `TroubleReport` puts all of them together.

import Clearing
import Consensus
import Governance
import NIOCore
import Platform
import Primitives
import Replica
import Synchronization

/// Confined to the host's loop, except where it says otherwise.
public final class HealthWatch: @unchecked Sendable {
  private let files: FileKeeper
  private let forks: ForkWatch
  private(set) var prices: OwnPriceWatch = OwnPriceWatch()
  /// A warning for each file that a restart would not find.
  public private(set) var lostFiles: [String] = []
  private(set) var isOutOfDescriptors: Bool = false
  private let hasEnded: Atomic<Bool> = Atomic(false)
  private var isLookingAtFiles: Bool = false
  private var timer: RepeatedTask?

  init(files: FileKeeper, forks: ForkWatch) {
    self.files = files
    self.forks = forks
  }

  public var forkWarning: String? { forks.warning }
  /// About this validator's own prices, and about a market without a spare publisher.
  public var priceWarnings: [String] { prices.warnings }
  /// END-1: whether the chain cannot go on, as of the last second. Any thread may ask.
  public var hasChainEnded: Bool { hasEnded.load(ordering: .relaxed) }

  func start(on host: ReplicaHost) {
    timer = host.loop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { [self] _ in look(at: host) }
  }

  func stop() { timer?.cancel() }

  /// Call it on any thread after `stop` and the node's last write, while the loop still runs. See `FileKeeper.putBack`.
  public func finish(progress: @escaping @Sendable () -> Void) async {
    await forks.drain()
    await files.putBack(progress: progress)
  }

  private func look(at host: ReplicaHost) {
    isOutOfDescriptors = DescriptorBudget.isExhausted
    // Without a descriptor, a file that is there cannot be read either.
    if !isOutOfDescriptors { lookAtFiles(of: host) }
    host.withReplica { replica in
      forks.check(&replica)
      hasEnded.store(ChainEnd(replica, host) != nil, ordering: .relaxed)
      lookAtPrices(replica, host)
    }
  }

  private func lookAtFiles(of host: ReplicaHost) {
    guard !isLookingAtFiles else { return }
    isLookingAtFiles = true
    files.look { [self] warnings in
      host.loop.execute { [self] in
        (isLookingAtFiles, lostFiles) = (false, warnings)
        host.withReplica { $0.hasLostFiles = !warnings.isEmpty }
      }
    }
  }

  /// The state of a node that is behind, or that gets no blocks, says nothing about the present. A wrong clock spoils the
  /// prices too, and has a warning of its own.
  private func lookAtPrices(_ replica: Replica, _ host: ReplicaHost) {
    let isClockRight = host.clockLead != nil && NodeWarnings.clock(lead: host.clockLead) == nil
    let isCurrent = !replica.isBehind && isClockRight && NodeWarnings.stall(replica, host) == nil
    let validators = replica.clearing.validators
    guard isCurrent, let own = validators.firstIndex(where: { $0.key == host.identityKey }) else {
      return prices = OwnPriceWatch()
    }
    prices.note(
      Publications.all(in: replica.clearing), own: own, quorum: replica.committee.quorum, names: validators.map(\.name),
      symbols: replica.clearing.terms.underlyings.map(\.symbol), at: Clock.monotonic)
  }
}
