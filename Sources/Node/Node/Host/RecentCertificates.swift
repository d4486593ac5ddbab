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
  /// Ascending by height.
  private var waiters: [(height: Height, number: UInt64, promise: EventLoopPromise<Void>)] = []
  private var waited: UInt64 = 0
  /// Highest height with a certificate.
  private(set) var height: Height
  /// When `height` last grew, on the monotonic clock.
  private(set) var grewAt: Instant = Clock.monotonic

  init(height: Height) { self.height = height }

  subscript(height: Height) -> GroupCertificate? {
    certificates[height % Self.kept].flatMap { $0.height == height ? $0 : nil }
  }

  func add(_ certificate: GroupCertificate) {
    certificates[certificate.height % Self.kept] = certificate
    if certificate.height > height { grewAt = Clock.monotonic }
    height = max(height, certificate.height)
    let ready = waiters.prefix { $0.height <= height }
    waiters.removeFirst(ready.count)
    for waiter in ready { waiter.promise.succeed(()) }
  }

  /// The promise succeeds when `height`, which is above the highest with a certificate, or a later one has one. Gives a
  /// number to give up by.
  func wait(for height: Height, _ promise: EventLoopPromise<Void>) -> UInt64 {
    waited += 1
    let place = waiters.lastIndex { $0.height <= height }.map { $0 + 1 } ?? 0
    waiters.insert((height, waited, promise), at: place)
    return waited
  }

  func giveUp(_ number: UInt64) {
    guard let place = waiters.firstIndex(where: { $0.number == number }) else { return }
    waiters.remove(at: place).promise.fail(ReadFailure.noQuorum)
  }
}
