// How the link commands name a link and a network, and how they sign and report.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Interchain
import InterchainServices
import Platform
import Primitives
import Sodium

struct LinkArgument: ParsableArguments {
  private static let digitsMin: Int = 4

  @Argument(help: "Link ID, or at least its first \(digitsMin) digits.", transform: Self.digits) var link: String

  func validate() throws {
    guard (Self.digitsMin...64).contains(link.utf8.count), link.allSatisfy({ $0.isASCII && $0.isHexDigit }) else {
      throw ValidationError(
        "\"\(printable(String(link.prefix(80))))\" is not a link: give \(Self.digitsMin) to 64 hexadecimal digits.")
    }
  }

  /// A shortened ID still has enough of its first digits.
  @Sendable private static func digits(_ text: String) -> String {
    TypedID.isShortened(text) ? String(text.prefix { $0 != "." }) : TypedID.digits(text)
  }

  func resolve(at api: NodeAPI, timeout: Duration) async throws(CommandFailure) -> LinkID {
    let prefix: String = link.lowercased()
    if let id: LinkID = LinkID(hex: prefix) { return id }
    let found: [LinkID] = try await api.linkDirectory(timeout: timeout).map(\.id).filter { $0.hex.hasPrefix(prefix) }
    guard found.count == 1 else {
      throw found.isEmpty
        ? CommandFailure(.failed, "no link begins with \(prefix)", hint: "see `novation link list`")
        : CommandFailure(.failed, "\(found.count) links begin with \(prefix)", hint: "give more digits")
    }
    return found[0]
  }
}

/// CHAIN:KEY.
struct NetworkIdentity: TypedArgument, Equatable, CustomStringConvertible {
  let chain: Digest
  let groupKey: PublicKey

  init(chain: Digest, groupKey: PublicKey) { (self.chain, self.groupKey) = (chain, groupKey) }

  init(typed text: String) throws(TypedValueError) {
    let parts: [String] = text.lowercased().split(separator: ":", omittingEmptySubsequences: false).map {
      TypedID.digits(String($0))
    }
    guard parts.count == 2, let chain: Digest = Digest(hex: parts[0]), let key: PublicKey = PublicKey(hex: parts[1])
    else {
      throw TypedValueError(
        text, "is not CHAIN:KEY with 64 hexadecimal digits each; `novation link identity` prints that of a node")
    }
    self.init(chain: chain, groupKey: key)
  }

  init(of api: NodeAPI, timeout: Duration) async throws(CommandFailure) {
    let status = try await api.read(StatusDocument.self, at: RequestPath("status"), timeout: timeout)
    guard let chain: Digest = Digest(hex: status.chainId) else {
      throw NodeAPI.failure(.malformed("/v1/status lacks chainId"))
    }
    guard let key: PublicKey = status.groupKey.flatMap({ PublicKey(hex: $0) }) else {
      throw CommandFailure(.failed, "the network has no group key yet", hint: "try again in a few seconds")
    }
    self.init(chain: chain, groupKey: key)
  }

  var description: String { "\(chain.hex):\(groupKey.hex)" }
}

/// An opened key and its node, for one link request.
struct LinkSigner {
  private let options: SubmitOptions
  private let key: any KeyHolder
  let account: AccountID
  let terms: NetworkTerms

  init(_ signing: OwnerSigningOptions) async throws {
    try await self.init(signing.key, subaccount: signing.chosen.subaccount, signing.submit)
  }

  init(_ keyOption: KeyOption, subaccount: UInt8? = nil, _ options: SubmitOptions) async throws {
    self.options = options
    key = try keyOption.open(socket: options.socket.socket)
    let main: AccountID = AccountID(key.publicKey)
    account = subaccount.map { AccountID(subAccount: $0, of: main) } ?? main
    terms = try await options.terms()
  }

  var api: NodeAPI { options.socket.api }
  var timeout: Duration { options.timeout.timeout.duration }

  func rules() async throws -> ProtocolRules {
    ProtocolRules(version: try await api.progress(timeout: timeout).protocolVersion)
  }

  func account(named name: String) throws -> AccountID { try KeyLocator(socket: options.socket.socket).account(name) }

  /// The link with the time of the block at which it was read.
  func read(_ argument: LinkArgument) async throws -> (id: LinkID, link: Link, time: Timestamp) {
    let id: LinkID = try await argument.resolve(at: api, timeout: timeout)
    let (link, _, time): (Link, Height, Timestamp) = try await api.link(id, timeout: timeout)
    return (id, link, time)
  }

  func submit(_ action: LinkAction, clientID: UInt64? = nil) async throws -> NodeAPI.Submission {
    try await options.submit(
      [.port(action.request)], key: key, account: account, mode: .allOrNothing, clientID: clientID, terms: terms,
      seal: nil)
  }

  /// Prints the receipt. A success also gets `members` in JSON and `facts` on the screen. A rejection gets the advice that
  /// `explain` has for its code, in place of the node's general hint.
  func report(
    _ submission: NodeAPI.Submission, members: (any Encodable)? = nil, facts: Facts? = nil,
    explain: (RejectionCode) async -> String? = { _ in nil }
  ) async throws {
    var result: NodeAPI.Submission = submission
    var figures: RejectionFigures? = RejectionFigures(
      api: api, terms: terms, account: account, actions: [], isSealed: false)
    if let code: RejectionCode = result.rejection, let advice: String = await explain(code) {
      result.failure?.hint = advice
      figures = nil
    }
    try await options.report(result, figures: figures) { _ in ReceiptFacts(members: members) }
    if let facts, !options.json.json { Terminal.output.show("\n" + facts.render(style: Terminal.output.style)) }
  }
}
