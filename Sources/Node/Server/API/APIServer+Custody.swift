// Reads of open withdrawals, with the proof by which they are paid elsewhere, and of the rules of listing.

import APIModel
import Clearing
import Execution
import Hummingbird
import Node
import Primitives
import Replica

extension APIServer {
  func withdrawals(_ request: Request) async throws -> Response {
    let text = request.uri.queryParameters["from"] ?? "0"
    guard let first = UInt64(text) else {
      throw APIError.malformed("from \"\(text.prefix(40))\" is not a number", hint: "Use a withdrawal number.")
    }
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        let (time, sources) = (replica.clearing.timestamp, replica.clearing.terms.custody?.sources ?? [])
        return WithdrawalsDocument(
          withdrawals: replica.clearing.withdrawals(from: first, limit: WithdrawalsDocument.pageSize).map {
            WithdrawalDocument($0.number, $0.record, at: time, sources: sources)
          }, height: point.height, stateRoot: point.stateRoot, consistency: point.consistency)
      })
  }

  func withdrawal(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let text = context.text("number")
    guard let number = UInt64(text) else {
      throw APIError.malformed(
        "withdrawal \"\(text.prefix(40))\" is not a number", hint: "Use the number of an open withdrawal.")
    }
    return try await answer(
      try ReadOptions(request),
      { replica, point in
        guard let record = replica.clearing.withdrawal(number) else {
          throw APIError.notFound("there is no open withdrawal \(number)")
        }
        let sources = replica.clearing.terms.custody?.sources ?? []
        return WithdrawalDocument(number, record, at: replica.clearing.timestamp, sources: sources, point)
      }, proofs: { replica in RecordProofs.withdrawal(number, in: replica) })
  }

  func listingRules(_ request: Request) async throws -> Response {
    let terms = underlyings
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        ListingRulesDocument(
          rules: replica.clearing.listingRules.map { ListingRuleDocument($0, underlyings: terms) },
          height: point.height, stateRoot: point.stateRoot, consistency: point.consistency)
      })
  }
}
