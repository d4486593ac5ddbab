// Wire forms of the integer and scalar lists that statements are made of.

import Sodium
import Wire

extension WireWriter {
  mutating func write(integers: [some FixedWidthInteger]) {
    write(UInt32(truncatingIfNeeded: integers.count))
    for integer in integers { write(integer) }
  }
}

extension WireReader {
  /// At most one integer for each series.
  mutating func readSeriesIntegers<T: FixedWidthInteger>() throws(WireError) -> [T] {
    try readIntegers(count: readCount(limit: BookProofLimits.series))
  }

  mutating func readIntegers<T: FixedWidthInteger>(count: Int) throws(WireError) -> [T] {
    var integers: [T] = []
    for _ in 0..<count { integers.append(try read()) }
    return integers
  }

  mutating func readCanonicalScalar() throws(WireError) -> Scalar25519 {
    guard let scalar = Scalar25519(canonical: try readBytes32()) else { throw invalid("scalar") }
    return scalar
  }
}
