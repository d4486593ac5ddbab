// `GET /account`: the page on which a trader watches an account and the option chain. It is read-only, and takes no key.

import APIModel
import Clearing
import HTTPTypes
import Hummingbird
import Node
import Platform
import Primitives
import Replica

final class AccountPageRoute: Sendable {
  private let api: APIServer
  private let risk: AccountRiskRoute
  private let markets: SecondCache<PageMarket> = SecondCache()
  private let accounts: SecondCache<PageAccount> = SecondCache()
  private let pace: PagePace = PagePace()

  init(_ api: APIServer, risk: AccountRiskRoute) {
    self.api = api
    self.risk = risk
  }

  /// The answer at `/` of the trading listener, whose URL is all that a remote trader is given. The target is relative, because a
  /// proxy may serve the listener under a path.
  static var redirect: Response { Response(status: .found, headers: [.location: "account"]) }

  func answer(_ request: Request) async throws -> Response {
    let query = request.uri.queryParameters
    // A form sends a space as a plus sign, and a pasted address often has one at its end.
    let typed = String((query["address"] ?? "").filter { !$0.isWhitespace && $0 != "+" })
    let page = AccountPageFrame(market: try await market(), typedAddress: typed, chain: query["chain"].map(String.init))
    guard !typed.isEmpty else { return page.response(problem: nil) }
    do {
      let id = try AccountID(typed, parameter: "address")
      let account = try await accounts.value(named: id.hex) {
        try await risk.present(id, ReadOptions(consistency: .local)) { PageAccount($0, address: id.address) }
      }
      return page.response(account, pauseSeconds: pace.pauseSeconds(for: id, rows: account.rows))
    } catch let error as APIError where error.status == .badRequest || error.status == .notFound {
      return page.response(problem: error)
    }
  }

  private func market() async throws -> PageMarket {
    try await markets.value { [api] in
      let status = try await api.status()
      let (instruments, oracle, prices) = try await api.host.readLocal { replica in
        let instruments = api.catalog.views(of: replica.clearing, root: replica.point(.local).root)
        return (instruments, replica.clearing.oracle(), ExpiryMarkets(replica.clearing))
      }
      return try await offLoop { PageMarket(status: status, instruments: instruments, oracle: oracle, markets: prices) }
    }
  }
}
