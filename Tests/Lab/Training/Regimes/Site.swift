// Cities for the withheld regimes, and the latencies between them.

import Primitives

/// A place on the globe, as Earth-centred coordinates in kilometres.
struct Site: Hashable {
  let x: Int64
  let y: Int64
  let z: Int64

  static let london: Site = Site(x: 3_965, y: -9, z: 4_987)
  static let amsterdam: Site = Site(x: 3_876, y: 332, z: 5_046)
  static let paris: Site = Site(x: 4_188, y: 172, z: 4_798)
  static let frankfurt: Site = Site(x: 4_039, y: 617, z: 4_888)
  static let zurich: Site = Site(x: 4_266, y: 641, z: 4_688)
  static let newYork: Site = Site(x: 1_331, y: -4_642, z: 4_156)
  static let ashburn: Site = Site(x: 1_072, y: -4_831, z: 4_013)
  static let chicago: Site = Site(x: 196, y: -4_739, z: 4_253)
  static let dallas: Site = Site(x: -634, y: -5_319, z: 3_449)
  static let toronto: Site = Site(x: 849, y: -4_531, z: 4_398)
  static let sanJose: Site = Site(x: -2_676, y: -4_301, z: 3_864)
  static let saoPaulo: Site = Site(x: 4_010, y: -4_246, z: -2_546)
  static let tokyo: Site = Site(x: -3_946, y: 3_348, z: 3_716)
  static let hongKong: Site = Site(x: -2_413, y: 5_377, z: 2_420)
  static let singapore: Site = Site(x: -1_521, y: 6_185, z: 150)
  static let sydney: Site = Site(x: -4_636, y: 2_548, z: -3_551)

  /// One way: 8 µs for each kilometre of the straight line, which allows for the speed of light in fibre and for detours, and
  /// 250 µs for equipment. London to New York takes 43 ms.
  func latency(to other: Site) -> Instant {
    let (dx, dy, dz): (Int64, Int64, Int64) = (x - other.x, y - other.y, z - other.z)
    return microseconds(250 + 8 * Int64(Double(dx * dx + dy * dy + dz * dz).squareRoot()))
  }

  /// From row to column.
  static func latencies(_ sites: [Site]) -> [[Instant]] { sites.map { from in sites.map(from.latency) } }

  /// Validators that are all equally far apart.
  static func latencies(_ validators: Int, apart latency: Instant) -> [[Instant]] {
    Array(repeating: Array(repeating: latency, count: validators), count: validators)
  }
}
