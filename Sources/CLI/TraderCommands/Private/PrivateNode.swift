// The node from which a command reads a private book, and the wallets that go with it.

import APIModel
import ArgumentParser
import BookWallet
import Books
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import Sodium
import ZeroKnowledge

/// For the commands that send no transaction of their own.
struct PrivateNodeOptions: ParsableArguments {
  @OptionGroup var wallet: WalletOption
  @OptionGroup var socket: SocketOption
  @OptionGroup var pin: PinOptions
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func connect(to api: NodeAPI? = nil) async throws -> PrivateNode {
    try await PrivateNode(api: api ?? pin.api(socket), timeout: timeout.timeout, wallet: wallet.directory)
  }

  func print(_ document: some Encodable, _ screen: String) {
    if json.json {
      Terminal.output.line(JSONText.render(document))
    } else {
      Terminal.output.show(screen)
    }
  }
}

struct PrivateNode {
  let api: NodeAPI
  let terms: NetworkTerms
  let timeout: Seconds
  /// A node on this machine is the user's own; a remote one may be the other party's.
  let isLocal: Bool
  private let wallet: String

  init(api: NodeAPI, timeout: Seconds, wallet: String) async throws {
    self.api = api
    self.timeout = timeout
    self.wallet = wallet
    terms = try await NetworkTerms.load(from: api, timeout: timeout.duration)
    isLocal = api.client.endpoint.socketPath != nil
  }

  func state(of book: BookID) async throws -> BookState { try await api.privateBook(book, timeout: timeout.duration) }

  func member(of book: BookID) -> MemberWallet {
    MemberWallet(directory: wallet, chain: terms.chain, book: book, trustsNode: isLocal)
  }

  func client(of book: BookID) -> ClientWallet {
    ClientWallet(directory: wallet, chain: terms.chain, book: book, trustsNode: isLocal)
  }

  /// The marks of the listed instruments by name; none if the node does not answer. It reads all, so that the node does not
  /// learn which are traded.
  func marks() async -> [String: Price] {
    let path = RequestPath("instruments").with("consistency", "local")
    let listed = try? await api.read(InstrumentsDocument.self, at: path, timeout: .seconds(2))
    var marks: [String: Price] = [:]
    for instrument in listed?.instruments ?? [] {
      marks[instrument.name] = instrument.markPrice.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) }
    }
    return marks
  }
}

/// For the commands that send one request. Only an account's own key can, so there is no delegation.
struct PrivateRequestOptions: ParsableArguments {
  @OptionGroup var key: KeyOption
  @OptionGroup var submit: SubmitOptions

  var locator: KeyLocator { KeyLocator(socket: submit.socket.socket) }

  /// Without opening the key.
  func publicKey() throws -> PublicKey { try locator.publicKey(key.key) }

  func connect(wallet: String = WalletFolder.standardDirectory) async throws -> PrivateNode {
    try await PrivateNode(api: submit.api(), timeout: submit.timeout.timeout, wallet: wallet)
  }

  /// Prints the receipt, with what `facts` says of a request that was executed at a height. `reasons` replaces the
  /// sentences of rejection codes that other systems share.
  func send(
    _ action: BookAction, on node: PrivateNode, reasons: [RejectionCode: String] = [:],
    facts: (Height) async -> ReceiptFacts = { _ in ReceiptFacts() }
  ) async throws {
    var submission: NodeAPI.Submission = try await submit.submit(
      [.port(action.request)], key: try key.open(socket: submit.socket.socket), account: nil, mode: .allOrNothing,
      clientID: nil, terms: node.terms, seal: nil)
    if let code: RejectionCode = submission.rejection, let reason: String = reasons[code] {
      submission.receipt.error = ErrorDocument.Detail(code: code.name, message: reason, hint: "")
      submission.failure = CommandFailure(.failed, "rejected: \(reason)")
    }
    var added = ReceiptFacts()
    if submission.failure == nil, let height: Height = submission.height { added = await facts(height) }
    try await submit.report(submission) { _ in added }
  }
}
