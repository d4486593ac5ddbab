// Cut-offs are in market time, and blocks have real time.

public import Clearing
public import Primitives

extension MarketGenesis {
  /// The earliest real time at which the market clock shows `marketTime` or more.
  public func realTime(reaching marketTime: Timestamp) -> Timestamp {
    marketTime <= clockStart ? .min : time.saturatingAdding((marketTime - clockStart - 1) / clockRate + 1)
  }
}
