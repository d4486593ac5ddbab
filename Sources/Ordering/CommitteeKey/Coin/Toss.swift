// The hashes of one toss of the coin: one committee, one key and one view.

import Curve
import Primitives
import Sodium
import Wire

struct Toss {
  private let name: Digest

  init(committee: Digest, key: PublicKey, view: View) {
    var writer: WireWriter = WireWriter(capacity: 72)
    writer.write(committee)
    writer.write(key)
    writer.write(view)
    name = Blake2b.hash(domain: "novation/coin/v2", writer.bytes)
  }

  /// H: eight times the first hash that encodes a point which is not of small order. The input is public, so the number of
  /// tries reveals nothing.
  var base: PointEncoding {
    for counter: UInt8 in 0...UInt8.max {
      let digest: Digest = Blake2b.hash(domain: "novation/coin-base/v2", name.bytes, [counter])
      if let point: EdwardsPoint = EdwardsPoint(PointEncoding(words: digest.words))?.timesEight(), !point.isNeutral {
        return point.encoding
      }
    }
    preconditionFailure("half of all hashes are points")
  }

  func proofContext(of validator: ValidatorIndex) -> [UInt8] {
    var writer: WireWriter = WireWriter(capacity: 2)
    writer.write(validator)
    return Blake2b.hash(domain: "novation/coin-share/v2", name.bytes, writer.bytes).bytes
  }

  /// `combined` is the secret key times H. Clearing its cofactor keeps any part of small order out of the result. Reducing 64
  /// bits favours no validator by more than 2^-64.
  func leader(of combined: EdwardsPoint, among validators: Int) -> ValidatorIndex {
    let hash: Digest = Blake2b.hash(domain: "novation/coin-leader/v2", name.bytes, combined.timesEight().encoding.bytes)
    return ValidatorIndex(truncatingIfNeeded: hash.words.0 % UInt64(validators))
  }
}
