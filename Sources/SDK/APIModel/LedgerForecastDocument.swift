// The `ledger` member of `/v1/status`.

/// The size of this node's `ledger`, and when it will be full at the growth rate of about the last 15 minutes.
public struct LedgerForecast: Codable, Sendable {
  public enum Limit: String, Codable, Sendable { case mapSize, disk }

  public var fileBytes: Int64
  /// The part of the file that holds data; the rest is reused before the file grows.
  public var liveBytes: Int64
  /// The maximum size of the file.
  public var limitBytes: Int64
  public var limitedBy: Limit
  /// 0 once retention removes as much as is added; null in the first seconds of a ledger.
  @Nullable public var growthBytesPerDay: Int64?
  /// Null if the limit is never reached, or the growth is not known yet.
  @Nullable public var daysLeft: Double?
  /// The file size at which retention stops growth; null without retention, or if that size exceeds the limit.
  @Nullable public var plateauBytes: Int64?
  /// How fast other files, such as backups, fill the ledger's disk; null unless that shortens `daysLeft`.
  @Nullable public var otherGrowthBytesPerDay: Int64?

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
    otherGrowthBytesPerDay = nil
  }
}
