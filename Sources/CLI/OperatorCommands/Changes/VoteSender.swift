// Signs and submits a validator's votes without printing their receipts, so that the command can look at them first.

import Clearing
import Client
import CommandKit
import Platform
import Primitives

/// It opens the key once, so a second transaction does not ask for the password again.
struct VoteSender {
  private let options: SubmitArguments<OwnNodeOption>
  private let key: any KeyHolder
  private let terms: NetworkTerms

  init(_ signing: OperatorSigningOptions) async throws {
    options = signing.submit
    key = try signing.openKey()
    terms = try await options.terms()
  }

  func submit(_ actions: [Action]) async throws -> NodeAPI.Submission {
    try await options.submit(
      actions, key: key, account: nil, mode: .allOrNothing, clientID: nil, terms: terms, seal: nil)
  }
}
