// The content of a command's file argument.

import Glibc

public struct InputFile: Sendable {
  /// The path or "standard input", for messages.
  public let name: String
  public let bytes: [UInt8]

  /// Reads a file, or standard input for "-".
  public init(_ argument: String, limit: Int) throws(FileError) {
    name = argument == "-" ? "standard input" : argument
    bytes =
      argument == "-"
      ? try FileAccess.read(descriptor: STDIN_FILENO, name: name, limit: limit)
      : try FileAccess.read(argument, limit: limit)
  }
}
