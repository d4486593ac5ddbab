// The volatilities on which the options of one expiry are marked.
//
// Validators report nine volatilities for an expiry. Each belongs to a *pillar*, which is a fixed distance from the
// forward. The *smile* is the smooth curve through them (SURF-1). A *place* on it is a strike's distance above the
// forward, in 1e-4 standard deviations.

import Pricing
import Primitives

struct VolatilityCurve {
  /// The volatilities at the pillars, in 1e-6. There are none before the expiry's first round.
  let pillars: [Int64]
  /// What was wrong with the latest round. Any fault makes the expiry degraded (Y4).
  let fault: SurfaceFault
  /// A fitted curve (Y1) that the tables still hold from before an upgrade. It takes the place of the smile until the
  /// expiry's next round (SURF-6).
  let slice: SurfaceRecord?
  private let smile: Smile?
  private let rules: ProtocolRules

  /// `medians` are the volatilities of the latest round. `smile` holds them as the oracle has checked and repaired
  /// them, and counts instead if it exists.
  init(medians: [Int64], smile: SmileRecord?, slice: SurfaceRecord?, rules: ProtocolRules) {
    pillars = smile?.smile.volatilities ?? medians
    fault = smile?.fault ?? slice?.fault ?? .none
    self.rules = rules
    if let slice, slice.isKnown {
      self.slice = slice
      self.smile = nil
    } else {
      self.slice = nil
      self.smile = Self.smoothCurve(through: medians, checked: smile, under: rules)
    }
  }

  /// The checked smile, or else the one through the medians. It is nil if the expiry has no volatilities.
  private static func smoothCurve(through medians: [Int64], checked: SmileRecord?, under rules: ProtocolRules) -> Smile?
  {
    guard rules.repairsSurfaces else { return nil }
    return checked?.smile ?? Smile(medians)
  }

  /// The volatility at a place on the smile, in 1e-9, or 0 if there is no smile.
  func volatility(at place: Int64) -> Int64 {
    guard rules.repairsSurfaces else { return EarlierRules.linearVolatility(at: place, between: pillars) }
    return smile?.volatility(at: place) ?? 0
  }
}
