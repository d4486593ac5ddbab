// Quantiles by nearest rank, for reports and estimates. The replicated rules define their own medians.

/// The position, counted from one, of the smallest of `count` samples that `perMille` thousandths of them do not exceed.
/// It is at least one, and above `count` if there are no samples or `perMille` is above 1,000.
public func nearestRank(perMille: Int, of count: Int) -> Int { max(1, (count * perMille + 999) / 1_000) }

extension Array {
  /// The nearest-rank quantile of sorted values: of 100, `perMille: 990` is the 99th. Nil if there are none.
  public func quantile(perMille: Int) -> Element? {
    let rank = nearestRank(perMille: perMille, of: count)
    return rank <= count ? self[rank - 1] : nil
  }
}
