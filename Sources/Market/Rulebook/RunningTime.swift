// PERIOD-2: the one measure of an outage. Running time is block time without outages.

public import Primitives

public enum RunningTime {
  /// What counts of a longer gap between two blocks. Prices bring a block every second.
  public static let stepMax: Timestamp = 2 * Duration64.second
  /// Without prices a block is due only with the heartbeat, which can be a minute.
  public static let idleStepMax: Timestamp = 70 * Duration64.second

  /// The part of a gap between two blocks in which nobody could act.
  public static func outage(inGap gap: Timestamp, wasIdle: Bool) -> Timestamp {
    gap > (wasIdle ? idleStepMax : stepMax) ? gap - stepMax : 0
  }
}
