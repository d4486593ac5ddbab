// `novation submit`: canonical bytes that are signed already, or actions in JSON to sign.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import Sodium

struct SubmitCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "submit", abstract: "Submit a transaction from a file.",
    discussion: """
      The file contains either a signed transaction in its canonical encoding (raw or hexadecimal) or, with \
      --key, JSON actions to sign:
        {"mode": "allOrNothing", "actions": [
          {"type": "place", "instrument": "BTC-27MAR26-100000-C", "side": "buy",
           "quantity": "0.5", "price": "1250.25", "postOnly": true},
          {"type": "cancel", "order": "17"}]}
      An action's type is \(ActionDocument.types). The type link places linked orders, such as a bracket. What \
      `novation link` sends to another network has the type interchain. An amend changes only what it names: the price, a \
      trigger's level, and the remaining quantity or a total that includes what has filled. Instead of an instrument, a place can give a spread's \
      "legs", each with its instrument and ratio.

      A signed transaction may have been sent before. If this attempt is refused, its outcome is therefore unknown \
      (exit code 4), unless the node shows that it never executes.

      With --sealed, the file contains JSON actions of the types place, trigger, link, amend and cancel, or a signed \
      envelope. The document's own clientId and mode stay public.
      """)

  @Argument(help: "File, or - for standard input.", completion: .file()) var file: String
  @Option(help: "Key to sign JSON actions with.", completion: .file()) var key: String?
  @OptionGroup var password: PasswordOption
  @OptionGroup var principal: PrincipalOption
  @OptionGroup(title: SealOptions.title) var seal: SealOptions
  @OptionGroup var options: SubmitOptions

  func validate() throws { try seal.validate(with: options) }

  func run() async throws {
    let input: InputFile = try InputFile(file, limit: SubmitFile.bytesMax)
    switch try SubmitFile(input.bytes, name: input.name) {
    case .actions(let document): try await signAndSubmit(document, input.name)
    case .signed(let decoded, let bytes):
      let signed: SignedTransaction = SignedTransaction(bytes: bytes)
      try await options.report(
        seal.sealed
          ? try await seal.submit(signed, decoded: decoded, from: input.name, options)
          : try await submit(signed, for: decoded.chain))
    }
  }

  private func submit(_ signed: SignedTransaction, for chain: Digest) async throws -> NodeAPI.Submission {
    var result = try await options.submit(signed)
    if let refusal = result.refusal, refusal.receipt.error?.code == "malformed",
      (try? await options.api().isUnrelated(to: chain, timeout: options.timeout.timeout.duration)) == true
    {
      (result.receipt, result.failure) = (refusal.receipt, refusal.failure)
    }
    return result
  }

  private func signAndSubmit(_ document: JSONValue, _ name: String) async throws {
    guard let key else {
      throw CommandFailure(.usage, "\(name) contains unsigned JSON actions: give --key to sign them")
    }
    var access = KeyOption()
    access.key = key
    access.password = password
    let opened = try access.open(socket: options.socket.socket)
    let terms = try await options.terms(isSealed: seal.sealed)
    let isEncrypted = ActionDocument.encryptsDestinations(document["actions"]?.array ?? [], terms: terms)
    let cipher = isEncrypted ? try await options.destinationCipher(for: opened) : nil
    let account = try principal.account(socket: options.socket.socket, key: opened.publicKey)
    let directory = ComboDirectory(
      api: try options.api(isSealed: seal.sealed), terms: terms, key: opened, account: account,
      timeout: options.timeout.timeout.duration)
    let named =
      seal.sealed ? document : try await ActionDocument.namingCombos(in: document, terms: terms, directory: directory)
    let entered = try ActionDocument(named, terms: terms, cipher: cipher).suited(to: options.knownRules)
    var actions = try await entered.withExitDefaults(
      of: account ?? AccountID(opened.publicKey), at: options.api(isSealed: seal.sealed), terms: terms,
      isSealed: seal.sealed, timeout: options.timeout.timeout.duration)
    if !seal.sealed {
      actions = try await actions.withKeptProtections(
        of: account ?? AccountID(opened.publicKey), at: options.api(isSealed: false), terms: terms,
        timeout: options.timeout.timeout.duration)
    }
    try await options.depositGuard?.check(document["actions"]?.array ?? [])
    try MisleadingValues.refuse(in: document)
    try await options.checkVaultWithdrawals(in: actions.actions, terms: terms)
    try await options.report(
      try await options.submit(
        actions.actions, key: opened,
        account: account, mode: actions.mode, clientID: actions.clientID, terms: terms, seal: seal))
  }
}
