// Checks peers' certificates on a node that may not have executed a replacement of the group key yet.

import Primitives
import Threshold

/// A certificate of a later committee, or above `KeySchedule.keyHorizon`, may be signed by a key that this node does not know, so
/// a failed check there proves nothing against its sender. This type tells such a failure from a forgery and bounds what it costs.
struct CertificateScreen {
  enum Verdict {
    case valid
    case forged
    /// The node does not know the key for that block, or no longer trusts it.
    case unknownKey
  }

  /// What a node knows after its last final block.
  struct Knowledge {
    let schedule: KeySchedule
    let finalHeight: Height
    /// The number of the committee that this node follows.
    let committee: Epoch

    func isSureOfKey(of certificate: GroupCertificate) -> Bool {
      certificate.epoch <= committee && certificate.height <= schedule.keyHorizon(after: finalHeight)
    }

    /// For a certificate that came in its block, which is known to be final.
    func verdict(on certificate: GroupCertificate) -> Verdict {
      guard let key = schedule.groupKey(at: certificate.height) else { return .unknownKey }
      if certificate.verify(chain: schedule.chain, groupKey: key) { return .valid }
      return isSureOfKey(of: certificate) ? .forged : .unknownKey
    }

    /// For one that came alone. Past validators can sign anything with a retired key, and there is no block to compare it with.
    func verdict(onLone certificate: GroupCertificate) -> Verdict {
      let isUnderRetiredKey = certificate.height < schedule.successions.last?.activatedAt ?? 0
      return isUnderRetiredKey ? .unknownKey : verdict(on: certificate)
    }
  }

  /// After an `unknownKey` verdict, that validator's certificates whose key is not certain are ignored for this long.
  private static let pause: Instant = Duration64.second

  private var pausedUntil: [ValidatorIndex: Instant] = [:]
  /// Certificates that arrived inside final blocks which are not executed yet, by height.
  private var deferred: [Height: GroupCertificate] = [:]

  /// Judges a certificate that a validator sent on its own.
  mutating func verdict(
    on certificate: GroupCertificate, from peer: ValidatorIndex, by known: Knowledge, at now: Instant
  ) -> Verdict {
    guard !known.isSureOfKey(of: certificate) else { return known.verdict(onLone: certificate) }
    guard now >= pausedUntil[peer] ?? .min else { return .unknownKey }
    let verdict = known.verdict(onLone: certificate)
    if verdict == .unknownKey, known.schedule.active != nil { pausedUntil[peer] = now.saturatingAdding(Self.pause) }
    return verdict
  }

  /// Keeps a certificate until its block, which is final, has been executed.
  mutating func hold(_ certificate: GroupCertificate) {
    if deferred.count < Certifier.pendingMax { deferred[certificate.height] = certificate }
  }

  /// The certificate held for the final block that was just executed, if it is valid.
  mutating func release(by known: Knowledge) -> GroupCertificate? {
    guard let certificate = deferred.removeValue(forKey: known.finalHeight) else { return nil }
    return known.verdict(on: certificate) == .valid ? certificate : nil
  }
}
