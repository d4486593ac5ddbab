// The length limit of a Unix socket's path.

public enum UnixSocketPath {
  /// The limit of NIO, for server and client alike. The kernel would take 107.
  public static let bytesMax: Int = 103
}
