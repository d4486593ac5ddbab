import Glibc

/// How much a randomised test does. `make test-full` finds the suites that use this type and runs them at full volume.
public enum TestVolume {
  public static let isFull: Bool = getenv("NOVATION_TEST_FULL") != nil || getenv("NOVATION_CAMPAIGN") != nil

  public static func choose<Value>(quick: Value, full: Value) -> Value { isFull ? full : quick }
}
