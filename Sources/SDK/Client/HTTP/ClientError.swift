// How a request fails before the server could answer.

import Platform

public enum ClientError: Error, Equatable, Sendable, CustomStringConvertible {
  /// Nothing was sent.
  case cannotConnect(Endpoint, reason: String)
  /// The server could not be authenticated. Nothing was sent.
  case badCertificate(Endpoint, reason: String)
  /// Nothing came back in time: what the request asked for may have happened.
  case timedOut(seconds: Int64)
  /// The connection ended before the reply did: what the request asked for may have happened.
  case connectionLost
  /// `HTTPClient.interrupt` ended the wait: what the request asked for may have happened.
  case interrupted
  /// The reply is larger than the limit.
  case tooLarge(limit: Int)
  /// The reply is not HTTP, or not what its path promises.
  case malformed(String)

  /// False if the request certainly did not reach the server.
  public var mayHaveBeenSent: Bool {
    switch self {
    case .cannotConnect, .badCertificate: false
    case .timedOut, .connectionLost, .interrupted, .tooLarge, .malformed: true
    }
  }

  public var description: String {
    switch self {
    case .cannotConnect(let endpoint, let reason): "cannot reach \(endpoint): \(reason)"
    case .badCertificate(let endpoint, let reason): "cannot trust \(endpoint): \(reason)"
    case .timedOut(let seconds): "no response within \(seconds) s"
    case .connectionLost: "the server closed the connection before responding"
    case .interrupted: "the server stopped responding"
    case .tooLarge(let limit): "the response exceeds the limit of \(ByteSize.format(Int64(limit)))"
    case .malformed(let what): "the response is malformed: \(what)"
    }
  }
}
