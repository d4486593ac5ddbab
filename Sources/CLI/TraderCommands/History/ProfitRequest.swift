// The request behind `novation pnl` and `novation export statement --summary`.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct ProfitRequest {
  let path: RequestPath
  private let hasPeriod: Bool

  /// Without `from` and `to`, it asks for the P&L since the node's history began.
  init(account: String, from: TypedTime?, to: TypedTime?) {
    path = RequestPath("accounts", account, "pnl").with("since", from.map { ISO8601.format($0.time) })
      .with("until", to.map { ISO8601.format($0.exclusiveEnd) })
    hasPeriod = from != nil || to != nil
  }

  static func validate(from: TypedTime?, to: TypedTime?) throws {
    if let from, let to, to.exclusiveEnd <= from.time { throw ValidationError("--to must be after --from.") }
  }

  /// The first page, which is the only one of a period.
  func read(from api: NodeAPI, timeout: Duration) async throws -> ProfitDocument {
    let document = try await api.readHistory(ProfitDocument.self, at: path, timeout: timeout).document
    guard hasPeriod, document.period == nil else { return document }
    throw CommandFailure(.failed, "the node has ignored the period", hint: "use a node of a newer release")
  }
}
