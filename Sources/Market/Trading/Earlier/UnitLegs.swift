// Before version 7, one leg of every combo and firm quote has the ratio 1, so that it can absorb any net price (SPREAD-1).

import MarketState

extension EarlierRules {
  static func formCombo(_ legs: [ComboLeg]) -> Bool {
    ComboLeg.fault(in: legs) == nil && legs.contains(where: \.isUnit)
  }
}
