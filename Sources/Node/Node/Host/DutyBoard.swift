// What others on this machine need of a node: blocks that it must not prune, and a shard's checkpoints that its stopping
// would hold up (SERVICE-1, SERVICE-2).

public import APIModel
import Dispatch
import Platform
public import Primitives
public import Replica
import Sodium
import Synchronization

public final class DutyBoard: Sendable {
  /// As in `ledger/holds.json`.
  private struct Hold: Codable, Equatable {
    let from: Height
    /// Of the last report that was written.
    let renewedAt: Timestamp
    /// When `from` last changed.
    let movedAt: Timestamp
    /// Release 0.3.0 wrote none.
    var checksum: String?

    func sealed(as name: String) -> Hold {
      let digest = Blake2b.hash(Array("\(from) \(renewedAt) \(movedAt) \(name)".utf8))
      return Hold(from: from, renewedAt: renewedAt, movedAt: movedAt, checksum: digest.hex)
    }
  }

  private struct State {
    var holds: [String: Hold]
    var reports: [String: (duty: DutyDocument, at: Instant)] = [:]
    /// When each hold's service last reported, on the steady clock. Those from the file count from the start.
    var heardAt: [String: Instant] = [:]
    let startedAt: Instant = Clock.monotonic
    var accountHistoryFrom: Height?
    /// For each validator, the height since which it was voting at every report.
    var votingSince: [Height?] = []
    var observedAt: Instant?
  }

  public static let dutiesMax: Int = 16
  /// A hold outlasts its service by this much of the node's uptime, so that no jump of the clock ends it.
  private static let lease: Timestamp = Duration64.day
  private static let renewal: Timestamp = Duration64.minute
  private static let standstillMax: Timestamp = 10 * Duration64.minute
  private static let reportLifetime: Instant = 3 * Duration64.second

  let path: String
  /// Whether the file was there at the start, but could not be read.
  let wasDamaged: Bool
  private let state: Mutex<State>
  /// Taken before `state`, which the consensus loop reads and a slow disk must not hold.
  private let writing: Mutex<Void> = Mutex(())
  /// Where the file is written, so that no thread of the tasks' pool waits for the disk.
  private let queue: DispatchQueue = DispatchQueue(label: "duties")

  public static func path(ledger: String) -> String { ledger + "/holds.json" }

  /// An unreadable file counts as empty: a running service reports again within a second.
  public init(ledger: String) {
    path = Self.path(ledger: ledger)
    let saved = try? Self.read(path)
    wasDamaged = saved == nil && FileAccess.exists(path)
    // Until the account history has said where it is.
    state = Mutex(State(holds: saved ?? [:], accountHistoryFrom: AccountHistoryFile(ledger: ledger).exists ? 0 : nil))
  }

  /// Throws unless the file holds what a node writes.
  public static func verify(at path: String) throws { _ = try read(path) }

  private static func read(_ path: String) throws -> [String: Hold] {
    let bytes = try FileAccess.read(path, limit: 64 << 10)
    guard let holds = try? JSONText.read([String: Hold].self, strictly: bytes),
      holds.allSatisfy({ $0.value.checksum == nil || $0.value == $0.value.sealed(as: $0.key) })
    else {
      throw NodeError("\(path) is damaged")
    }
    return holds
  }

  /// The oldest block that somebody still needs.
  var keepFrom: Height? { [servicesKeepFrom, accountHistoryFrom].compactMap { $0 }.min() }

  var accountHistoryFrom: Height? { state.withLock { $0.accountHistoryFrom } }

  public var servicesKeepFrom: Height? { liveHolds.values.map(\.from).min() }

  private var liveHolds: [String: Hold] {
    let now = Clock.monotonic
    let (live, hasLapsed) = state.withLock { state in
      let live = state.holds.filter { [state] in now - (state.heardAt[$0.key] ?? state.startedAt) < Self.lease }
      defer { state.holds = live }
      return (live, live.count < state.holds.count)
    }
    // Or the next start would renew it. The caller may be the consensus loop.
    if hasLapsed { queue.async { self.writing.withLock { _ in try? self.save() } } }
    return live
  }

  private func save() throws {
    try FileAccess.write(Array(JSONText.render(state.withLock { $0.holds }).utf8), to: path, mode: 0o600)
  }

  /// SERVICE-3: what the running signers say of the anchor. Nil if none does.
  public var anchor: DutyDocument.Anchor? {
    let now = Clock.monotonic
    let reports = state.withLock { $0.reports.values.filter { now - $0.at < Self.reportLifetime } }
    return reports.compactMap(\.duty.anchor).min { $0.protocolVersion < $1.protocolVersion }
  }

  public func holdForAccountHistory(from height: Height?) { state.withLock { $0.accountHistoryFrom = height } }

  /// `take`, for a task.
  public func takeOnQueue(_ duty: DutyDocument) async throws -> Bool {
    try await withCheckedThrowingContinuation { caller in
      queue.async { [self] in caller.resume(with: Result { try take(duty) }) }
    }
  }

  /// Writes the hold durably if it has changed. Returns false if there are too many duties.
  public func take(_ duty: DutyDocument) throws -> Bool {
    try writing.withLock { _ in
      let (now, before) = (Clock.monotonic, liveHolds)
      let hasRoom = state.withLock { state in
        state.reports = state.reports.filter { now - $0.value.at < Self.reportLifetime }
        guard Set(state.reports.keys).union(before.keys).union([duty.name]).count <= Self.dutiesMax else {
          return false
        }
        state.reports[duty.name] = (duty, now)
        state.heardAt = state.heardAt.filter { before[$0.key] != nil }
        state.heardAt[duty.name] = now
        return true
      }
      let old = before[duty.name]
      guard hasRoom, old?.from != duty.keepFrom || old?.renewedAt ?? .max < Clock.wall - Self.renewal else {
        return hasRoom
      }
      var holds = before
      holds[duty.name] = duty.keepFrom.map {
        Hold(from: $0, renewedAt: Clock.wall, movedAt: old?.from == $0 ? old?.movedAt ?? 0 : Clock.wall)
          .sealed(as: duty.name)
      }
      state.withLock { $0.holds = holds }
      try save()
      return true
    }
  }

  /// Call it with each report. After a gap between two calls, anybody may have been away.
  public func observe(_ readiness: CommitteeReadiness, height: Height) {
    let now = Clock.monotonic
    state.withLock { state in
      let isContinuous = state.observedAt.map { now - $0 < Self.reportLifetime } == true
      let before = isContinuous && state.votingSince.count == readiness.voting.count ? state.votingSince : nil
      state.votingSince = readiness.voting.indices.map {
        readiness.isInSync && readiness.voting[$0] ? before?[$0] ?? height : nil
      }
      state.observedAt = now
    }
  }

  /// SERVICE-2: why this validator must not stop now, if a running service knows a reason.
  func obstacleToStopping(_ readiness: CommitteeReadiness, names: [String]) -> String? {
    guard let own = readiness.own else { return nil }
    let now = Clock.monotonic
    let (reports, since) = state.withLock { ($0.reports, $0.votingSince) }
    for (name, report) in reports.sorted(by: { $0.key < $1.key }) where now - report.at < Self.reportLifetime {
      if let obstacle = report.duty.obstacle { return printable("the \(name) is needed: \(obstacle)") }
      guard let signed = report.duty.signedHeight else { continue }
      // A validator that was away may lack blocks of the unsigned segment.
      let lacking = names.indices.filter {
        $0 != own && (since.indices.contains($0) ? since[$0] : nil) ?? .max > signed
      }
      guard names.count - 1 - lacking.count < readiness.quorum else { continue }
      return printable(
        "the \(name) is needed for the next checkpoint (not seen throughout since the last one: "
          + lacking.map { names[$0] }.joined(separator: ", ") + ")")
    }
    return nil
  }

  /// About services that have held the same block for long.
  public var warnings: [String] {
    liveHolds.filter { $0.value.movedAt < Clock.wall - Self.standstillMax }.sorted { $0.key < $1.key }.map {
      printable(
        "\(PruningWatch.prefix)the \($0.key) makes no progress; blocks from \($0.value.from) are kept for it: check its "
          + "log and restart it, or if it is gone for good, stop the node and run `rm \(path)`")
    }
  }
}
