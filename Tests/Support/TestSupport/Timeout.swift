/// Time limits of tests, in seconds.
public enum Timeout {
  /// How long a test waits for an event that must happen. It only ends a test that hangs: it is at least ten times the usual
  /// duration of such a wait, so that a slow or busy machine fails no test.
  public static let hang: Double = 300
}
