// `GET /v1/accounts/{id}/funding`: what an account's perpetuals have received in each hour (HISTORY-8).

import APIModel
import Clearing
import Execution
import History
import Hummingbird
import HummingbirdCore
import Node
import Primitives

struct AccountFundingRoute: Sendable {
  private static let pageSize: Int = 200

  let api: APIServer

  func answer(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let account = try context.accountID()
    let page = try HistoryPage(request, limit: Self.pageSize)
    let perpetuals = try perpetuals(named: request.uri.queryParameters["instrument"])
    let point = try await HistoryRoutes(api: api).catchUp(with: try ReadOptions(final: request), for: account)
    // An hour's amount comes from two records, so no block may be saved between their reads.
    let (found, covered) = try await api.history.readAtOnce { try $0.funding(of: account, in: perpetuals, page) }
    let payments = found.payments.map {
      FundingPaymentDocument(
        time: ISO8601.format($0.time), instrument: name(of: $0.instrument), amount: money($0.received))
    }
    return APIResponse.json(
      AccountFundingDocument(
        account: account.hex, payments: payments, next: found.next?.description,
        coverage: CoverageDocument(sinceStartOf: covered), at: point))
  }

  /// Without a name, that of every underlying, because one that is no longer listed may have a past.
  private func perpetuals(named text: Substring?) throws(APIError) -> [InstrumentID] {
    guard let text else { return api.underlyings.indices.map { InstrumentID(perpetualOf: UnderlyingID($0)) } }
    let id: InstrumentID
    do {
      id = try InstrumentName.resolve(String(text), underlyings: api.underlyings)
    } catch {
      throw .malformed("\(error)", hint: "Name a perpetual, such as BTC-PERP, or omit the filter.")
    }
    guard id.isPerpetual else { throw .noFunding(of: name(of: id)) }
    return [id]
  }

  private func name(of id: InstrumentID) -> String { InstrumentName.format(id, underlyings: api.underlyings) }
}

extension APIError {
  static func noFunding(of name: String) -> APIError {
    .malformed("\(name) is no perpetual, so it has no funding", hint: "Name a perpetual, such as BTC-PERP.")
  }
}
