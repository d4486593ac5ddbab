// When a validator wants an election instead of the scheduled leader (ASYNC-1, ASYNC-7). Safety does not depend on it.

public import Primitives

public struct FallbackPolicy: Hashable, Sendable {
  /// Views without finality that start the fallback. Each costs a timeout, but fewer than f dead leaders in a row should not start it.
  public let patience: View
  /// The distance between reserved views. It shares no factor with n, so every validator leads them in turn.
  public let reservedPeriod: View

  public init(validators: Int, faults: Int) {
    patience = View(min(max(faults + 1, 4), 8))
    var period: Int = 4
    while (2...period).contains(where: { period.isMultiple(of: $0) && validators.isMultiple(of: $0) }) { period += 1 }
    reservedPeriod = View(period)
  }

  /// ASYNC-1, for a validator that holds a coin share and is in `view`.
  public func isInFallback(in view: View, highestFinalView: View, isLastFinalElected: Bool) -> Bool {
    guard isLastFinalElected || view > highestFinalView.saturatingAdding(patience) else { return false }
    return !Mutant.has(.electionNeverPreferred)
  }

  /// ASYNC-7: the view belongs to its scheduled leader even in fallback.
  public func isReserved(_ view: View) -> Bool { view.isMultiple(of: reservedPeriod) && !Mutant.has(.noReservedViews) }
}
