// What the model meant under earlier protocol versions. Old blocks replay through this, so it never changes.
//
// Version 1 marked options on SVI slices, which the upgrade to version 2 turns into smiles. Version 3 let a quorum change
// the market's parameters, but had no parameters of single underlyings and no safe ranges. Those of perpetuals came with
// version 7.

import Governance
import Pricing
import Primitives

enum EarlierRules {
  /// Why a proposal cannot contain a setting, whatever the other terms are (GAP-2, SAFE-1).
  static func fault(in setting: MarketSetting, under rules: ProtocolRules) -> String? {
    let parameter = setting.parameter
    if parameter?.section.concernsPerpetuals == true { return "there is no parameter \(setting.code)" }
    if parameter?.section.isByUnderlying == true {
      return rules.boundsGapLosses ? nil : "there is no parameter \(setting.code)"
    }
    return rules.requiresSafeTerms && parameter?.section != .custody
      ? parameter?.restricted(by: rules).fault(in: setting.value) : nil
  }
}

extension SmileRecord {
  /// SURF-6: a version 1 slice read at the pillars, for the first round after the upgrade to compare with.
  package init?(_ record: SurfaceRecord, left: Int64) {
    guard record.isKnown else { return nil }
    let deviation: Int128 = Int128(
      Black76.totalVolatility(volatility: record.volatility(0, left: left), nanoseconds: left))
    let smile = Smile {
      record.volatility(Int64(clamping: Int128(Smile.pillars[$0]) * deviation / 10_000), left: left) / 1_000
    }
    self.init(sound: smile, left: left)
  }
}
