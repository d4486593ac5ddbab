// `GET /v1/parameters`: the network's and the market's parameters, and the protocol versions that it has run.

public import APIModel
import Clearing
import Governance
import Hummingbird
import Ledger
import Primitives
import Replica

public struct ParametersDocument: Codable, Sendable {
  public struct Parameter: Codable, Sendable {
    public var name: String
    public var value: Int64
    public var minimum: Int64
    public var maximum: Int64
    /// The first block with this value.
    public var since: UInt64
    public var summary: String
  }

  public struct Activation: Codable, Sendable {
    public var version: UInt32
    /// The block that migrated the state.
    public var height: UInt64
    /// The first committee that runs the version.
    public var committee: UInt64
  }

  public var protocolVersion: UInt32
  /// Empty under protocol version 1.
  public var parameters: [Parameter]
  /// The versions after 1, oldest first.
  public var activations: [Activation]
  public var market: MarketTermsDocument
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

extension APIServer {
  func parameters(_ request: Request) async throws -> Response {
    APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        let stored = Parameter.allCases.compactMap { parameter in
          replica.clearing.parameterRecord(parameter).map { record in
            let range = parameter.range(under: replica.clearing.rules)
            return ParametersDocument.Parameter(
              name: parameter.name, value: record.value, minimum: range.lowerBound,
              maximum: range.upperBound, since: record.since, summary: parameter.terms.summary)
          }
        }
        let activations = replica.clearing.activations.map {
          ParametersDocument.Activation(version: $0.version, height: $0.record.height, committee: $0.record.committee)
        }
        return ParametersDocument(
          protocolVersion: replica.clearing.protocolVersion, parameters: stored, activations: activations,
          market: MarketTermsDocument(
            replica.clearing.terms, replica.clearing.amendments, rules: replica.clearing.rules, height: point.height),
          height: point.height, stateRoot: point.stateRoot, consistency: point.consistency)
      })
  }
}
