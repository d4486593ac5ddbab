// What the marks do when an upgrade changes the formula of the margin.

extension EarlierRules {
  /// Begins a new epoch when the margin floor of version 3, the solvency check of version 4 or the rules of version 6
  /// begin. No margin depends on the rest of the era, so a change there begins none.
  static func outdateMargins(ifRulesDifferFrom before: Era, in marks: inout Marks) {
    if marks.era.hasMarginFloor != before.hasMarginFloor || marks.era.checksSolvency != before.checksSolvency
      || marks.era.keepsOutcomes != before.keepsOutcomes
    {
      marks.beginEpoch()
    }
  }
}
