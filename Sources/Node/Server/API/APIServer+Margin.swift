// What-if margin and Greeks: reads of final state that change nothing.

import APIModel
import Clearing
import Execution
import FoundationEssentials
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives
import Replica

extension APIServer {
  /// Served on the socket alone: a question costs the replica's loop more than a plain read.
  func whatIf(_ request: Request) async throws -> Response {
    let buffer = try await request.readBody(limit: Int(limits.requestBody))
    let document: WhatIfDocument
    do {
      document = try JSONText.read(strictly: Array(buffer.readableBytesView))
    } catch {
      throw APIError.malformed("invalid what-if request: \(error)", hint: WhatIf.hint)
    }
    guard let name = document.account else {
      throw APIError.malformed("invalid what-if request: account is missing", hint: WhatIf.hint)
    }
    let account = try AccountID(name, parameter: "account")
    let terms = underlyings
    let question = try WhatIf(document, underlyings: terms)
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        do throws(WhatIfFault) {
          return MarginAnswerDocument(
            try replica.clearing.whatIf(account, question, withVerdict: true), at: point, underlyings: terms)
        } catch { throw APIError(error, account: account, in: replica.clearing) }
      })
  }

  func instrumentGreeks(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let id = try instrumentID(context)
    let name = context.text("name")
    let terms = underlyings
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        guard let greeks = replica.clearing.greeks(id) else {
          throw APIError.notFound("there is no instrument \(name), or it has no price yet")
        }
        return InstrumentGreeksDocument(
          greeks: GreeksDocument(greeks, underlyings: terms), height: point.height, stateRoot: point.stateRoot,
          consistency: point.consistency)
      })
  }

  func accountGreeks(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let id: AccountID = try context.accountID()
    let terms = underlyings
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        guard let greeks = replica.clearing.greeks(of: id) else {
          throw APIError.noAccount(id, in: replica.clearing)
        }
        return AccountGreeksDocument(
          account: id.hex,
          positions: greeks.positions.map {
            GreeksDocument($0.greeks, quantity: $0.quantity, underlyings: terms)
          },
          totals: greeks.totals.map { .init($0, underlyings: terms) },
          expiries: greeks.expiries.map { .init($0, underlyings: terms) }, height: point.height,
          stateRoot: point.stateRoot, consistency: point.consistency)
      })
  }
}
