// The node's API as commands use it: documents in and out, and every way to fail turned into an exit code and a
// sentence.

public import APIModel
import ClearingModel
public import Platform
public import Primitives
import Verifier
import Wire

public struct NodeAPI: Sendable {
  /// How long a write waits: for finality, for its certificate, not at all, or until an envelope is in the queue.
  public enum Wait: String, Sendable { case final, proven, accepted, queued }

  public let client: HTTPClient
  /// What the user has said of the network. Terms and proven receipts are checked against it.
  public let pin: NetworkPin?
  /// Takes the place of a group key that was not given, if the node is remote.
  public var remembered: RememberedNetwork?
  /// Whether an outcome counts only with its proof, whatever a submission waits for.
  public var provesReceipts: Bool = false
  /// Whether a proof brings all successions, so that others can verify it under any earlier key. Otherwise it has only the new ones.
  public var wantsWholeProofs: Bool = false
  /// How the caller turns verification off, for hints.
  public var proofOverride: String = "--no-proven"
  /// The time for the nonces and expiries of the requests that this signs.
  public var now: @Sendable () -> Timestamp = { Clock.wall }
  /// Asked with each read. Nil where the node's release does not matter, or has been checked.
  public var releaseCheck: ReleaseCheck?
  /// False for a caller that cannot use a stale state, so that no hint suggests one.
  public var suggestsLocalReads: Bool = true

  public init(socket: String) { self.init(client: HTTPClient(socket: socket)) }

  public init(client: HTTPClient, pin: NetworkPin? = nil) {
    self.client = client
    self.pin = pin
  }

  /// The document at `path`, as one of the API's types.
  public func read<Document: Decodable>(_ type: Document.Type, at path: RequestPath, timeout: Duration)
    async throws(CommandFailure) -> Document
  {
    let bytes = try await body(.get(Self.limited(path, timeout)), timeout)
    do {
      return try JSONText.read(type, bytes)
    } catch {
      throw Self.failure(.malformed("\(error)"))
    }
  }

  /// An account as the node reports it.
  public func account(_ id: AccountID, timeout: Duration) async throws(CommandFailure) -> AccountDocument {
    try await read(AccountDocument.self, at: RequestPath("accounts", id.hex), timeout: timeout)
  }

  static func limited(_ path: RequestPath, _ timeout: Duration) -> String {
    path.with("timeout", String(min(300, max(1, timeout.components.seconds)))).description
  }

  /// What the node makes of a feeder's lines.
  public func publish(_ lines: [[UInt8]], timeout: Duration) async throws(CommandFailure) -> FeedDocument {
    let path = RequestPath("oracle", "lines").description
    let body = Array(lines.joined(separator: [0x0a]))
    let request = HTTPRequest.post(path, contentType: "application/x-ndjson", body: body)
    return try NodeAnswer<FeedDocument>(await self.body(request, timeout)).document
  }

  /// Of a reply with status 200.
  func body(_ request: HTTPRequest, _ timeout: Duration) async throws(CommandFailure) -> [UInt8] {
    let reply: HTTPReply
    do {
      reply = try await sendPatiently(request, timeout)
    } catch {
      throw Self.failure(error)
    }
    try await releaseCheck?.require(of: client)
    guard reply.status == 200 else {
      var refusal = Self.refusal(reply)
      if refusal.code == "noQuorum", !suggestsLocalReads {
        refusal.failure.hint = "see `novation status`"
      }
      throw refusal.failure
    }
    return reply.body
  }

  /// Repeats a request that was refused with a Retry-After, for as long as `timeout` allows.
  public func sendPatiently(_ request: HTTPRequest, _ timeout: Duration) async throws(ClientError) -> HTTPReply {
    let deadline: ContinuousClock.Instant = .now + timeout
    var left: Duration = timeout
    while true {
      // As in `submit`, the node should be the one to say that time is up, and what it waited for.
      let reply: HTTPReply = try await client.send(request, timeout: left + .seconds(1))
      guard [429, 503].contains(reply.status), let pause = reply.retryAfter.map({ Duration.seconds(max(1, $0)) }),
        .now + pause < deadline, (try? await Task.sleep(for: pause)) != nil
      else { return reply }
      left = max(.zero, deadline - .now)
    }
  }

  /// Sends canonical bytes of a signed transaction and waits. Never throws what happened away: where the outcome is not
  /// known, the receipt says "unknown" and the failure has exit code 4, or 3 without a connection. `isFirstAttempt`: nobody
  /// has sent these bytes to this network before.
  public func submit(
    _ bytes: [UInt8], hash: Digest, wait: Wait, timeoutSeconds: Int64, isFirstAttempt: Bool = false
  ) async -> Submission {
    let wait: Wait = provesReceipts && wait == .final ? .proven : wait
    let key: TrustedKey?
    var knownKey: PublicKey?
    do {
      key = wait == .proven ? try await receiptKey(timeout: .seconds(timeoutSeconds)) : nil
      if provesReceipts, !wantsWholeProofs { knownKey = try key?.newest() }
    } catch {
      let code = error.code == .unreachable ? "unreachable" : "unproven"
      return Self.unsent(hash, error, code: code, isFirstAttempt: isFirstAttempt)
    }
    let path = RequestPath("transactions").with("wait", wait.rawValue).with("timeout", String(timeoutSeconds))
    var request = HTTPRequest.post(path.description, contentType: "application/octet-stream", body: bytes)
    request.knownKey = knownKey
    do {
      // The node should be the one to say that time is up: it knows more than a closed connection does.
      let reply = try await client.send(request, timeout: .seconds(timeoutSeconds + 2))
      let verdict = SubmissionVerdict(reply, to: hash)
      if case .malformedReceipt(let fault) = verdict { return Self.unknown(hash, "the receipt is malformed: \(fault)") }
      guard case .receipt(let receipt) = verdict else {
        return Self.submission(verdict, reply, hash: hash, isFirstAttempt: isFirstAttempt)
      }
      if provesReceipts, wait != .proven, !receipt.claimsNoOutcome {
        // The node knew the outcome at once. The same bytes execute at most once, and now bring its proof.
        return await submit(bytes, hash: hash, wait: .proven, timeoutSeconds: timeoutSeconds)
      }
      let result =
        if let key {
          await verified(
            reply.body, naming: receipt, of: bytes, hash: hash, under: key, timeout: .seconds(timeoutSeconds))
        } else {
          Self.judge(receipt, received: reply.body)
        }
      return Self.doubting(result, of: bytes, hash: hash, isFirstAttempt: isFirstAttempt)
    } catch {
      guard !error.mayHaveBeenSent else { return Self.unknown(hash, error.description) }
      return Self.unsent(hash, Self.failure(error), code: "unreachable", isFirstAttempt: isFirstAttempt)
    }
  }

  /// For an attempt that did not leave this process.
  static func unsent(_ hash: Digest, _ failure: CommandFailure, code: String, isFirstAttempt: Bool)
    -> Submission
  {
    var failure = failure
    if code != "unreachable", !isFirstAttempt { failure.code = .unknown }
    let receipt = receipt(hash, isFirstAttempt ? "rejected" : "unknown", code: code, failure)
    return Submission(receipt: receipt, failure: failure, isWorthRepeating: code == "unreachable")
  }

  /// Unknown in place of a receipt that settles nothing.
  private static func doubting(_ result: Submission, of bytes: [UInt8], hash: Digest, isFirstAttempt: Bool)
    -> Submission
  {
    if let doubt = SubmissionVerdict.doubt(about: result.receipt, of: bytes, hash: hash, isFirstAttempt: isFirstAttempt)
    {
      return unknown(hash, doubt, isWorthRepeating: false)
    }
    guard let first = SubmissionVerdict.earlierUse(in: result.receipt, of: bytes) else { return result }
    var receipt = result.receipt
    receipt.status = "unknown"
    receipt.proof = nil
    let failure = CommandFailure(
      .unknown, "outcome unknown: an earlier transaction has used this client ID, and may have executed",
      hint: "see `novation query transaction \(first.hex)`")
    return Submission(receipt: receipt, failure: failure)
  }

  /// What the receipt's proof says in place of what the node says.
  private func verified(
    _ claimed: [UInt8], naming receipt: ReceiptDocument, of bytes: [UInt8], hash: Digest, under key: TrustedKey,
    timeout: Duration
  ) async -> Submission {
    do {
      let sent = try WireReader.decode(Transaction.self, from: bytes)
      // A repeated client ID is answered with the receipt of another transaction.
      let subject = Digest(hex: receipt.transaction) ?? hash
      let proof = try await receiptProof(in: claimed, of: subject, chain: sent.chain, under: key, timeout: timeout)
      return Self.judge(try proof.receipt(answering: sent, hash: hash))
    } catch {
      return Self.unknown(hash, "the receipt is not proven: \(printable(String(describing: error)))")
    }
  }

  private static func judge(_ receipt: ReceiptDocument, received: [UInt8]? = nil) -> Submission {
    guard receipt.status == "rejected" else { return Submission(receipt: receipt, received: received, failure: nil) }
    let reason = printable(receipt.error?.refusalMessage ?? "no reason given")
    let failure = CommandFailure(.failed, "rejected: \(reason)", hint: receipt.error.flatMap(hint))
    return Submission(receipt: receipt, received: received, failure: failure)
  }

  /// For a reply that is no receipt.
  private static func submission(_ verdict: SubmissionVerdict, _ reply: HTTPReply, hash: Digest, isFirstAttempt: Bool)
    -> Submission
  {
    let (code, failure) = refusal(reply)
    let rejected = receipt(hash, "rejected", code: code, failure)
    var result = Submission(receipt: rejected, failure: failure)
    if case .unknown = verdict {
      result = unknown(hash, failure.message)
    } else {
      if case .attemptRefused = verdict, !isFirstAttempt {
        // A node that is only behind will be able to tell.
        result = unknown(
          hash, "\(failure.message); if it was sent before, that attempt may have executed",
          isWorthRepeating: code == "expired")
      }
      result.refusal = (rejected, failure)
      if [429, 503].contains(reply.status) { result.isWorthRepeating = true }
    }
    result.retryAfter = reply.retryAfter.map { .seconds($0) }
    return result
  }

  private static func hint(_ error: ErrorDocument.Detail) -> String? {
    let hint = error.refusalHint
    guard !hint.isEmpty else { return nil }
    // The node speaks of its API's parameters; here they are options.
    return printable(hint).replacing("consistency=local", with: "--consistency local")
  }

  static func unknown(_ hash: Digest, _ reason: String, isWorthRepeating: Bool = true) -> Submission {
    let failure = CommandFailure(
      .unknown, "outcome unknown: \(reason)",
      hint: """
        check with `novation query transaction \(hash.hex)`; if it had a client ID, it is safe to \
        retry with that for 3 minutes
        """)
    return Submission(
      receipt: receipt(hash, "unknown", code: "unknown", failure), failure: failure, isWorthRepeating: isWorthRepeating)
  }

  /// A receipt for what no node has written one for.
  private static func receipt(_ hash: Digest, _ status: String, code: String, _ failure: CommandFailure)
    -> ReceiptDocument
  {
    var receipt = ReceiptDocument(accepted: hash)
    receipt.status = status
    receipt.error = ErrorDocument.Detail(code: code, message: failure.message, hint: failure.hint ?? "")
    return receipt
  }

  /// What a reply other than 200 means: the node's error document, or else what a proxy's status says.
  public static func refusal(_ reply: HTTPReply) -> (code: String, failure: CommandFailure) {
    guard let error = reply.nodeError else {
      return ("http\(reply.status)", foreignRefusal(reply))
    }
    let exit: CommandFailure.Code = error.code == "unknown" ? .unknown : .failed
    return (printable(error.code), CommandFailure(exit, printable(error.message), hint: hint(error)))
  }

  private static func foreignRefusal(_ reply: HTTPReply) -> CommandFailure {
    let answered: String = "the server answered with status \(reply.status)"
    switch reply.status {
    case 300..<400:
      let location: String = reply.headers["location"].map { " to \(printable(String($0.prefix(200))))" } ?? ""
      return CommandFailure(.failed, "the server redirects\(location)", hint: "give the node's final URL")
    case 400 where reply.asksForTLS:
      return CommandFailure(.failed, "the server expects TLS on this port", hint: "use https:// in the URL")
    case 413: return CommandFailure(.failed, "\(answered): the request is too large")
    case 429:
      return CommandFailure(
        .failed, "\(answered): too many requests", hint: "retry in \(max(1, reply.retryAfter ?? 1)) s")
    case 502...:
      return CommandFailure(
        .unreachable, "the proxy got no answer from its node (status \(reply.status))",
        hint: "retry later, or try another node")
    default: return CommandFailure(.failed, answered, hint: notANode)
    }
  }

  private static let notANode: String = "check that the socket or URL belongs to a Novation node"

  /// The exit code and sentence for a request that got no answer.
  public static func failure(_ error: ClientError) -> CommandFailure {
    switch error {
    case .cannotConnect(let endpoint, let reason):
      CommandFailure(
        .unreachable, "cannot reach a node at \(endpoint): \(reason)",
        hint: endpoint.socketPath == nil
          ? "check the URL's scheme, host and port"
          : "start a node (`novation devnet up` for a local network) or give --socket")
    case .badCertificate:
      CommandFailure(
        .unreachable, error.description, hint: "check the URL; for a private certificate authority, give --ca-file")
    case .timedOut, .connectionLost, .interrupted:
      CommandFailure(.unreachable, error.description, hint: "check the node's log, or try another node")
    case .tooLarge, .malformed:
      CommandFailure(.failed, error.description, hint: notANode)
    }
  }
}
