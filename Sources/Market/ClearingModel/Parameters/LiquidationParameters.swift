// The venue's parameters of liquidation and default.

public import Primitives
public import Wire

/// Shares are in parts per million. Turns are rounds with fresh prices in which the house acted on an account.
public struct LiquidationParameters: Hashable, Sendable {
  /// If false, a margin call only restricts the account to reducing orders (rule 25), and a gap in prices can leave a
  /// debt with the house.
  public var isOn = true
  /// Equity at which a liquidation ends, of the maintenance margin.
  public var buffer: Int64 = 1_150_000
  /// Equity below which a shortfall needs no second round to confirm it, of the maintenance margin.
  public var certainBelow: Int64 = 500_000
  /// Equity below which the auction begins at once, and the backstop, of the maintenance margin.
  public var auctionBelow: Int64 = 670_000
  public var backstopBelow: Int64 = 330_000
  /// Turns on the book alone, before the auction (STOP-5, STOP-7).
  public var bookTurns: Int64 = 3
  /// Turns of auction, before the backstop (STOP-5).
  public var auctionTurns: Int64 = 60
  /// Further turns in the survival estimate (DSR-9). Before version 4, a tear-up follows them.
  public var lastTurns: Int64 = 30
  /// What a bidder receives: from and to which share of the maintenance margin.
  public var discountStart: Int64 = 20_000
  public var discountEnd: Int64 = 300_000
  /// A slice on the book: the larger of a share of the position and an amount of the index, in 1e-6 USD.
  public var sliceShare: Int64 = 200_000
  public var sliceAmount: Amount = 100_000_000_000
  /// How far from the mark a slice trades: the smaller of a share of the mark and a share of the index.
  public var bandOfMark: Int64 = 100_000
  public var bandOfIndex: Int64 = 10_000
  /// Liquidation fee of the index for each contract, for options never above a share of the premium.
  public var fee: Int64 = 5_000
  public var feeCap: Int64 = 125_000
  /// Of its equity, what a provider of the backstop takes from one account, counted in maintenance margin.
  public var backstopShare: Int64 = 50_000
  /// Of the insurance fund, what may be paid out to bidders in one block.
  public var drawShare: Int64 = 100_000
  /// Real time without irreversible steps after a price outage (LIQ-2, DOUBT-1).
  public var grace: Timestamp = 60 * Duration64.second
  /// Minimum lock-up of a default fund contribution, in real time (LIQ-13).
  public var fundNotice: Timestamp = 30 * Duration64.day
  /// Opening balance of the insurance fund (LIQ-9).
  public var insurance: Amount = 0
  /// Opening balance of the house's capital (LIQ-9).
  public var houseCapital: Amount = 0

  public init() {}

  /// Margin calls without liquidation.
  public static var off: Self {
    var parameters = Self()
    parameters.isOn = false
    return parameters
  }

  private typealias Named = [(name: String, value: Int64)]

  private var shares: Named {
    [
      ("certainBelow", certainBelow), ("auctionBelow", auctionBelow), ("backstopBelow", backstopBelow),
      ("discountStart", discountStart), ("discountEnd", discountEnd), ("sliceShare", sliceShare),
      ("bandOfMark", bandOfMark), ("bandOfIndex", bandOfIndex), ("fee", fee), ("feeCap", feeCap),
      ("backstopShare", backstopShare), ("drawShare", drawShare),
    ]
  }

  private var turns: Named { [("bookTurns", bookTurns), ("auctionTurns", auctionTurns), ("lastTurns", lastTurns)] }
  private var times: Named { [("grace", grace), ("fundNotice", fundNotice)] }
  private var amounts: Named {
    [("sliceAmount", sliceAmount), ("insurance", insurance), ("houseCapital", houseCapital)]
  }

  /// What is wrong with them, as a sentence; nil if nothing is.
  package func fault() -> String? {
    func first(_ values: Named, outside bounds: ClosedRange<Int64>, _ text: String) -> String? {
      values.first { !bounds.contains($0.value) }.map { "liquidation: \($0.name) must be \(text)" }
    }
    if discountEnd < discountStart { return "liquidation: discountEnd is less than discountStart" }
    return first([("buffer", buffer)], outside: 1_000_000...4_000_000, "1000000 to 4000000 ppm")
      ?? first([("sliceShare", sliceShare)], outside: 1...1_000_000, "1 to 1000000 ppm")
      ?? first(shares, outside: 0...1_000_000, "0 to 1000000 ppm")
      ?? first(turns, outside: 1...10_000, "1 to 10000")
      ?? first(times, outside: 0...365 * Duration64.day, "0 to 365 days")
      ?? first(amounts, outside: 0...Limits.maxDeposits / 4, "0 to \(Limits.maxDeposits / 4_000_000) USD")
  }
}

extension LiquidationParameters: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(isOn)
    writer.write(buffer)
    for (_, value) in shares + turns + times + amounts { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    isOn = try reader.readBool()
    buffer = try reader.read()
    certainBelow = try reader.read()
    auctionBelow = try reader.read()
    backstopBelow = try reader.read()
    discountStart = try reader.read()
    discountEnd = try reader.read()
    sliceShare = try reader.read()
    bandOfMark = try reader.read()
    bandOfIndex = try reader.read()
    fee = try reader.read()
    feeCap = try reader.read()
    backstopShare = try reader.read()
    drawShare = try reader.read()
    bookTurns = try reader.read()
    auctionTurns = try reader.read()
    lastTurns = try reader.read()
    grace = try reader.read()
    fundNotice = try reader.read()
    sliceAmount = try reader.read()
    insurance = try reader.read()
    houseCapital = try reader.read()
  }
}
