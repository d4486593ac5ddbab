// What is left of the API while a node is unconfirmed (JOIN-4): it reports on itself, and says nothing about the chain.

import APIModel
import HTTPTypes
import Node

enum UnconfirmedAPI {
  /// Every other route answers with `refusal`.
  static let paths: Set<String> = ["/healthz", "/readyz", "/metrics", "/v1/status"]

  static var refusal: APIError {
    APIError(
      .serviceUnavailable, "notReady", "this node is unconfirmed: nothing has vouched for its ledger yet",
      hint: "See `novation status`, or use another node.")
  }

  /// Removes what a client might take for a fact of the true chain. Clients remember the first group key that they see.
  static func withhold(from status: inout StatusDocument, warnings: [String]) {
    (status.groupKey, status.upgrade, status.notices, status.interchain) = (nil, nil, nil, nil)
    (status.underlyings, status.marketWarnings, status.priceWarnings) = ([], [], nil)
    status.warnings = warnings
  }
}
