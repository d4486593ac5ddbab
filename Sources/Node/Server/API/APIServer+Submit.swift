// Writes: a signed transaction in, a receipt out.

import APIModel
import Clearing
import Execution
import FoundationEssentials
import HTTPTypes
import Hummingbird
import Ledger
import NIOCore
import Node
import Platform
import Primitives
import Replica
import SealQueue
import Sodium
import Storage
import Wire

extension APIServer {
  enum Wait: String { case final, accepted, queued, proven }

  /// Canonical bytes, or `{"transaction": "hex of them"}`. `screen` may refuse the transaction, given its length.
  func submit(_ request: Request, screen: Listener.Screen) async throws -> Response {
    let wait = try wait(request)
    let timeout = try request.uri.queryParameters.timeout ?? Self.submitTimeout
    let bytes = try await transactionBytes(request)
    try Self.checkSize(bytes.count)
    let input = TransactionCheck.run(bytes, chain: info.chain, scheme: .ed25519, rules: host.rules)
    try await screen(input, bytes.count)
    return APIResponse.response(try await submit(bytes, input, wait: wait, timeout: timeout))
  }

  /// Whether `submit` would hand a transaction that waits for finality straight to the replica.
  func isAdmissible(_ input: TransactionInput, _ bytes: [UInt8]) -> Bool {
    if host.haveBlocksStopped { return false }
    do {
      try check(input, bytes)
      if AnchorGuard(host, info)?.concerns(input.transaction?.actions ?? []) == true { return false }
      if UpgradeGuard.concerns(input.transaction?.actions ?? [], under: host.rules) { return false }
      return try host.store.place(of: input.hash) == nil
    } catch {
      return false
    }
  }

  func submit(_ bytes: [UInt8], _ input: TransactionInput, wait: Wait, timeout: Int64) async throws -> JSONReply {
    // ANSWER-4: only a halt is worth a visit to the replica's loop. Otherwise the next block answers a repetition.
    var view: LedgerView?
    if input.signatureValid, host.haveBlocksStopped { view = try? await finalLedger() }
    // ANSWER-1: what has executed gets its receipt, however late it comes again.
    if let known = try await earlierAnswer(to: input, in: view) { return try await respond(known, wait: wait) }
    // An envelope that has joined the queue gets its receipt whether or not it has expired since.
    if let pending = try await pendingEnvelope(input) {
      if wait == .accepted || wait == .queued { return try await conclude(.queued(pending), of: input, wait: wait) }
      return try await execute(bytes, input, wait: wait, timeout: timeout)
    }
    do {
      try check(input, bytes)
      if let anchor = AnchorGuard(host, info), let transaction = input.transaction,
        let obstacle = try await anchor.obstacle(to: transaction.actions, by: transaction.signer)
      {
        throw APIError(.conflict, obstacle.code, "this change could close the shard", hint: obstacle.message)
      }
      if let transaction = input.transaction,
        let obstacle = try await UpgradeGuard.obstacle(to: transaction.actions, by: transaction.signer, host)
      {
        throw APIError(.conflict, UpgradeGuard.code, "this upgrade could halt the chain", hint: obstacle)
      }
      // Nobody hears what becomes of it, so it is not taken where nothing can.
      if wait == .accepted, try await !isInQuorum() {
        throw APIError(
          .serviceUnavailable, "noQuorum",
          "too few validators are connected to expect that the transaction becomes final",
          hint: "Use another node, or see `novation status` for the cause: the same bytes execute at most once.")
      }
    } catch {
      if input.signatureValid { await host.flushLedger() }
      // The ledger's time is read before the receipt, so that a transaction without one is in no block up to that time.
      let ledgerTime: Timestamp = try host.store.head()?.timestamp ?? .min
      let isQueued: Bool = try storedEnvelope(input.hash) != nil
      if input.signatureValid, let known = try await earlierAnswer(to: input, in: try? await finalLedger()) {
        return try await respond(known, wait: wait)
      }
      if try await mayExecute(input, after: ledgerTime) || isQueued { throw APIError.unknown(input.hash) }
      throw noting(ledgerTime, in: error, of: input)
    }
    if wait == .accepted {
      switch await host.hand(bytes, input, timeout: Self.submitTimeout) {
      case .refused(let refusal)?: throw APIError(refusal)
      case .unknown?: throw APIError.unknown(input.hash)
      case .final?, .queued?, nil: break
      }
      return JSONReply(ReceiptDocument(accepted: input.hash), status: .accepted)
    }
    guard wait == .proven else { return try await execute(bytes, input, wait: wait, timeout: timeout) }
    // The request overtakes the transaction, so that its own block is signed.
    return try await host.withCertificates { try await execute(bytes, input, wait: wait, timeout: timeout) }
  }

  private func execute(_ bytes: [UInt8], _ input: TransactionInput, wait: Wait, timeout: Int64) async throws
    -> JSONReply
  {
    let (outcome, stops) = await host.submit(
      bytes, input, timeout: timeout, untilQueued: wait == .queued,
      inspect: { [host] in StopWarnings.find(after: $0, of: input, host) })
    return try await conclude(outcome, of: input, wait: wait, stops: stops)
  }

  func conclude(_ outcome: SubmitOutcome, of input: TransactionInput, wait: Wait, stops: [StopWarningDocument] = [])
    async throws -> JSONReply
  {
    switch outcome {
    case .final(let receipt):
      // The same bytes may have been on their way through another node: then these were executed, and only their repetition
      // was refused.
      if receipt.outcome.mayRefuseCopy {
        guard var first = try await firstReceipt(input.hash, by: receipt.height) else {
          throw APIError.unknown(input.hash)
        }
        // No copy came first, so this rejection is the outcome, and gets the advice that a stored receipt lacks.
        if first.height == receipt.height, first.index == receipt.index {
          first.error = try await explainer.document(receipt, of: input.transaction, api: self).error
        }
        return try await respond(first, wait: wait)
      }
      if let first = receipt.outcome.duplicateOf, let document = try await firstReceipt(first, repeatedBy: input) {
        return try await respond(document, wait: wait)
      }
      try requireFirstUse(of: receipt.outcome, by: input.transaction, in: host.store)
      var document = try await explainer.document(receipt, of: input.transaction, api: self)
      if !stops.isEmpty { document.stopWarnings = stops }
      return try await respond(document, wait: wait)
    case .queued(let pending): return JSONReply(ReceiptDocument(pending), status: .accepted)
    case .refused(let refusal): throw APIError(refusal)
    case .unknown:
      // ANSWER-2: it may have reached the ledger between the look there and the submission, or be final above it (ANSWER-4).
      guard let known = try await earlierAnswer(to: input, in: try? await finalLedger()) else {
        throw APIError.unknown(input.hash)
      }
      return try await respond(known, wait: wait)
    }
  }

  /// ANSWER-1: whether this node took the transaction before, and a block after `ledgerTime` can still execute it.
  private func mayExecute(_ input: TransactionInput, after ledgerTime: Timestamp) async throws -> Bool {
    guard input.signatureValid, let expiry = input.transaction?.expiry, expiry > ledgerTime else { return false }
    let hash: Digest = input.hash
    return try await host.readSpeculative { $0.mayExecute(hash) }
  }

  /// ANSWER-3: adds to a refusal what it proves about other attempts. The ledger has no receipt up to `ledgerTime`.
  private func noting(_ ledgerTime: Timestamp, in error: any Error, of input: TransactionInput) -> any Error {
    guard var refusal = error as? APIError, let transaction = input.transaction, transaction.chain == info.chain
    else { return error }
    let drawn = Nonce.time(of: transaction.nonce)
    let lastChance = min(transaction.expiry, drawn.saturatingAdding(Limits.nonceLifetime))
    let pruned = input.signatureValid ? prunedHint(nonceTime: drawn) : nil
    if !input.signatureValid || ledgerTime > lastChance && pruned == nil {
      refusal.neverExecutes = input.hash
    } else if refusal.code == "expired" {
      refusal.hint = pruned ?? Self.ledgerBehindHint
    }
    return refusal
  }

  private static let ledgerBehindHint: String =
    "This node's ledger has not reached the end of the transaction's validity period yet."
    + " If you sent it earlier, send the same bytes again in a moment to learn whether it executed."

  private static let historyMissingHint: String =
    "This node's history does not cover the transaction's validity period."
    + " If you sent it earlier, check on a node with more history whether it executed before you sign a new one."

  /// ANSWER-1: a missing receipt proves nothing if a block that could have executed the transaction is pruned.
  func prunedHint(nonceTime: Timestamp) -> String? {
    let earliest: Timestamp = nonceTime.subtracting(Limits.nonceAhead) ?? .min
    do {
      guard let first = try host.store.firstHeight(), first > info.genesis.base else { return nil }
      // A block that has been pruned this moment, or is damaged, shows nothing.
      return try host.store.block(at: first)?.timestamp ?? .max > earliest ? Self.historyMissingHint : nil
    } catch {
      return Self.historyMissingHint
    }
  }

  /// ANSWER-3: a rejection as a repetition says nothing about the request, unless this node has the blocks to look for its
  /// first use.
  func requireFirstUse(of outcome: TransactionOutcome, by transaction: Transaction?, in ledger: any LedgerStore) throws
  {
    if outcome.mayRefuseCopy, let nonce = transaction?.nonce, let hint = prunedHint(nonceTime: Nonce.time(of: nonce)) {
      throw APIError(.serviceUnavailable, "unknown", "an earlier copy of the transaction may have executed", hint: hint)
    }
    guard let first = outcome.duplicateOf, transaction?.envelope == nil, try ledger.place(of: first) == nil
    else { return }
    throw APIError(
      .serviceUnavailable, "unknown",
      "transaction \(first.hex) has used this client ID, and this node's ledger lacks it",
      hint: "Query that transaction on a node with more history.")
  }

  /// ANSWER-3: the receipt of a transaction that has executed, or of the request that it repeated under the same client ID.
  private func earlierAnswer(to input: TransactionInput, in view: LedgerView?) async throws -> ReceiptDocument? {
    guard input.signatureValid, let known = try storedReceipt(input.hash, in: view) else { return nil }
    guard let first = known.duplicateOf.flatMap({ Digest(hex: $0) }) else { return known }
    return try await firstReceipt(first, repeatedBy: input, in: view) ?? known
  }

  /// A client id was used before: what the transaction did that used it, if that asked for the same. Nil when it did not, or
  /// is not in the ledger in time.
  private func firstReceipt(_ hash: Digest, repeatedBy input: TransactionInput, in view: LedgerView? = nil) async throws
    -> ReceiptDocument?
  {
    // No two envelopes are alike, and this node cannot read a refused one.
    guard input.transaction?.envelope == nil, try storedEnvelope(hash, in: view) == nil,
      let known = try await findInLedger(within: 2 * Duration64.second, { try storedReceipt(hash, in: view) }),
      known.sealed == nil,
      try storedTransaction(hash, in: view)?.asksTheSame(as: input.transaction) == true
    else { return nil }
    return known
  }

  /// Where the ledger has a transaction first, once it has the block at `height`; nil if that takes too long.
  private func firstReceipt(_ hash: Digest, by height: Height) async throws -> ReceiptDocument? {
    let reached: Height? = try await findInLedger(within: Self.readTimeout) {
      try host.store.head().flatMap { $0.height >= height ? $0.height : nil }
    }
    return reached == nil ? nil : try storedReceipt(hash)
  }

  /// Hurries the ledger's commits until `find` has a result, for about `timeout` nanoseconds.
  private func findInLedger<Found>(within timeout: Int64, _ find: () async throws -> Found?) async throws -> Found? {
    if let found = try await find() { return found }
    let deadline: Instant = Clock.monotonic + timeout
    while true {
      await host.flushLedger()
      if let found = try await find() { return found }
      guard Clock.monotonic < deadline else { return nil }
      // The block cannot be committed yet.
      try await Task.sleep(for: .milliseconds(2))
    }
  }

  private func respond(_ document: ReceiptDocument, wait: Wait) async throws -> JSONReply {
    var document = document
    if wait == .proven, let height = document.height, let index = document.index {
      if let proof = try await receiptProof(height, Int(index)) { document.attach(try await withSuccessions(proof)) }
    } else if document.status == "rejected", document.sealed == nil,
      [RejectionCode.nonceUsed, .expired].contains(where: { $0.name == document.error?.code })
    {
      // `storedReceipt` has ruled out an earlier use, which no proof can. A nonce outside the window may still enter it.
      let hash = document.transaction
      document.error?.neverExecutes = hash
    }
    return JSONReply(document, status: document.status == "rejected" ? .unprocessableContent : .ok)
  }

  /// What no engine needs to see: other chains, wrong signatures, expired transactions.
  private func check(_ input: TransactionInput, _ bytes: [UInt8]) throws {
    guard let transaction = input.transaction else {
      var reason = "not a transaction"
      do { _ = try WireReader.decode(Transaction.self, from: bytes, rules: input.rules) } catch {
        if case .needsVersion(let version) = error.reason {
          throw APIError(
            .conflict, "notActive",
            "the transaction needs protocol version \(version), but the network runs version \(input.rules.version)",
            hint: "Send it after the upgrade; `novation status` shows the version.")
        }
        reason = "\(error)"
      }
      throw APIError.malformed("transaction: \(reason)", hint: "See docs/spec/market/transactions.md for the encoding.")
    }
    guard transaction.chain == info.chain else {
      throw APIError.malformed(
        "the transaction was signed for chain \(transaction.chain.hex), but this is chain \(info.chain.hex)",
        hint: "Take the chain ID from /v1/status.")
    }
    guard input.signatureValid else {
      throw APIError.malformed(
        "the signature is not valid for key \(transaction.signer.hex)", hint: "Sign the canonical bytes with the key.")
    }
    let now = host.clock.wall
    guard transaction.expiry > now else {
      throw APIError(
        .conflict, "expired", "the transaction expired at \(ISO8601.format(transaction.expiry))",
        hint: "Sign a new one.")
    }
    let drawn = Nonce.time(of: transaction.nonce)
    guard drawn > now - Limits.nonceLifetime, drawn < now + Limits.nonceAhead else {
      throw APIError(
        .conflict, "nonce",
        "the nonce's timestamp \(ISO8601.format(drawn)) is outside the accepted window of "
          + "\(Limits.nonceLifetime / Duration64.second) s before to \(Limits.nonceAhead / Duration64.second) s after \(ISO8601.format(now))",
        hint: "Create the nonce from the current time, and check the client's clock."
          + (prunedHint(nonceTime: drawn).map { " " + $0 } ?? ""))
    }
  }

  private func wait(_ request: Request) throws -> Wait {
    guard let text = request.uri.queryParameters["wait"] else { return .final }
    guard let wait = Wait(rawValue: String(text)) else {
      throw APIError.malformed("wait \"\(text.prefix(40))\" is unknown", hint: "Use final, accepted, queued or proven.")
    }
    return wait
  }

  private static func checkSize(_ count: Int) throws(APIError) {
    guard count > TransactionCheck.bytesMax else { return }
    throw APIError(
      .contentTooLarge, "tooLarge", "the transaction has \(count) bytes; the limit is \(TransactionCheck.bytesMax)",
      hint: "Split the batch.")
  }

  private func transactionBytes(_ request: Request) async throws -> [UInt8] {
    let field: String = request.headers[.contentType] ?? ""
    try request.checkDeclaredLength(limit: Int(limits.requestBody))
    guard let type = MediaType.essence(of: field), [MediaType.bytes, MediaType.json].contains(type) else {
      throw APIError.malformed(
        "content type \"\(field.prefix(80))\" is not supported",
        hint: "Send application/octet-stream or application/json.")
    }
    if type == MediaType.bytes, let length = request.declaredLength { try Self.checkSize(length) }
    let buffer: ByteBuffer = try await request.readBody(limit: Int(limits.requestBody))
    if type == MediaType.bytes { return Array(buffer.readableBytesView) }
    struct Body: Decodable { var transaction: String }
    let expected: String = "the body is not {\"transaction\": \"hexadecimal bytes\"}"
    let body: Body
    do {
      body = try JSONText.read(Body.self, Array(buffer.readableBytesView))
    } catch {
      throw APIError.malformed("\(expected): \(error)", hint: "See docs/openapi.yaml.")
    }
    guard let bytes = Hex.decode(body.transaction) else {
      throw APIError.malformed(expected, hint: "See docs/openapi.yaml.")
    }
    return bytes
  }

  /// Waits for the certificate that covers a height: its own, or the next one above it.
  func proof(of height: Height) async throws -> CertificateDocument? {
    guard await host.waitProven(height, timeout: Self.readTimeout) else { return nil }
    return try await findInLedger(within: Duration64.second) {
      if let recent = await host.recentCertificate(at: height), (try host.store.head()?.height ?? 0) >= height {
        return try certificateDocument(recent)
      }
      return try host.store.certificate(covering: height).map { try certificateDocument($0) }
    }
  }

  /// Prices for this validator to publish from now on; test networks only.
  func observe(_ request: Request) async throws -> Response {
    try requireOwnPrices()
    let buffer = try await request.readBody(limit: Int(limits.requestBody))
    let document: ObservationDocument
    do {
      document = try JSONText.read(strictly: Array(buffer.readableBytesView))
    } catch {
      throw APIError.malformed("not an observation: \(error)", hint: "See docs/openapi.yaml.")
    }
    do {
      try await publisher.use(document)
    } catch let error as ObservationFault {
      throw APIError.malformed(error.description, hint: "Use decimal strings and listed underlyings.")
    }
    return APIResponse.text("{\"accepted\":true}\n")
  }
}

extension APIError {
  static func unknown(_ hash: Digest) -> APIError {
    APIError(
      .serviceUnavailable, "unknown", "the transaction was not final in time; it may still become final",
      hint: "Query /v1/transactions/\(hash.hex) or send the same bytes again: they execute at most once.")
  }

  init(_ refusal: Refusal) {
    guard case .noLane = refusal else {
      self = .busy
      return
    }
    self.init(
      .serviceUnavailable, "noLane",
      "this node cannot accept transactions now: it is an observer and no validator is connected, or it has just started",
      hint: "Use another node, or retry in a moment: the same bytes execute at most once.")
  }
}

extension Receipt {
  /// Whether `conclude` looks for an earlier receipt to answer with.
  var mayBeRepetition: Bool { outcome.mayRefuseCopy || outcome.duplicateOf != nil }
}

extension TransactionOutcome {
  /// Whether a copy of a transaction that executed would be refused like this. A copy that was held behind a batch can expire
  /// before its turn, and a key can be revoked between two copies.
  fileprivate var mayRefuseCopy: Bool {
    rejection == .nonceUsed || rejection == .nonceOutOfWindow || (rejection == .expired && sealed == nil)
      || (rejection == .notAuthorized && errors.isEmpty && sealed == nil)
  }
}

extension Transaction {
  /// Whether it is the same command, signed again: then its client id is not a slip.
  fileprivate func asksTheSame(as other: Transaction?) -> Bool {
    account == other?.account && mode == other?.mode && actions == other?.actions
  }
}
