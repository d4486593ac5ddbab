// Which key signs, and for which account. There is one group of options for each kind of signer, so that a command offers only
// what the chain would accept for its action.

package import APIModel
package import ArgumentParser
package import Clearing
package import Client
package import Platform
package import Primitives

package protocol Signing: ParsableArguments {
  associatedtype Node: NodeChoice

  var submit: SubmitArguments<Node> { get }

  /// Of the key that signs. It needs no password.
  func publicKey() throws -> PublicKey
  /// Opens the key that signs, and says on standard error what is unsafe about it.
  func openKey() throws -> any KeyHolder

  /// The account that `signer` signs for; nil for its own main account.
  func principal(of signer: PublicKey) throws -> AccountID?
}

/// Options that sign only with the key that `--key` names.
package protocol NamedKeySigning: Signing {
  var key: KeyOption { get }
}

extension NamedKeySigning {
  package func publicKey() throws -> PublicKey { try KeyLocator(socket: submit.socket.socket).publicKey(key.key) }
  package func openKey() throws -> any KeyHolder { try key.open(socket: submit.socket.socket) }
}

/// For what a delegated key may do too.
package struct SigningOptions: NamedKeySigning {
  @OptionGroup package var key: KeyOption
  @OptionGroup var chosen: PrincipalOption
  @OptionGroup package var submit: SubmitOptions

  package init() {}

  package func principal(of signer: PublicKey) throws -> AccountID? {
    try chosen.account(socket: submit.socket.socket, key: signer)
  }
}

/// For what only an account's own key may do.
package struct OwnerSigningOptions: NamedKeySigning {
  @OptionGroup package var key: KeyOption
  @OptionGroup package var chosen: SubAccountOption
  @OptionGroup package var submit: SubmitOptions

  package init() {}

  package func principal(of signer: PublicKey) -> AccountID? { chosen.account(of: AccountID(signer)) }
}

/// For what a key does in its own name, and for none of its sub-accounts.
package struct KeySigningOptions<Node: NodeChoice>: NamedKeySigning {
  @OptionGroup package var key: KeyOption
  @OptionGroup package var submit: SubmitArguments<Node>

  package init() {}

  package func principal(of signer: PublicKey) -> AccountID? { nil }
}

/// For the listing authority and the risk manager.
package typealias RoleSigningOptions = KeySigningOptions<LocalSocketOption>

extension Signing {
  package var duration: Duration { submit.timeout.timeout.duration }

  /// That the key signs for, without opening the key.
  package func account() throws -> AccountID {
    let key = try publicKey()
    return try principal(of: key) ?? AccountID(key)
  }

  package func terms() async throws -> NetworkTerms { try await submit.terms() }

  /// Signs what `actions` makes of the network's terms, and submits it. `hints` replace the node's.
  /// A command that has opened the key passes it as `opened`, so that its password is asked for once. One that has read the
  /// terms passes them too.
  package func send(
    with opened: (any KeyHolder)? = nil, terms known: NetworkTerms? = nil, mode: TransactionMode = .allOrNothing,
    clientID: UInt64? = nil,
    seal: SealOptions? = nil,
    hints: [RejectionCode: String] = [:],
    adding: (ReceiptDocument) async -> ReceiptFacts = { _ in ReceiptFacts() },
    _ actions: (NetworkTerms) async throws -> [Action]
  ) async throws {
    let opened = try opened ?? openKey()
    let terms = if let known { known } else { try await submit.terms(isSealed: seal?.sealed == true) }
    let actions: [Action] = try await actions(terms)
    let account: AccountID? = try principal(of: opened.publicKey)
    var result = try await submit.submit(
      actions, key: opened, account: account, mode: mode, clientID: clientID, terms: terms, seal: seal)
    if let hint = result.rejection.flatMap({ hints[$0] }) { result.failure?.hint = hint }
    try await submit.report(
      result,
      figures: RejectionFigures(
        api: submit.socket.api, terms: terms, account: account ?? AccountID(opened.publicKey), actions: actions,
        isSealed: seal?.sealed == true),
      adding: adding)
  }
}
