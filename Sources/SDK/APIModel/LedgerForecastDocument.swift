// The `ledger` member of `/v1/status`.

/// The size of a ledger and where it is heading; `ledger` in the status document. Sizes are bytes.
public struct LedgerForecast: Codable, Sendable {
  public enum Limit: String, Codable, Sendable { case mapSize, disk }

  public var fileBytes: Int64
  /// The part of the file that holds data.
  public var liveBytes: Int64
  /// How large the file can become.
  public var limitBytes: Int64
  public var limitedBy: Limit
  /// Zero once retention removes as much as is added; null in the first seconds of a ledger.
  @Nullable public var growthBytesPerDay: Int64?
  /// Null if the limit is never reached, or the growth is not known yet.
  @Nullable public var daysLeft: Double?
  /// The file size that retention stays within; null without retention, or where that is beyond the limit.
  @Nullable public var plateauBytes: Int64?

  public init(
    fileBytes: Int64, liveBytes: Int64, limitBytes: Int64, limitedBy: Limit, growthBytesPerDay: Int64? = nil,
    daysLeft: Double? = nil, plateauBytes: Int64? = nil
  ) {
    self.fileBytes = fileBytes
    self.liveBytes = liveBytes
    self.limitBytes = limitBytes
    self.limitedBy = limitedBy
    self.growthBytesPerDay = growthBytesPerDay
    self.daysLeft = daysLeft
    self.plateauBytes = plateauBytes
  }
}
