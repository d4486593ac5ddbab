// Keeps the oracle's records in line with terms that a quorum has changed.

public import ClearingModel
import Ledger

extension Oracle {
  /// Removes the records of a mechanism that the new terms switch off. Marks would otherwise stay on a surface that no round
  /// updates, and a range that is made adaptive again would resume from an old variance (GOV-3).
  public mutating func followTerms(from former: MarketTerms, to new: MarketTerms) {
    let stopsCheckingSurfaces = new.risk.surfaceMove == 0 && former.risk.surfaceMove > 0
    if stopsCheckingSurfaces {
      for key in tables.smiles.sortedKeys() { tables.smiles.remove(key) }
      for key in tables.surfaces.sortedKeys() { tables.surfaces.remove(key) }
    }
    let hasFixedRange = new.risk.priceRange >= new.risk.priceRangeMost
    if new.risk != former.risk, hasFixedRange {
      for key in tables.ranges.sortedKeys() { tables.ranges.remove(key) }
    }
  }
}
