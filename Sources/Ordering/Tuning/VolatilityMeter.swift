// The volatility v (TUNE-12 of docs/spec/protocol/tuning.md): how fast the indices have moved in the last minute, relative to what margins
// assume.

import Pricing
public import Primitives

/// The latest completed round of one underlying's index.
public struct IndexReading: Hashable, Sendable {
  /// Market time.
  public let time: Timestamp
  public let price: Price
  /// The standard deviation of a day's move that the price range of Z4 assumes, in parts per million.
  public let dailyMove: Int64

  public init(time: Timestamp, price: Price, dailyMove: Int64) {
    self.time = time
    self.price = price
    self.dailyMove = dailyMove
  }
}

/// Realised volatility over the last 60 readings, for the underlying where it is highest.
public struct VolatilityMeter: Sendable {
  public static let percents: ClosedRange<Int64> = 100...400
  private static let readings: Int = 60
  /// Fewer moves than this say too little, and count as calm.
  private static let movesMin: Int = 4
  /// A price range so narrow that it implies no volatility is taken to imply 1 % a day.
  private static let dailyMoves: ClosedRange<Int64> = 10_000...1_000_000

  /// By underlying, oldest first.
  private var histories: [[IndexReading]] = []

  public init() {}

  /// Takes one reading of each underlying, once a second, and returns v in percent.
  public mutating func measure(_ indices: [IndexReading]) -> Int64 {
    if histories.count != indices.count { histories = indices.map { _ in [] } }
    for (place, reading) in indices.enumerated() where reading.price > 0 {
      histories[place].append(reading)
      if histories[place].count > Self.readings + 1 { histories[place].removeFirst() }
    }
    return Self.percents.clamping(histories.map(Self.percent(of:)).max() ?? 0)
  }

  private static func percent(of history: [IndexReading]) -> Int64 {
    var squares: Int128 = 0
    var elapsed: Int128 = 0
    var moves: Int = 0
    for (before, after) in zip(history, history.dropFirst()) where after.time > before.time {
      // In parts per billion. As in Z4, a price that more than doubles counts as one that doubles.
      let move: Int128 = min(Int128(after.price - before.price) * 1_000_000_000 / Int128(before.price), 1_000_000_000)
      squares += move * move
      elapsed += Int128(after.time) - Int128(before.time)
      moves += 1
    }
    guard moves >= movesMin, let assumed = history.last?.dailyMove else { return 0 }
    let variancePerDay: Int128 = squares * Int128(Duration64.day) / elapsed
    let partsPerBillion: UInt64 = FixedMath.isqrt(UInt128(variancePerDay))
    return Int64(clamping: partsPerBillion) / (10 * dailyMoves.clamping(assumed))
  }
}
