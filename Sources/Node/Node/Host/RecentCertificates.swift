// The newest certificates of the group, which the ledger has a little later, and who waits for one.

import NIOCore
import Platform
import Primitives
import Threshold

/// Confined to the loop of its host. An object, since those who waited may come back to it.
final class RecentCertificates {
  /// By height modulo their number.
  private var certificates: [Height: GroupCertificate] = [:]
  private static let kept: Height = 256
  let waiters: HeightWaiters
  /// The clients that need a certificate, whether they wait for one at this moment or read the state that it is to prove.
  var readers: Int = 0
  /// Highest height with a certificate.
  private(set) var height: Height
  /// When `height` last grew, on the monotonic clock.
  private(set) var grewAt: Instant = Clock.monotonic

  init(height: Height, loop: any EventLoop) {
    self.height = height
    waiters = HeightWaiters(loop: loop)
  }

  subscript(height: Height) -> GroupCertificate? {
    certificates[height % Self.kept].flatMap { $0.height == height ? $0 : nil }
  }

  func add(_ certificate: GroupCertificate) {
    certificates[certificate.height % Self.kept] = certificate
    if certificate.height > height { grewAt = Clock.monotonic }
    height = max(height, certificate.height)
    waiters.release(through: height)
  }
}
