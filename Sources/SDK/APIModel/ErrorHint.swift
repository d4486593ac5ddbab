// Sentences of error documents that clients act on. Released nodes send them, so they never change.

public enum ErrorHint {
  /// ANSWER-1: the refusal says nothing about an earlier attempt.
  public static let historyMissing: String = "This node's history does not cover the transaction's validity period."
}
