// Why a configuration was refused: every problem with its file, and its line or key.

import Platform

/// One or more problems. A syntax error prints as `FILE:LINE: what is wrong`, and a bad setting as
/// `FILE: KEY: what is wrong and what is accepted`.
public struct ConfigurationError: Error, Equatable, CustomStringConvertible {
  public struct Problem: Sendable, Equatable, CustomStringConvertible {
    public var file: String
    /// Of a syntax error, from 1.
    public var line: Int?
    /// For instance "network.max_peers"; nil for syntax.
    public var key: String?
    public var message: String

    public init(file: String, line: Int? = nil, key: String? = nil, message: String) {
      self.file = file
      self.line = line
      self.key = key
      self.message = message
    }

    public var description: String {
      printable([line.map { "\(file):\($0)" } ?? file, key, message].compactMap(\.self).joined(separator: ": "))
    }
  }

  public var problems: [Problem]

  public init(problems: [Problem]) {
    self.problems = problems
  }
  public var description: String { problems.map(\.description).joined(separator: "\n") }
}
