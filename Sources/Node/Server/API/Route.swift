// What a route is, and which listeners serve it. The routes themselves are in Routes.swift.

import APIModel
import HTTPTypes
import Hummingbird
import Primitives

struct Route: Sendable {
  /// Who can reach a route. This is a security boundary.
  enum Exposure: Equatable {
    /// The Unix socket only.
    case socket
    /// The Unix socket of a test network only.
    case testNetworkSocket
    /// The read-only listener, and the trading listener if the operator has turned the account page on.
    case frontPage
    /// Those two listeners, and only if the operator has turned the account page on.
    case accountPage
    /// The socket and the read-only listener. The trading listener answers 403.
    case operators
    /// The socket, the read-only listener and the trading listener.
    case everyone(Cost)
  }

  /// Which of a client's limits a request uses on the trading listener.
  enum Cost {
    case read
    /// Searches history or makes an estimate, which can take long for a small response.
    case scan
    case stream
    case transaction
  }

  /// The routes whose plain requests `DirectService` answers on the socket, without the router.
  enum Direct { case submit, account, order }

  /// What a handler is given.
  struct Call: Sendable {
    private static let knownKeyField: HTTPField.Name? = HTTPField.Name(KnownKeyHeader.name)

    let listener: Listener
    let request: Request
    let context: BasicRequestContext

    var api: APIServer {
      var api = listener.api
      api.knownKey = Self.knownKeyField.flatMap { request.headers[$0] }.flatMap { PublicKey(hex: $0) }
      return api
    }
  }

  let method: HTTPRequest.Method
  /// The router's pattern, which is also the route's label in the metrics.
  let path: String
  let exposure: Exposure
  let direct: Direct?
  /// The names of its query parameters, separated by spaces.
  let query: String
  let handler: @Sendable (Call) async throws -> Response

  init(
    _ method: HTTPRequest.Method, _ path: String, _ exposure: Exposure = .socket, direct: Direct? = nil,
    query: String = "",
    handler: @escaping @Sendable (Call) async throws -> Response
  ) {
    self.method = method
    self.path = path
    self.exposure = exposure
    self.direct = direct
    self.query = query
    self.handler = handler
  }

  /// Whether the listener's router knows this route. The read-only listener has only GET routes, whatever their exposure.
  func exists(on listener: Listener.Kind, isTestNetwork: Bool, hasAccountPage: Bool) -> Bool {
    if listener == .readOnly, method != .get { return false }
    return switch exposure {
    case .socket: listener == .socket
    case .testNetworkSocket: listener == .socket && isTestNetwork
    case .frontPage: listener == .readOnly || (listener == .trading && hasAccountPage)
    case .accountPage: listener != .socket && hasAccountPage
    case .operators, .everyone: true
    }
  }

  /// The trading listener's allow-list, by path. A path whose methods differ in exposure is left out.
  static let costs: [String: Cost] = Dictionary(grouping: all, by: \.path).compactMapValues { routes in
    guard routes.allSatisfy({ $0.exposure == routes[0].exposure }) else { return nil }
    return switch routes[0].exposure {
    case .everyone(let cost): cost
    case .frontPage, .accountPage: .read
    case .socket, .testNetworkSocket, .operators: nil
    }
  }
}
