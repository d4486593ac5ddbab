// `GET /v1/reliability/{underlying}`: the on-chain record of an underlying's price outages, and its add-on.

import APIModel
import Clearing
import HTTPTypes
import Hummingbird
import Node
import Execution
import Primitives
import Replica

extension APIServer {
  func chainReliability(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let symbols: [String] = underlyings.map(\.symbol)
    let name: String = context.text("underlying")
    guard let place = symbols.firstIndex(of: name.uppercased()) else {
      throw APIError.notFound(
        "there is no underlying \"\(name.prefix(40))\"", hint: "Choose from \(symbols.joined(separator: ", ")).")
    }
    let (underlying, symbol): (UnderlyingID, String) = (UnderlyingID(truncatingIfNeeded: place), symbols[place])
    return try await answer(
      try ReadOptions(request),
      { replica, point in
        ChainReliabilityDocument(
          underlying: symbol, ReliabilityRecords(of: underlying, in: replica.clearing), rules: Self.rules(of: replica),
          at: point)
      },
      proofs: { replica in
        guard let proofs = RecordProofs.reliability(of: underlying, in: replica) else {
          throw Self.nothingToProve(symbol, Self.rules(of: replica))
        }
        return proofs
      })
  }

  private static func rules(of replica: Replica) -> ProtocolRules {
    ProtocolRules(version: replica.clearing.protocolVersion)
  }

  private static func nothingToProve(_ symbol: String, _ rules: ProtocolRules) -> APIError {
    guard rules.chargesForOutages else {
      return APIError(
        .conflict, "notActive", "protocol version \(rules.version) keeps no reliability record",
        hint: "Ask again after the upgrade; `novation status` shows the version.")
    }
    return .notFound(
      "\(symbol) has no reliability record to prove yet",
      hint: "It starts with the next index price; see `novation query oracle`.")
  }
}
