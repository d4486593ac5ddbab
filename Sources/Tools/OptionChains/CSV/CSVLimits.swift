/// What the reader refuses. Its memory use depends on `rowBytes` and `fields` only.
public struct CSVLimits: Sendable {
  /// One row, including any line breaks inside quotes.
  public var rowBytes: Int = 1 << 20
  public var fields: Int = 1_024
  public var rows: Int = 2_000_000_000
  /// Comments, totals and repeated headers, which take longer to recognise than data.
  public var asides: Int = 500_000
  /// The text of one file, after decompression.
  public var textBytes: Int = 256 << 30
  /// The header must be among this many lines that are not blank.
  public var headerLines: Int = 100

  public init() {}
}
