// `--sealed` and its options, and what to show while waiting.

import APIModel
package import ArgumentParser
import ChainModel
package import Clearing
package import Client
package import Platform
package import Primitives
import Sodium
import Synchronization

package struct SealOptions: ParsableArguments {
  package static let title: String = "Sealed orders"

  @Flag(
    help: "Encrypt locally, so that nobody can read the request until its place in the ledger is final. Costs a fee.")
  package var sealed: Bool = false
  @Option(
    help: ArgumentHelp(
      "Time within which the envelope must join a batch, from 1s to 3m. (default: 5s)", valueName: "time")
  )
  var sealExpiry: Seconds?
  @Flag(help: "Return once the envelope is queued, without waiting for it to be opened.") var queued: Bool = false

  package init() {}

  package func validate() throws {
    let given: [(name: String, isGiven: Bool)] = [
      ("--seal-expiry", sealExpiry != nil),
      ("--queued", queued),
    ]
    // Whoever gives one of these means to seal, and must not send plain text by forgetting a flag.
    if !sealed, let name: String = given.first(where: \.isGiven)?.name {
      throw ValidationError("\(name) needs --sealed.")
    }
    if let sealExpiry, sealExpiry.value > 180 {
      throw ValidationError("--seal-expiry is \(sealExpiry), but must be from 1s to 3m.")
    }
  }

  package func validate(with options: SubmitOptions) throws {
    // On a socket the pin serves only sealing. With --node it also protects plain orders.
    if !sealed, options.socket.socket != nil, let name: String = options.pin.given {
      throw ValidationError("\(name) needs --sealed or --node.")
    }
    if queued, options.noWait || options.proven == true {
      throw ValidationError("--queued cannot be used with --no-wait or --proven.")
    }
  }

  /// Seals the actions and submits them.
  package func submit(
    _ actions: [Action], key: any KeyHolder, account: AccountID?, mode: TransactionMode, clientID: UInt64?,
    chain: Digest, _ options: SubmitArguments<some NodeChoice>
  ) async throws(CommandFailure) -> NodeAPI.Submission {
    let lifetime: Int64 = sealExpiry.map { $0.value * Duration64.second } ?? SealedRequest.defaultLifetime
    let progress: StageProgress = StageProgress()
    defer { progress.finish() }
    do throws(CommandFailure) {
      let request: SealedRequest = try SealedRequest(
        actions, account: account, mode: mode, clientID: clientID, lifetime: lifetime)
      var result: NodeAPI.Submission = try await request.submit(
        through: try source(chain, options), signedBy: key, wait: queued ? .queued : options.wait,
        timeoutSeconds: options.timeout.timeout.value, onStage: progress.enter)
      if let hint: String = Self.hint(for: result.receipt) { result.failure?.hint = hint }
      return result
    } catch {
      throw Self.unsent(error)
    }
  }

  /// Submits an envelope that was sealed elsewhere, provided that it is sealed to the proven key.
  package func submit(
    _ signed: SignedTransaction, decoded: Transaction, from name: String, _ options: SubmitArguments<some NodeChoice>
  ) async throws(CommandFailure) -> NodeAPI.Submission {
    let progress: StageProgress = StageProgress()
    defer { progress.finish() }
    do throws(CommandFailure) {
      guard let sealedTo: PublicKey = decoded.sealingKey else {
        throw CommandFailure(
          .failed, "\(name) is a signed plain transaction, which cannot be sealed afterwards",
          hint: "give its actions as JSON, with --key")
      }
      guard sealExpiry == nil else { throw CommandFailure(.usage, "--seal-expiry cannot change a signed envelope") }
      let timeout: Duration = options.timeout.timeout.duration
      let chain: Digest = try await options.terms(isSealed: true).chain
      guard try await source(chain, options).current(timeout: timeout) == sealedTo else {
        throw CommandFailure(
          .failed, "\(name) is not sealed to the network's present key",
          hint:
            "if `novation query transaction \(signed.hash.hex)` has no receipt, seal it again with the same client ID")
      }
    } catch {
      var failure = Self.unsent(error)
      // ANSWER-3: the envelope may have executed before, under an earlier key.
      if failure.code == .failed, decoded.sealingKey != nil { failure.code = .unknown }
      throw failure
    }
    progress.enter(.receipt)
    return try await options.api(isSealed: true).submit(
      signed.bytes, hash: signed.hash, wait: queued ? .queued : options.wait,
      timeoutSeconds: options.timeout.timeout.value)
  }

  private func source(_ chain: Digest, _ options: SubmitArguments<some NodeChoice>) throws(CommandFailure)
    -> SealingKeySource
  {
    let api: NodeAPI = try options.api(isSealed: true)
    guard api.pin != nil || options.socket.socket.map(SocketListener.isLocalNode) == true else {
      let reason: String =
        options.socket.socket == nil
        ? "a remote node could substitute a sealing key of its own" : "the socket may lead to a node on another machine"
      throw CommandFailure(
        .usage, "--sealed needs a group key, because \(reason)",
        hint: """
          ask validators whom you trust for the key that `novation status` shows them, and give it as --group-key or \
          \(PinOptions.variable)
          """)
    }
    return SealingKeySource(api: api, chain: chain, groupKey: api.pin?.key)
  }

  /// For rejections that concern the envelope, but whose usual hint is about an order.
  private static func hint(for receipt: ReceiptDocument) -> String? {
    guard receipt.sealed?.state != .opened else { return nil }
    return switch RejectionCode.named(receipt.error?.code) {
    case .expired: "the envelope expired before its batch; check this machine's clock, or give a longer --seal-expiry"
    case .insufficientMargin, .marginCall, .stalePrice:
      "the sealing fee needs free cash; see `novation query sealing`"
    default: nil
    }
  }

  private static func unsent(_ failure: CommandFailure) -> CommandFailure {
    CommandFailure(failure.code, "nothing was sent: \(failure.message)", hint: failure.hint)
  }
}

/// Shows what a sealed request is waiting for, once it has taken a second.
private final class StageProgress: Sendable {
  private let progress: Progress = Progress("sealed")
  /// Nil once finished.
  private let stage: Mutex<SealedRequest.Stage?> = Mutex(.key)

  init() {
    Task { [self] in
      while show() { try await Task.sleep(for: .milliseconds(200)) }
    }
  }

  func enter(_ next: SealedRequest.Stage) { stage.withLock { $0 = next } }

  func finish() {
    stage.withLock { $0 = nil }
    progress.finish()
  }

  private func show() -> Bool {
    stage.withLock { stage in
      switch stage {
      case .key: progress.update("waiting for a proven sealing key")
      case .receipt: progress.update("waiting for the receipt")
      case .newKey: progress.update("the sealing key changed; waiting for the new one")
      case .signature, nil: break
      }
      return stage != nil
    }
  }
}
