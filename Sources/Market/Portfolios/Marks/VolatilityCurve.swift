// Which volatilities an expiry is marked on, given the protocol version and what the tables hold.

import Pricing
import Primitives

struct VolatilityCurve {
  enum Form {
    /// SURF-1.
    case smile(Smile)
    /// Y1: fitted under version 1. It outlasts the upgrade until the expiry's next round (SURF-6).
    case slice(SurfaceRecord)
    /// Rule 18 of version 1.
    case linear
  }

  let form: Form
  /// In 1e-6; empty before the expiry's first round.
  let pillars: [Int64]
  /// Why the expiry is degraded (Y4).
  let fault: SurfaceFault

  init(medians: [Int64], smile: SmileRecord?, slice: SurfaceRecord?, rules: ProtocolRules) {
    pillars = smile?.smile.volatilities ?? medians
    fault = smile?.fault ?? slice?.fault ?? .none
    if let slice, slice.isKnown {
      form = .slice(slice)
    } else if rules.repairsSurfaces, let smooth = smile?.smile ?? Smile(medians) {
      form = .smile(smooth)
    } else {
      form = .linear
    }
  }

  /// In 1e-9, with variance linear between the pillars and flat beyond them.
  func linearVolatility(at place: Int64) -> Int64 {
    let places: [Int64] = SurfaceQuote.pillars
    guard pillars.count == places.count else { return 0 }
    guard let upper = places.firstIndex(where: { place <= $0 }) else { return pillars[pillars.count - 1] * 1_000 }
    guard upper > 0 else { return pillars[0] * 1_000 }
    let low: Int128 = Int128(pillars[upper - 1]) * Int128(pillars[upper - 1])
    let high: Int128 = Int128(pillars[upper]) * Int128(pillars[upper])
    let width: Int128 = Int128(places[upper] - places[upper - 1])
    let variance: Int128 = low + (high - low) * Int128(place - places[upper - 1]) / width
    return Int64(FixedMath.isqrt(UInt128(max(0, variance)) * 1_000_000))
  }
}
