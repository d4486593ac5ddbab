// The plan of a simulated upgrade to the next protocol version, and the family of runs that draws one.

public import Primitives
import Sodium

public struct UpgradeOptions: Sendable {
  /// When each machine gets the new program. A machine without a time gets it only after it has halted.
  public var replacements: [Instant?] = []
  /// When the upgrade is first proposed, and how many blocks ahead of its activation.
  public var proposeAt: Instant = 5 * Duration64.second
  public var notice: Height = 40
  /// The notice of an upgrade that names a time (UPGRADE-1).
  public var noticeTime: Instant = 6 * Duration64.second
  /// A trader makes blocks as fast as it can until the upgrade is active.
  public var isFlooded: Bool = false
  /// How often a decided upgrade is withdrawn, and how often postponed, before it may activate.
  public var withdrawals: Int = 0
  public var postponements: Int = 0
  /// The activation block is the first of a key epoch, in which validator changes before version 5 take effect too.
  public var isAtEpochStart: Bool = false

  public init() {}
}

extension UpgradeOptions: CustomStringConvertible {
  public var description: String {
    let times: [String] = replacements.map { $0.map { "\($0 / Duration64.millisecond) ms" } ?? "late" }
    return "upgrade proposed after \(proposeAt / Duration64.millisecond) ms with \(notice) blocks of notice"
      + (isAtEpochStart ? ", at the start of an epoch" : "")
      + ", \(withdrawals) withdrawals, \(postponements) postponements; nodes replaced: \(times.joined(separator: ", "))"
  }
}

extension SimulationOptions {
  /// The version that `upgrade` leads to.
  var nextVersion: ProtocolVersion { version + 1 }

  /// Each version but the newest in turn, for four seeds at a time.
  var outdatedVersion: ProtocolVersion { 1 + ProtocolVersion(seed / 4 % UInt64(newestProtocolVersion - 1)) }

  /// A network that is upgraded under faults. The seed modulo 4 selects the setting: 0 and 1 have no group
  /// key, 2 has one, and 3 also changes its validators. A third of the runs prune their histories.
  public static func upgrade(
    seed: UInt64, validators: Int? = nil, duration: Instant = 60 * Duration64.second
  ) -> Self {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.upgrade.rawValue)
    var options: Self = brisk(.upgrade, seed: seed, validators: validators, duration: duration, &random)
    options.version = options.outdatedVersion
    options.drawMembership(hasGroupKey: seed % 4 >= 2, hasJoiners: seed % 4 == 3, &random)
    for place in options.adversaries.indices where random.below(3) == 0 {
      options.adversaries[place].kind = .versionForger
    }
    var plan: UpgradeOptions = UpgradeOptions()
    plan.proposeAt = random.between(1_000, 15_000) * Duration64.millisecond
    plan.notice = Height(random.between(16, 80))
    plan.withdrawals = random.below(4) == 0 ? 1 : 0
    plan.postponements = random.below(4) == 0 ? 1 : 0
    plan.isAtEpochStart = options.epochBlocks > 0 && random.below(3) != 0
    let latePerMille: UInt64 = [0, 250, 250, 750][Int(random.below(4))]
    for _ in 0..<options.validators + options.joiners {
      let time: Instant = random.between(0, plan.proposeAt + 5 * Duration64.second)
      plan.replacements.append(random.chance(perMille: latePerMille) ? nil : time)
    }
    options.upgrade = plan
    if random.below(3) == 0 { options.stateSync = StateSyncOptions(&random) }
    options.hasOracle = options.isKnownToModel && options.stateSync == nil
    return options
  }

  /// A trader floods a network of the newest version with blocks, while it is upgraded to the one after. Three of the four
  /// machines get their program at once, or else only some seconds after the upgrade's time. The last one gets it when it halts.
  public static func floodedUpgrade(seed: UInt64, isQuorumLate: Bool) -> Self {
    var options: Self = .calm(seed: seed, duration: 20 * Duration64.second)
    options.load.rate = 2_000
    options.heartbeat = 200 * Duration64.millisecond
    options.hasOracle = false
    var plan = UpgradeOptions()
    plan.proposeAt = Duration64.second
    plan.isFlooded = true
    plan.replacements = [0, 0, isQuorumLate ? 11 * Duration64.second : 0, nil]
    options.upgrade = plan
    return options
  }

  /// A small network with several blocks a second, a moderate load, faults and perhaps adversaries.
  static func brisk(
    _ family: SimulationFamily, seed: UInt64, validators: Int?, duration: Instant, _ random: inout SeededRandom
  ) -> Self {
    let drawn: Int = [4, 4, 4, 4, 4, 4, 5, 7][Int(random.below(8))]
    var options: Self = SimulationOptions(seed: seed, validators: validators ?? drawn, duration: duration)
    options.family = family
    options.heartbeat = random.between(100, 300) * Duration64.millisecond
    options.faultPhase = random.between(20, 45) * Duration64.second
    options.faultEvery = random.between(5_000, 25_000) * Duration64.millisecond
    options.network.draw(&random)
    options.network.loss /= 4
    options.disk.draw(&random)
    options.clock.skew = random.between(0, 500) * Duration64.millisecond
    options.clock.drift = random.between(0, 300)
    options.load.draw(&random)
    options.load.rate = random.below(2) == 0 ? 2_000 : 5_000
    options.load.keepPricesFresh()
    options.faults = FaultKind.allCases.filter { _ in random.below(3) == 0 }
    options.journalBytesMax = Int(random.between(32, 1024)) << 10
    options.drawAdversaries(&random)
    return options
  }

  /// A committee that changes may shrink to four validators, so it has one adversary at most.
  mutating func drawMembership(hasGroupKey: Bool, hasJoiners: Bool, _ random: inout SeededRandom) {
    guard hasGroupKey else { return }
    epochBlocks = 64
    guard hasJoiners, validators >= 4 else { return }
    joiners = 1 + Int(random.below(2))
    changeEvery = random.between(500, 2_000) * Duration64.millisecond
    adversaries = Array(adversaries.prefix(1))
  }
}
