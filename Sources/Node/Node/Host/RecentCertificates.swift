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
  /// Well below the time for which a request holds (TSS-13). The replica sends only some of these.
  private static let askInterval: TimeAmount = .milliseconds(10)
  private let loop: any EventLoop
  let waiters: HeightWaiters
  /// Asks the leaders to sign the next blocks.
  var ask: () -> Void = {}
  /// The clients that need a certificate, whether they wait for one at this moment or read the state that it is to prove.
  private var readers: Int = 0
  private var nextAsk: Scheduled<Void>?
  /// Highest height with a certificate.
  private(set) var height: Height
  /// When `height` last grew, on the monotonic clock.
  private(set) var grewAt: Instant = Clock.monotonic

  init(height: Height, loop: any EventLoop) {
    self.height = height
    self.loop = loop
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

  /// Asks at once, and again until every reader is removed.
  func addReader() {
    readers += 1
    if readers == 1 { keepAsking() }
  }

  func removeReader() {
    readers -= 1
    if readers == 0 { nextAsk?.cancel() }
  }

  /// By the clock, because a distant observer gets its blocks in bunches. Asking with each block would leave gaps between the
  /// requests, and the last block of every bunch, at which its clients read, could fall into one.
  private func keepAsking() {
    nextAsk = loop.assumeIsolated().scheduleTask(in: Self.askInterval) { [self] in keepAsking() }
    ask()
  }
}
