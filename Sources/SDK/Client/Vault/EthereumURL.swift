// Where an Ethereum node is. A provider's URL often has an API key in its path or query, so only the server is ever shown.

public struct EthereumURL: Sendable, CustomStringConvertible {
  public struct Invalid: Error, Equatable, CustomStringConvertible {
    public let description: String
  }

  private static let secretLengthMin: Int = 6

  /// Without a path.
  let server: Endpoint
  /// The path and the query.
  let target: String

  public init(_ text: String) throws(Invalid) {
    let parts = text.split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, ["http", "https"].contains(parts[0].lowercased()) else {
      throw Invalid(description: "it must start with http:// or https://")
    }
    let authority = parts[1].prefix { $0 != "/" && $0 != "?" }
    let rest = parts[1][authority.endIndex...]
    guard !authority.contains("@") else { throw Invalid(description: "it cannot contain a user name or password") }
    guard let server = try? Endpoint(url: "\(parts[0])://\(authority)") else {
      throw Invalid(description: "it must have a host name or address, and may have a port from 1 to 65535")
    }
    guard rest.utf8.allSatisfy({ (0x21...0x7e).contains($0) && $0 != UInt8(ascii: "#") }) else {
      throw Invalid(description: "its path must be percent-encoded")
    }
    self.server = server
    target = (rest.hasPrefix("/") ? "" : "/") + rest
  }

  public var description: String { server.description }

  /// A provider may repeat the API key in its error. Parts of the path that are too short for a key stay, such as "v3".
  public func hidingSecrets(in text: String) -> String {
    let secrets = target.split { "/?&=".contains($0) }.filter { $0.count >= Self.secretLengthMin }
    return secrets.reduce(text) { $0.replacing($1, with: "...") }
  }
}
