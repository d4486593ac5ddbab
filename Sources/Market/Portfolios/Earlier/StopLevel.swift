// The cover of an account in versions 1 to 3, which had no stop level.

extension EarlierRules {
  /// Until the stop level begins, an account is judged as it will be during that level's notice (STOP-9).
  static func isInStopNotice(_ precision: Precision) -> Bool { precision != .announced }
}
