// What an operator should know about a node that runs, each as a sentence.

public import Clearing
import Consensus
import Execution
public import Governance
import Platform
public import Primitives
public import Replica

public enum NodeWarnings {
  /// On the host's loop, so it does not touch the disk.
  public static func all(_ replica: Replica, _ host: ReplicaHost, _ info: NodeInfo) -> [String] {
    // The last block before a stall may have been fetched long after its time, which says nothing about the clock.
    let judgesClock = !replica.isBehind && stall(replica, host) == nil
    let activationStall = activationStall(replica, host)
    var warnings = [
      // First, because it causes several of the others.
      DiskWatch.stall?.warning,
      ignoredJump(host.clock.now.ignoredJump),
      activationStall
        ?? connections(
          connected: host.connectedPeers, validators: replica.committee.n, quorum: replica.committee.quorum,
          isObserver: replica.index == nil, followsObserver: replica.followsObserver || replica.followsLaterPeers),
      unpublishedPort(replica, host),
      withheldVotes(replica, host),
      replica.index == nil ? replica.obstacleToVoting.map(declinedSeat) : nil,
      host.isStarted
        ? nil : "not active yet: waiting for the validators to confirm that no other instance is using this key",
      replica.isBehind ? "catching up with the network" : activationStall == nil ? stall(replica, host) : nil,
      JoiningWarnings.unvouchedState(replica),
      judgesClock ? clock(lead: host.clockLead, isInFallback: replica.fallback.active) : nil,
      unsafeRules(replica.clearing.rules, network: info.genesis.market.network),
      replica.clearing.holdsPayouts
        ? "trades, transfers and payouts wait until the custodian has reconciled the resumed chain: see `novation reconcile --help`"
        : nil,
      debts(replica.clearing.market.payoutDebts), slowBuild(network: info.genesis.market.network),
      replica.clearing.upgrade(beyond: host.newestVersion).map { outdated($0, newest: host.newestVersion) },
      replica.clearing.upgrade.flatMap { upgrade in
        activationStall == nil ? unready(versions(replica, host), for: upgrade, quorum: replica.committee.quorum) : nil
      },
    ]
    warnings += TimedUpgradeReport(of: replica.clearing)?.warnings(newest: host.newestVersion) ?? []
    warnings += replica.clearing.unsafeValues.map {
      "unsafe parameter: \($0); see `novation validator propose parameter`"
    }
    return warnings.compactMap { $0 }
  }

  /// CONS-10. Once the chain has ended, `ChainEnd` says what to do.
  private static func withheldVotes(_ replica: Replica, _ host: ReplicaHost) -> String? {
    guard replica.consensus.isAmnesiac else { return nil }
    let warning = "votes withheld because the journal was lost"
    guard ChainEnd(replica, host) == nil else { return warning }
    let lost = replica.readiness(at: Clock.monotonic).withoutJournal.count
    return "\(warning): \(returnToVoting(validators: replica.committee.n, withoutJournal: lost))"
  }

  /// The warnings that take calls to the file system.
  public static func ofFiles(home: String) -> [String] {
    let quarantined: [String] = Quarantine.contents(of: home + "/ledger").map {
      "\(home)/ledger/\($0) is a quarantined damaged ledger: run `novation doctor`"
    }
    return [disk(free: DiskSpace.left(home: home)), RotationRecord(home: home).warning].compactMap { $0 } + quarantined
  }

  /// How the warning of `unpublishedPort` begins.
  public static let unpublishedPortPrefix: String = "this node does not listen on its published port"

  /// For a validator or a standby. A peer that has dialled this node shows that the published port is forwarded to its own.
  public static func unpublishedPort(_ replica: Replica, _ host: ReplicaHost) -> String? {
    guard !replica.isBehind, let listener = host.listener, !listener.isReached else { return nil }
    let seat = replica.members.first { $0.key == host.identityKey }
    return (seat ?? replica.standby?.validator).flatMap {
      unpublishedPort(listener.port, of: $0, isSeated: seat != nil) ?? loopbackOnly(listener.host, of: $0)
    }
  }

  /// Such a node still dials the validators, so the mistake shows only when a second one makes it, or an observer joins.
  public static func loopbackOnly(_ host: String, of node: Validator) -> String? {
    func isLoopback(_ host: String) -> Bool {
      host.hasPrefix("127.") || host == "::1" || host.lowercased().split(separator: ".").last == "localhost"
    }
    guard isLoopback(host), !isLoopback(node.host) else { return nil }
    return "\(unpublishedPortPrefix): peers dial \(SocketAddressText(host: node.host, port: node.port)), but "
      + "network.listen has \(host), which only this machine can reach; unless the port is forwarded, listen on 0.0.0.0"
  }

  public static func unpublishedPort(_ port: Int, of node: Validator, isSeated: Bool) -> String? {
    guard port != Int(node.port) else { return nil }
    let actual = SocketAddressText(host: node.host, port: UInt16(clamping: port))
    let remedy =
      isSeated
      ? "run `novation validator propose address \(node.name) \(actual)`"
      : "dismiss this standby and nominate it at \(actual)"
    return "\(unpublishedPortPrefix): peers dial \(SocketAddressText(host: node.host, port: node.port)), but "
      + "network.listen has port \(port); unless that port is forwarded, change the setting back, or \(remedy)"
  }

  /// RESUME-7
  public static func debts(_ debts: PayoutDebts) -> String? {
    let debtors = debts.debtors
    guard !debtors.isEmpty else { return nil }
    let named = debtors.prefix(8).map { "\($0.hex) owes \(MarketParameter.Unit.money.format(debts[$0])) USD" }
    return "accounts that are held until they pay for dropped blocks or a corrected deposit (\(debtors.count)): "
      + named.joined(separator: ", ")
  }

  /// CHANGE-8. A validator has other warnings for the same causes, which end with them.
  static func declinedSeat(for obstacle: VotingObstacle) -> String {
    "this node has declined a seat in the validator set, because \(obstacle.cause). \(obstacle.remedy)"
  }

  /// What becomes of a validator that may have forgotten its votes. Others have to tell it n - f views, so with f = 0 one more
  /// than there are.
  ///
  /// `withoutJournal`: how many validators are known to be in this state, this one included.
  public static func returnToVoting(validators: Int, withoutJournal: Int = 1) -> String {
    let resumption = "see \"Halt and resume\" in docs/recovery.md"
    guard validators >= 4 else {
      return "with fewer than four validators it cannot safely vote again; continue from a new genesis (\(resumption))"
    }
    let rules = VoteRules(n: validators)
    let needed = validators - rules.f
    guard validators - withoutJournal < needed else {
      return "it resumes voting once \(needed) other validators that have their journals prove that this is safe"
    }
    let remedy = validators - withoutJournal < rules.quorum ? resumption : "a quorum must give its seat to a new key"
    return
      "it needs the word of \(needed) validators that have their journals, but \(withoutJournal) of \(validators) have "
      + "lost theirs; \(remedy)"
  }

  /// Only test networks may stay on rules that let traders take the house's money.
  public static func unsafeRules(_ rules: ProtocolRules, network: String) -> String? {
    guard network != "test", !rules.tradesOnlyOnUsablePrices else { return nil }
    let reason =
      if rules.marginsSmileShapes {
        "a trader can drain the funds while a price is in doubt, and a take-profit can sell far below the mark"
      } else if rules.protectsBystanders {
        "a trader can exceed the gap allowance for free, and margin misses the loss when a smile bends"
      } else if rules.hasOneSolvencyCheck {
        "a trader with several underlyings can exceed the gap allowance, and a default can ruin a hedged account"
      } else if rules.marginsBetweenScenarios {
        "a trader can evade margin, and a gap in one underlying is charged to the traders of others"
      } else {
        "margin misses losses between scenarios, and a defaulter can collect the insurance fund"
      }
    return
      "this network should upgrade to protocol version 7: under version \(rules.version), \(reason) (see docs/upgrades.md)"
  }

  /// Only test networks may run on an unoptimised executable.
  public static func slowBuild(network: String) -> String? { network == "test" ? nil : BuildKind.current.warning }

  public static func outdated(_ upgrade: Upgrade, newest: ProtocolVersion) -> String {
    upgrade.demand(on: newest) + ": install a newer novation before then, or the node will halt at that block"
  }

  /// The validators with the newest version that each runs, which is known only of those that are connected.
  public static func versions(_ replica: Replica, _ host: ReplicaHost) -> [(name: String, newest: ProtocolVersion?)] {
    replica.members.enumerated().map { ($1.name, host.newestVersion(of: $0, own: replica.index)) }
  }

  /// V14. An observer need not be connected to any validator, so it cannot count them until blocks have stopped.
  private static func activationStall(_ replica: Replica, _ host: ReplicaHost) -> String? {
    let isStalled = standstill(host.sinceLastBlock, heartbeat: replica.settings.consensus.heartbeat) != nil
    guard !replica.isBehind, replica.index != nil || isStalled else { return nil }
    return ActivationStall.warning(
      in: replica.clearing, finalHeight: replica.finalHeight, validators: versions(replica, host))
  }

  public static func unready(
    _ validators: [(name: String, newest: ProtocolVersion?)], for upgrade: Upgrade, quorum: Int
  ) -> String? {
    let missing = validators.filter { ($0.newest ?? 0) < upgrade.version }
    guard !missing.isEmpty else { return nil }
    let names = missing.map { $0.newest == nil ? "\($0.name) (not connected)" : $0.name }.joined(separator: ", ")
    let isStill = validators.count - missing.count < quorum
    return
      "not known to be ready for protocol version \(upgrade.version), which activates at block \(upgrade.from): "
      + names + (isStill ? "; the network will stall at that block unless a quorum upgrades" : "")
  }

  public static func connections(
    connected: Int, validators: Int, quorum: Int, isObserver: Bool, followsObserver: Bool = false
  ) -> String? {
    if isObserver {
      guard connected < quorum else { return nil }
      return connected == 0 && !followsObserver
        ? "no validator is connected: this node receives no new blocks; \(peersAdvice)"
        : "only \(connected) of \(validators) validators are connected: linearizable reads need \(quorum)"
    }
    guard connected + 1 < quorum else { return nil }
    let shortage = "only \(connected) of \(validators - 1) validators are connected (\(quorum - 1) needed): no quorum"
    guard connected > 0 || followsObserver else { return "\(shortage), so no block becomes final here; \(peersAdvice)" }
    // A peer passes on this node's batches and the others' certificates, so a receipt from here is as final as any.
    return "\(shortage) in direct reach, so linearizable reads fail, and transactions become final only while a "
      + "connected peer reaches a quorum"
  }

  /// RECONF-6
  private static let peersAdvice: String =
    "if the validators have changed, get an invitation (see `novation invite --help`)"

  /// An idle network makes a block at each heartbeat, and one whose leaders are down within a few.
  private static let standstillAfter = 10 * Duration64.second

  /// `time`: since the last block became final here.
  public static func standstill(_ time: Int64, heartbeat: Int64) -> String? {
    guard time >= max(standstillAfter, 4 * heartbeat) else { return nil }
    return
      "no block for \(time / Duration64.second) s: the network has stalled, or this node is connected to too few validators; "
      + "if a quorum is lost for good, see \"Halt and resume\" in docs/recovery.md"
  }

  /// Why no block becomes final; nil while they do.
  public static func stall(_ replica: Replica, _ host: ReplicaHost) -> String? {
    let standstill = standstill(host.sinceLastBlock, heartbeat: replica.settings.consensus.heartbeat)
    return chainAhead(replica, host) ?? standstill.map { activationStall(replica, host) ?? $0 }
  }

  /// While blocks keep coming, the other validators' clocks agree with the chain, and only this one is wrong.
  private static func chainAhead(_ replica: Replica, _ host: ReplicaHost) -> String? {
    let isStalled = standstill(host.sinceLastBlock, heartbeat: replica.settings.consensus.heartbeat) != nil
    guard isStalled || host.clockLead == nil else { return nil }
    return chainAhead(blockTime: max(host.clock.blockTime, replica.consensus.parentTime), now: host.clock.wall)
      .map { "\($0); \(chainAheadAdvice)" }
  }

  /// How the warnings of CLOCK-3 and CLOCK-1 begin.
  public static let chainAheadPrefix: String = "the chain is ahead of the clock"
  public static let ignoredJumpPrefix: String = "the system clock jumped"

  public static let chainAheadAdvice: String =
    "if this machine's clock is wrong, set it; if it is right, no block can follow until that time: see \"A chain ahead of "
    + "the clocks\" in docs/recovery.md"

  /// CLOCK-3
  public static func chainAhead(blockTime: Timestamp, now: Timestamp) -> String? {
    guard let lead = blockTime.subtracting(now), lead > clockTolerance else { return nil }
    return "\(chainAheadPrefix) by \(lead / Duration64.second) s: the system time is \(ISO8601.format(now)), but the "
      + "latest block is from \(ISO8601.format(blockTime))"
  }

  /// CLOCK-1. `jump` is `Moment.ignoredJump`.
  public static func ignoredJump(_ jump: Int64) -> String? {
    guard jump != 0 else { return nil }
    let seconds = (jump.magnitude + UInt64(Duration64.second / 2)) / UInt64(Duration64.second)
    return
      "\(ignoredJumpPrefix) \(seconds) s \(jump > 0 ? "ahead" : "back"), and this node keeps its earlier time: set "
      + "the clock, or restart the node if the new time is right"
  }

  /// Half of what CONS-14 allows a header to lag.
  private static let clockTolerance = Duration64.second

  /// `lead`: nanoseconds by which this machine's clock was ahead of the newest block's time when that became final; nil
  /// before the first. An elected block is as old as its election is long, which says nothing about the clock.
  public static func clock(lead: Int64?, isInFallback: Bool = false) -> String? {
    guard let lead else { return nil }
    let size = Decimal.format(Int64(clamping: lead.magnitude / UInt64(Duration64.millisecond)), scale: 3)
    // Blocks come a heartbeat or a few views after their time on a slow network, and never before it.
    if lead < -clockTolerance / 10 {
      return "this machine's clock is \(size) s behind the network's, which delays its votes; set the clock"
    }
    if lead > 5 * clockTolerance, !isInFallback {
      return
        "the latest block arrived \(size) s after its timestamp: this machine's clock is ahead, or the network is slow; check the clock"
    }
    return nil
  }

  public static func disk(free: UInt64?) -> String? {
    guard let free, free < DiskSpace.wanted else { return nil }
    return "\(DiskSpace.text(free)) of disk space left: free some before the node has to stop"
  }
}
