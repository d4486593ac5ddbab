// A bounded set of group certificates, ordered by height.

import Primitives
import Threshold

/// Holds at most one certificate per height, and drops the lowest when it is full. Look-ups take logarithmic time, and adding the
/// next height takes amortised constant time.
struct CertificateLog: RandomAccessCollection {
  private let capacity: Int
  /// A slice, because it drops its first element without moving the others.
  private var certificates: ArraySlice<GroupCertificate> = []

  init(capacity: Int) { self.capacity = capacity }

  var startIndex: Int { certificates.startIndex }
  var endIndex: Int { certificates.endIndex }
  subscript(position: Int) -> GroupCertificate { certificates[position] }

  var isFull: Bool { certificates.count >= capacity }

  func certificate(at height: Height) -> GroupCertificate? {
    let position: Int = firstPosition { $0 >= height }
    return position < endIndex && certificates[position].height == height ? certificates[position] : nil
  }

  func holds(_ certificate: GroupCertificate) -> Bool { self.certificate(at: certificate.height) == certificate }

  /// False if the height has a certificate already.
  @discardableResult mutating func insert(_ certificate: GroupCertificate) -> Bool {
    let position: Int = firstPosition { $0 >= certificate.height }
    guard position == endIndex || certificates[position].height != certificate.height else { return false }
    certificates.insert(certificate, at: position)
    if certificates.count > capacity { certificates.removeFirst() }
    return true
  }

  mutating func removeAll(from height: Height) { certificates.removeLast(endIndex - firstPosition { $0 >= height }) }

  /// Removes and returns the certificates at or below `height`.
  mutating func take(through height: Height) -> [GroupCertificate] {
    let taken: [GroupCertificate] = Array(certificates[..<firstPosition { $0 > height }])
    certificates.removeFirst(taken.count)
    return taken
  }

  /// Binary search: `isReached` must be false up to some height, and true from there on.
  private func firstPosition(where isReached: (Height) -> Bool) -> Int {
    var (low, high): (Int, Int) = (startIndex, endIndex)
    while low < high {
      let middle: Int = low + (high - low) / 2
      if isReached(certificates[middle].height) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
