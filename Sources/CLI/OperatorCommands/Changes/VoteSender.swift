// Signs and submits a validator's votes without printing their receipts, so that the command can look at them first.

import Clearing
import Client
import CommandKit
import Platform
import Primitives

/// It opens the key once, so a second transaction does not ask for the password again.
struct VoteSender {
  private let options: SubmitOptions
  private let key: any KeyHolder
  private let terms: NetworkTerms
  private let account: AccountID?

  init(_ signing: SigningOptions) async throws {
    options = signing.submit
    key = try signing.key.open(socket: options.socket.socket)
    terms = try await options.terms()
    account = try signing.principal.account(socket: options.socket.socket, key: key.publicKey)
  }

  func submit(_ actions: [Action]) async throws -> NodeAPI.Submission {
    try await options.submit(
      actions, key: key, account: account, mode: .allOrNothing, clientID: nil, terms: terms, seal: nil)
  }
}
