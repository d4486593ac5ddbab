// `--sealed` and its options: which group key to trust, and what to show while waiting.

import ArgumentParser
import Clearing
import Client
import Execution
import Glibc
import Platform
import Primitives
import Sodium
import Synchronization
import Verifier

struct SealOptions: ParsableArguments {
  static let title: String = "Sealed orders"
  private static let variable: String = "NOVATION_GROUP_KEY"

  @Flag(
    help: "Encrypt locally, so that nobody can read the request until its place in the ledger is final. Costs a fee.")
  var sealed: Bool = false
  @Option(
    help: ArgumentHelp(
      """
      Group key that you trust to prove the sealing key; \(variable) sets the default. Optional on the socket \
      of a node on this machine.
      """, valueName: "key"))
  var groupKey: String?
  @Option(
    help: ArgumentHelp("Take the chain ID and group key from a file of `novation verify --trust`.", valueName: "file"),
    completion: .file())
  var trust: String?
  @Option(
    help: ArgumentHelp(
      "Time within which the envelope must join a batch, from 1s to 3m. (default: 5s)", valueName: "time")
  )
  var sealExpiry: Seconds?
  @Flag(help: "Return once the envelope is queued, without waiting for it to be opened.") var queued: Bool = false

  func validate() throws {
    let given: [(name: String, isGiven: Bool)] = [
      ("--group-key", groupKey != nil), ("--trust", trust != nil), ("--seal-expiry", sealExpiry != nil),
      ("--queued", queued),
    ]
    // Whoever gives one of these means to seal, and must not send plain text by forgetting a flag.
    if !sealed, let name: String = given.first(where: \.isGiven)?.name {
      throw ValidationError("\(name) needs --sealed.")
    }
    if groupKey != nil, trust != nil { throw ValidationError("Give either --group-key or --trust.") }
    if let groupKey, PublicKey(hex: groupKey) == nil {
      throw ValidationError("--group-key must be 64 hexadecimal digits, as `novation status` prints it.")
    }
    if let sealExpiry, sealExpiry.value > 180 {
      throw ValidationError("--seal-expiry is \(sealExpiry), but must be from 1s to 3m.")
    }
  }

  func validate(with options: SubmitOptions) throws {
    if queued, options.noWait || options.proven {
      throw ValidationError("--queued cannot be used with --no-wait or --proven.")
    }
  }

  /// Seals the actions and submits them.
  func submit(
    _ actions: [Action], key: SigningKey, account: AccountID?, mode: TransactionMode, clientID: UInt64?,
    chain: Digest, _ options: SubmitOptions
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
  func submit(
    _ signed: SignedTransaction, decoded: Transaction, from name: String, _ options: SubmitOptions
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
      let chain: Digest = try await NetworkTerms.load(from: options.socket.api, timeout: timeout).chain
      guard try await source(chain, options).current(timeout: timeout) == sealedTo else {
        throw CommandFailure(
          .failed, "\(name) is not sealed to the network's present key",
          hint:
            "if `novation query transaction \(signed.hash.hex)` has no receipt, seal it again with the same client ID")
      }
    } catch {
      throw Self.unsent(error)
    }
    progress.enter(.receipt)
    return await options.socket.api.submit(
      signed.bytes, hash: signed.hash, wait: queued ? .queued : options.wait,
      timeoutSeconds: options.timeout.timeout.value)
  }

  private func source(_ chain: Digest, _ options: SubmitOptions) throws(CommandFailure) -> SealingKeySource {
    let pinned: PublicKey? = try pinnedKey(chain)
    guard pinned != nil || SocketListener.isLocalNode(at: options.socket.socket) else {
      throw CommandFailure(
        .usage, "--sealed needs a group key, because the socket may lead to a node on another machine",
        hint: """
          ask validators whom you trust for the key that `novation status` shows them, and give it as --group-key or \
          \(Self.variable)
          """)
    }
    return SealingKeySource(api: options.socket.api, chain: chain, groupKey: pinned)
  }

  private func pinnedKey(_ chain: Digest) throws(CommandFailure) -> PublicKey? {
    if let trust {
      let pin: TrustFile
      do {
        pin = try TrustFile(try FileAccess.read(trust, limit: TrustFile.bytesMax))
      } catch {
        throw CommandFailure(.failed, "\(error)", hint: "`novation verify --trust` creates a trust file")
      }
      guard pin.chain == chain else {
        throw CommandFailure(.failed, "\(trust) pins the chain \(pin.chain.hex), but the node serves \(chain.hex)")
      }
      return pin.groupKey
    }
    guard let text: String = groupKey ?? getenv(Self.variable).map({ String(cString: $0) }) else { return nil }
    guard let key: PublicKey = PublicKey(hex: text) else {
      throw CommandFailure(.usage, "\(Self.variable) must be 64 hexadecimal digits, as `novation status` prints it")
    }
    return key
  }

  /// For rejections that concern the envelope, but whose usual hint is about an order.
  private static func hint(for receipt: JSONValue) -> String? {
    guard receipt["sealed"]?["state"] != "opened" else { return nil }
    return switch RejectionCode.allCases.first(where: { $0.name == receipt["error"]?["code"]?.string }) {
    case .expired: "the envelope expired before its batch; check this machine's clock, or give a longer --seal-expiry"
    case .insufficientMargin, .marginCall, .stalePrice:
      "the sealing fee needs free cash; see `novation query sealing`"
    default: nil
    }
  }

  private static func unsent(_ failure: CommandFailure) -> CommandFailure {
    // A node may suggest a local read, which these commands do not offer.
    let hint: String? =
      failure.hint?.contains("--consistency") == true ? "see `novation status`, and try again" : failure.hint
    return CommandFailure(failure.code, "nothing was sent: \(failure.message)", hint: hint)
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
      case nil: break
      }
      return stage != nil
    }
  }
}
