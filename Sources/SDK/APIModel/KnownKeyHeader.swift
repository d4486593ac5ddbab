// The request header by which a client keeps its proofs short (REKEY-6).

/// Its value is the newest group key that the client knows, in hexadecimal. A proof then lacks the successions that lead to that key.
public enum KnownKeyHeader {
  public static let name: String = "Known-Group-Key"
}
