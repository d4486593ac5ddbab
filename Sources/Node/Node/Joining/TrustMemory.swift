// The trust point that a node keeps for itself beside its ledger (JOIN-2).

import Dispatch
import Execution
import Glibc
import NIOCore
import Platform
import Primitives
import Replica
import Sodium
import Wire

/// A node whose ledger is quarantined has only the genesis left, which is soon too old to trust. So a confirmed node saves its last
/// block and committee now and then, as an invitation to itself. Confined to the host's loop.
public final class TrustMemory: @unchecked Sendable {
  private static let checkPause: TimeAmount = .seconds(2)
  /// The point is saved again after this long, and whenever the committee or the group key has changed.
  private static let renewal: Int64 = Duration64.hour
  private static let bytesMax: Int = 4 << 20

  private let host: ReplicaHost
  private let path: String
  private let writer: DispatchQueue = DispatchQueue(label: "novation.trust")
  private var saved: TrustPoint?
  private var isWriting: Bool = false

  public init(host: ReplicaHost, ledger: String) {
    self.host = host
    path = Self.path(ledger: ledger)
  }

  public func start() { if host.isConfirmed { host.loop.execute { [self] in tick() } } }

  /// The point, and the block of the invitation that it goes back to. Nil if there is none, or it is damaged or for another chain.
  static func read(ledger: String, chain: Digest) -> (point: TrustPoint, origin: Digest?)? {
    guard let bytes = try? FileAccess.read(path(ledger: ledger), limit: bytesMax) else { return nil }
    var reader = WireReader(bytes)
    do throws(WireError) {
      let point = try TrustPoint(from: &reader)
      let origin = try reader.readOptional(of: Digest.self)
      return bytes == contents(of: point, origin: origin) && point.chain == chain ? (point, origin) : nil
    } catch {
      return nil
    }
  }

  /// For a node whose earlier knowledge may be that of a false chain.
  static func forget(ledger: String) { unlink(path(ledger: ledger)) }

  private static func path(ledger: String) -> String { ledger + "/trusted" }

  /// It ends with a checksum.
  private static func contents(of point: TrustPoint, origin: Digest?) -> [UInt8] {
    var writer = WireWriter()
    writer.write(point)
    writer.write(origin)
    return writer.bytes + Blake2b.hash(writer.bytes).bytes
  }

  private func tick() {
    host.loop.scheduleTask(in: Self.checkPause) { [self] in tick() }
    guard !isWriting, let point = host.withReplica({ $0.trustPoint(madeAt: nil) }), isWorthSaving(point) else { return }
    isWriting = true
    saved = point
    let origin: Digest? =
      if case .confirmed(let block) = host.withReplica({ $0.confirmation.note }) { block } else { nil }
    writer.async { [self] in
      // The former point stays if this fails, and the next renewal tries again.
      try? FileAccess.write(Self.contents(of: point, origin: origin), to: path, mode: 0o600)
      host.loop.execute { [self] in isWriting = false }
    }
  }

  private func isWorthSaving(_ point: TrustPoint) -> Bool {
    // A node that is still replaying old blocks knows nothing recent.
    guard !point.isExpired(at: host.clock.wall) else { return false }
    guard let saved else { return true }
    return point.validators != saved.validators || point.groupKeys.last != saved.groupKeys.last
      || point.madeAt > saved.madeAt.saturatingAdding(Self.renewal)
  }
}
