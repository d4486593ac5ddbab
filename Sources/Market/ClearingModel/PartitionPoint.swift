extension Array {
  /// Binary search: the number of leading elements that are before a point. No later element may be.
  @inlinable @inline(__always) package func partitionPoint(_ isBefore: (Element) -> Bool) -> Int {
    var (first, left) = (0, count)
    while left > 0 {
      let half = left / 2
      // A choice of values rather than a branch, which the processor could not predict.
      (first, left) = isBefore(self[first + half]) ? (first + half + 1, left - half - 1) : (first, half)
    }
    return first
  }
}
