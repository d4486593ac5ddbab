// Checks peers' certificates on a node that may not have executed a replacement of the group key yet.

import Primitives
import Threshold

/// A certificate above `KeySchedule.keyHorizon` may be signed by a key that this node does not know, so a failed check there
/// proves nothing against its sender. This type tells such a failure from a forgery and bounds what it costs.
struct CertificateScreen {
  enum Verdict {
    case valid
    case forged
    /// The node does not know the key for that height.
    case unknownKey
  }

  /// After an `unknownKey` verdict, that validator's certificates above the horizon are ignored for this long.
  private static let pause: Instant = Duration64.second

  private var pausedUntil: [ValidatorIndex: Instant] = [:]
  /// Certificates that arrived inside final blocks which are not executed yet, by height.
  private var deferred: [Height: GroupCertificate] = [:]

  /// `schedule` is the state after the final block at `finalHeight`.
  static func verdict(on certificate: GroupCertificate, by schedule: KeySchedule, finalHeight: Height) -> Verdict {
    guard let key = schedule.groupKey(at: certificate.height) else { return .unknownKey }
    if certificate.verify(chain: schedule.chain, groupKey: key) { return .valid }
    return certificate.height <= schedule.keyHorizon(after: finalHeight) ? .forged : .unknownKey
  }

  /// The same for a certificate that a validator sent on its own.
  mutating func verdict(
    on certificate: GroupCertificate, from peer: ValidatorIndex, by schedule: KeySchedule, finalHeight: Height,
    at now: Instant
  ) -> Verdict {
    if certificate.height > schedule.keyHorizon(after: finalHeight), now < pausedUntil[peer] ?? .min {
      return .unknownKey
    }
    let verdict: Verdict = Self.verdict(on: certificate, by: schedule, finalHeight: finalHeight)
    if verdict == .unknownKey, schedule.active != nil { pausedUntil[peer] = now.saturatingAdding(Self.pause) }
    return verdict
  }

  /// Keeps a certificate until its block, which is final, has been executed.
  mutating func hold(_ certificate: GroupCertificate) {
    if deferred.count < Certifier.pendingMax { deferred[certificate.height] = certificate }
  }

  /// The certificate held for the block that was just executed, if it is valid.
  mutating func release(at height: Height, by schedule: KeySchedule) -> GroupCertificate? {
    guard let certificate = deferred.removeValue(forKey: height) else { return nil }
    return Self.verdict(on: certificate, by: schedule, finalHeight: height) == .valid ? certificate : nil
  }
}
