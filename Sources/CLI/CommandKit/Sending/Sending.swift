// What every command does that submits: terms of the network, signature, wait, receipt, exit code.

package import APIModel
package import ArgumentParser
package import Clearing
package import Client
package import Platform
package import Primitives
import Sodium

/// For the commands that also work with a remote node.
package typealias SubmitOptions = SubmitArguments<SocketOption>

/// Where to send, and how long to wait for what.
package struct SubmitArguments<Node: NodeChoice>: ParsableArguments {
  @OptionGroup package var socket: Node
  @OptionGroup package var pin: PinOptions
  @OptionGroup package var timeout: TimeoutOption
  @OptionGroup package var json: JSONFlag
  @Flag(help: "Return once the node accepts the transaction, without waiting for finality.") package var noWait = false
  @Flag(
    inversion: .prefixedNo, exclusivity: .exclusive,
    help: "Wait for the receipt's proof, and verify it. (default: with --node, and not with a socket)")
  package var proven: Bool?
  @OptionGroup var farPrice: FarPriceFlag
  @OptionGroup var strictness: StrictFlag

  package init() {}

  package func validate() throws {
    if noWait, proven == true { throw ValidationError("--no-wait and --proven cannot be used together.") }
  }

  /// The API of a remote node makes `proven` of `final` by itself.
  package var wait: NodeAPI.Wait { noWait ? .accepted : proven == true ? .proven : .final }

  /// Whether to check for what looks like a mistake, and to refuse it. Only `--no-strict` skips such checks.
  package var isStrict: Bool { strictness.isStrict }

  /// The node's API, with the pinned or remembered group key.
  package func api(isSealed: Bool = false) throws(CommandFailure) -> NodeAPI {
    var api = try pin.api(socket, isSealed: isSealed, proven: proven)
    api.suggestsLocalReads = false
    return api
  }

  package func terms(isSealed: Bool = false) async throws(CommandFailure) -> NetworkTerms {
    try await NetworkTerms.load(from: api(isSealed: isSealed), timeout: timeout.timeout.duration)
  }

  /// The network's rules, once `terms` has been read.
  package var knownRules: ProtocolRules { socket.api.knownRules }

  /// Nil if an option skips the check of prices.
  package func priceGuard(_ terms: NetworkTerms) -> PriceGuard? {
    farPrice.priceGuard(strictness, at: socket.api, terms: terms, timeout: timeout.timeout.duration)
  }

  package func submit(_ transaction: SignedTransaction, isFirstAttempt: Bool = false) async throws(CommandFailure)
    -> NodeAPI.Submission
  {
    try await api().submit(
      transaction.bytes, hash: transaction.hash, wait: wait, timeoutSeconds: timeout.timeout.value,
      isFirstAttempt: isFirstAttempt)
  }

  /// Signs the actions and submits them: in an envelope if `seal` says so, and then in no other way.
  package func submit(
    _ actions: [Action], key: any KeyHolder, account: AccountID?, mode: TransactionMode, clientID: UInt64?,
    terms: NetworkTerms, seal: SealOptions?
  ) async throws -> NodeAPI.Submission {
    if actions.contains(where: \.tag.isForOperators) { try socket.requireSocket() }
    let endpoint: Endpoint = socket.api.client.endpoint
    if !endpoint.usesTLS, !endpoint.isLoopback {
      Terminal.error.line(
        Terminal.error.style(.yellow, "warning:") + " without https://, others can read and change the node's answers")
    }
    let principal = account ?? AccountID(key.publicKey)
    try await priceGuard(terms)?.check(
      actions, of: principal, signer: key.publicKey, clientID: clientID, isSealed: seal?.sealed == true)
    if let seal, seal.sealed {
      return try await seal.submit(
        actions, key: key, account: account, mode: mode, clientID: clientID, chain: terms.chain, self)
    }
    let lifetime: Int64 = timeout.timeout.value * Duration64.second
    var result = try await submit(
      terms.sign(actions, with: key, account: account, mode: mode, clientID: clientID, lifetime: lifetime),
      isFirstAttempt: true)
    if let failure = await missingVote(of: key.publicKey, behind: result.rejection, of: actions, terms: terms) {
      result.failure = failure
    }
    return result
  }

  /// Prints the receipt, and throws what the exit code shall say. `adding`: what a command has to say beside a receipt
  /// that is no refusal.
  package func report(
    _ submission: NodeAPI.Submission, figures: RejectionFigures? = nil,
    adding: (ReceiptDocument) async -> ReceiptFacts = { _ in ReceiptFacts() }
  ) async throws {
    let receipt = submission.receipt
    let facts = submission.failure == nil ? await adding(receipt) : ReceiptFacts()
    if json.json {
      Terminal.output.line(facts.render(in: submission.json))
    } else {
      Terminal.output.show(ReceiptView.render(receipt, adding: facts, style: Terminal.output.style))
    }
    if var failure = submission.failure ?? ReceiptView.refusal(receipt) {
      if let sentence = await figures?.sentence(for: receipt) ?? receipt.figures?.summary {
        failure.message = HumanText.advise(failure.message, printable(sentence))
        if figures?.replacesHint == true { failure.hint = nil }
      }
      throw failure
    }
    let status = printable(receipt.status)
    let hash = printable(receipt.transaction)
    // PROOF-4: the transaction has executed, and a script that saw a failure might pay again.
    if proven == true, receipt.proof == nil {
      Terminal.warn(
        """
        the transaction is \(status), but the node has no proof of that yet: do not repeat it, and see \
        `novation query transaction \(hash) --proof`
        """)
    }
    if let reason = Terminal.outputFailure {
      throw CommandFailure(
        .unknown, "the transaction is \(status), but its receipt cannot be written: \(reason)",
        hint: "see `novation query transaction \(hash)`")
    }
  }
}
