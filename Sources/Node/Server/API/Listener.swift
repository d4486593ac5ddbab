// The router of one listener, and the state that its routes do not share with other listeners.

import Clearing
import ClearingModel
import Execution
import HTTPTypes
import Hummingbird
import Node

final class Listener: Sendable {
  enum Kind { case socket, readOnly, trading }

  /// Throws if a transaction, of this length in bytes, must not enter the network from here.
  typealias Screen = @Sendable (TransactionInput, Int) async throws -> Void

  let api: APIServer
  let screen: Screen
  let streamsMax: Int
  let survival: SurvivalRoute
  let stress: StressRoute
  let accounts: AccountListRoute
  let liquidations: LiquidationsRoute
  let risk: AccountRiskRoute
  let accountPage: AccountPageRoute
  let dashboard: SecondCache<DashboardPage> = SecondCache()
  let kind: Kind

  init(_ kind: Kind, api: APIServer, screen: @escaping Screen = { _, _ in }) {
    self.kind = kind
    self.api = api
    self.screen = screen
    streamsMax = Int(api.limits.streams) / (kind == .socket ? 1 : 2)
    // Over TCP, each thread for long computations works for at most a quarter of the time.
    let restFactor: Int64 = kind == .socket ? 0 : 3
    survival = SurvivalRoute(api, restFactor: restFactor)
    let isRiskShown = kind == .socket || api.info.configuration.api.accountPage == .on
    risk = AccountRiskRoute(api, isOn: isRiskShown, restFactor: restFactor)
    accountPage = AccountPageRoute(api, risk: risk)
    stress = StressRoute(api)
    accounts = AccountListRoute(api)
    liquidations = LiquidationsRoute(api)
  }

  /// The limits are those of `gate`, or on the trading listener those of `trading`.
  func router(gate: RequestGate?, trading: TradingMiddleware? = nil) -> Router<BasicRequestContext> {
    precondition((kind == .trading) == (trading != nil), "the trading listener needs its allow-list")
    let router = Router(options: .autoGenerateHeadEndpoints)
    router.middlewares.add(FrontMiddleware(gate: gate, metrics: api.metrics, health: api.host.health, log: api.log))
    if let trading { router.middlewares.add(trading) }
    let isTestNetwork = api.info.genesis.market.network == "test"
    let hasAccountPage = api.info.configuration.api.accountPage == .on
    for route in Route.all where route.exists(on: kind, isTestNetwork: isTestNetwork, hasAccountPage: hasAccountPage) {
      let query = QueryCheck(route)
      let isServed = api.host.isConfirmed || UnconfirmedAPI.paths.contains(route.path)
      router.on(RouterPath(route.path), method: route.method) { [self, handler = route.handler] request, context in
        guard isServed else { throw UnconfirmedAPI.refusal }
        try query.check(request)
        return try await handler(Route.Call(listener: self, request: request, context: context))
      }
    }
    refuseOtherMethods(on: router)
    return router
  }

  /// Known paths answer 405 with the methods they do have, not 404 (RFC 9110, section 15.5.6).
  private func refuseOtherMethods(on router: Router<BasicRequestContext>) {
    let methods: [HTTPTypes.HTTPRequest.Method] = [.get, .head, .post, .put, .patch, .delete]
    let paths = Dictionary(grouping: router.routes, by: { "\($0.path)" })
    for known in paths.values {
      guard let path = known.first?.path else { continue }
      var allowed = known.map(\.method)
      // The router makes one of each GET.
      if allowed.contains(.get) { allowed.append(.head) }
      let list = allowed.map(\.rawValue).sorted().joined(separator: ", ")
      for method in methods where !allowed.contains(method) {
        router.on(path, method: method) { request, _ -> Response in
          var refusal = APIResponse.error(
            APIError(
              .methodNotAllowed, "methodNotAllowed", "\(request.uri.path.prefix(200)) takes \(list), not \(method)",
              hint: "The paths are described in docs/openapi.yaml."))
          refusal.headers[.allow] = list
          return refusal
        }
      }
    }
  }
}
