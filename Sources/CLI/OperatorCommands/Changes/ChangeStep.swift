// One proposal, approval or withdrawal: what the node and the review say of it, its signature, and what follows.

import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives
import Wire

/// Why a step of a change would be refused as things stand.
struct StepRefusal {
  /// The node's, or nil for an objection of the review.
  let code: String?
  let message: String

  /// Nothing in the rules: the node of a new validator is not there, or not so far.
  var isAboutNode: Bool { code == "notConnected" || code == "notSynced" }
  /// The change takes no more votes, or is not pending at all.
  var isTooLate: Bool { code == "changeClosed" || code == "unknownChange" }
  var failure: CommandFailure { CommandFailure(.failed, "refused: \(message)", hint: hint) }

  private var hint: String {
    switch code {
    case "tooFewValidators": "nothing was sent; add a validator first, or use `novation validator propose replace`"
    case "unknownChange", "changeClosed":
      "nothing was sent; `novation validator status` lists the pending changes and what became of recent ones"
    case "notAuthorized":
      "nothing was sent; check that --key is the validator's operator key, or without one its identity key"
    default: "nothing was sent"
    }
  }
}

struct ChangeStep {
  private let action: Action
  private let signing: SigningOptions
  /// Nil for a withdrawal, and for a change that this release cannot read.
  private let change: ValidatorChange?
  private(set) var refusal: StepRefusal?
  /// Whether this is the approval that completes the quorum.
  private(set) var isDeciding: Bool = false
  private var warnings: [String] = []
  /// A `ChangeForecastDocument`. Nil for a withdrawal, and from a node of an early release.
  private var described: JSONValue?

  // MARK: Preparing

  static func proposal(
    of change: ValidatorChange, in roster: Roster, signing: SigningOptions, withImpact: Bool = false
  ) async throws -> ChangeStep {
    if let advice = adviceBeforeVersion5(for: change), case let version = try await signing.protocolVersion(),
      !ProtocolRules(version: version).changesValidatorsPromptly
    {
      throw CommandFailure(
        .failed, "this needs protocol version 5, but the network runs version \(version)",
        hint: "nothing was sent; \(advice)")
    }
    var step = ChangeStep(action: .proposeChange(change), signing: signing, change: change)
    try await step.askNode(withImpact: withImpact)
    await step.review(in: roster)
    return step
  }

  static func approval(of id: ChangeID, signing: SigningOptions, withImpact: Bool) async throws -> ChangeStep {
    let document = try await signing.validators()
    let roster = Roster(document)
    let change = await signing.submit.socket.api.pendingChange(id, atLeast: roster.height, timeout: signing.duration)
    var step = ChangeStep(action: .approveChange(id), signing: signing, change: change)
    let approvals = document["changes"]?.array?.first { $0.text("id") == String(id) }?["approvals"]?.array ?? []
    step.isDeciding = approvals.count + 1 >= roster.quorum
    try await step.askNode(withImpact: withImpact)
    await step.review(in: roster)
    return step
  }

  static func withdrawal(of id: ChangeID, signing: SigningOptions) async throws -> ChangeStep {
    var step = ChangeStep(action: .withdrawChange(id), signing: signing, change: nil)
    try await step.askNode()
    return step
  }

  /// What to do instead on an earlier version; nil for a change that those have too. A node of an earlier release could not even
  /// decode the question.
  private static func adviceBeforeVersion5(for change: ValidatorChange) -> String? {
    switch change {
    case .replace: "use `novation validator propose add`, and then `propose remove`"
    case .replaceKeyAndAddress(_, let key, _, _):
      "rotate to the key \(key.hex) without an address, and then use `novation validator propose address`"
    case .attestationKey: "attest with the validator's voting key"
    default: nil
    }
  }

  private mutating func askNode(withImpact: Bool = false) async throws {
    try signing.submit.socket.requireSocket()
    let signer = try KeyLocator(socket: signing.submit.socket.socket).publicKey(signing.key.key)
    let path = RequestPath("validators", "refusal").with("action", Hex.encode(action.wireBytes))
      .with("signer", signer.hex).with("impact", withImpact ? "true" : nil)
    let answer = try await signing.submit.socket.api.read(path, timeout: signing.duration)
    let sentence = printable(answer.text("message"))
    let message = sentence.hasSuffix(".") ? String(sentence.dropLast()) : sentence
    refusal = answer["code"]?.string.map { StepRefusal(code: $0, message: message) }
    described = answer["change"]
  }

  private mutating func review(in roster: Roster) async {
    guard let change, refusal?.isAboutNode != false else { return }
    let found = await ChangeReview(roster: roster, api: signing.submit.socket.api, timeout: signing.duration)
      .objections(to: change, values: described?["values"]?.array ?? [], isProposal: approved == nil)
    // No script is older than the review of a proposal that came with protocol version 5.
    let isNewProposal = approved == nil && Self.adviceBeforeVersion5(for: change) != nil
    let objections = signing.submit.isStrict || isNewProposal ? found : found.asWarnings
    warnings = objections.warnings
    if let reason = objections.refusals.first { refusal = StepRefusal(code: nil, message: reason) }
  }

  /// Gives a node that was started just now up to `limit` to connect and catch up.
  mutating func waitForNewNode(upTo limit: Duration) async throws {
    let deadline = ContinuousClock.now + limit
    let progress = Progress("waiting for the new node")
    defer { progress.finish() }
    while let refusal, refusal.isAboutNode, ContinuousClock.now < deadline {
      progress.update(refusal.code == "notConnected" ? "it has not connected yet" : "it is catching up")
      try await Task.sleep(for: .milliseconds(100))
      try await askNode()
    }
  }

  /// The number of the change, if this is an approval.
  private var approved: ChangeID? { if case .approveChange(let id) = action { id } else { nil } }

  // MARK: Showing

  /// As `--dry-run --json` prints it.
  var members: [String: JSONValue] {
    [
      "refusal": refusal.map { .string($0.message) } ?? .null, "change": described ?? .null,
      "warnings": .array(warnings.map { .string($0) }),
    ]
  }

  /// Says what would be signed, and what speaks against it. With `--json`, a person at the terminal still sees both.
  func show() {
    let terminal = signing.submit.json.json ? Terminal.error : Terminal.output
    if let described, !signing.submit.json.json || terminal.isInteractive {
      terminal.write(ChangeView.render(described, terminal.style))
    }
    for warning in warnings { Terminal.warn(warning) }
  }

  /// The output of `--dry-run` for a step that leaves the validators as they are. It fails if the step would.
  func rehearse() throws {
    if signing.submit.json.json { Terminal.output.line(JSONText.render(JSONValue.object(members))) }
    show()
    if let refusal { try Self.check(refusal) }
    signing.next("Nothing was sent.")
  }

  /// A new node that is missing may still start in time, so it is only worth a warning.
  private static func check(_ refusal: StepRefusal) throws {
    guard refusal.isAboutNode else { throw refusal.failure }
    Terminal.warn("\(refusal.message). The change is dropped if that node misses its resharing.")
  }

  // MARK: Sending

  /// Shows the step and sends it, unless it would be refused. `adding` has more for the receipt of `--json`.
  func send(adding: (JSONValue) async -> [String: JSONValue] = { _ in [:] }) async throws {
    if let refusal { try Self.check(refusal) }
    show()
    try await signing.send(adding: { await adding($0).merging(described.map { ["change": $0] } ?? [:]) { $1 } }) { _ in
      [action]
    }
  }

  /// Sends a proposal or an approval, and then follows the change or says what it needs next.
  func vote(wait: Bool) async throws {
    let pending = try await sendAndFind(wait: wait) {
      guard let approved else { return }
      signing.next("You approved change \(approved)\(described.map { ": " + printable($0.text("summary")) } ?? "").")
    }
    if !wait { signing.next(advice(on: pending)) }
  }

  /// Sends a proposal that needs no approvals.
  func enact(wait: Bool) async throws { _ = try await sendAndFind(wait: wait) {} }

  /// Returns the change's entry in the list of pending changes, if it has one after the step.
  private func sendAndFind(wait: Bool, afterReceipt: () -> Void) async throws -> JSONValue? {
    let isJSON = signing.submit.json.json
    var watch: ChangeWatch?
    var pending: JSONValue?
    var ending: ChangeEnding?
    try await send { receipt in
      var started = ChangeWatch(
        id: approved, change: change, described: described, since: receipt.height, api: signing.submit.socket.api,
        patience: signing.duration)
      // The step stands even if this read fails.
      if !signing.submit.noWait { pending = try? await started.findPending() }
      // The one JSON document has to wait for the outcome. People see their receipt first.
      if wait, isJSON { ending = await started.follow() }
      watch = started
      var added: [String: JSONValue] = ["changeId": started.id.map { .integer(Int64(clamping: $0)) } ?? .null]
      added["outcome"] = ending?.document
      return added
    }
    afterReceipt()
    if wait, !isJSON {
      if approved == nil, pending?.text("state") == "open" { signing.next(advice(on: pending)) }
      ending = await watch?.follow()
    }
    try ending?.conclude(isQuiet: isJSON)
    return pending
  }

  private func advice(on pending: JSONValue?) -> String {
    guard let pending else {
      return "`novation validator status` shows pending changes, and `novation status` a running notice."
    }
    let id = printable(pending.text("id"))
    guard approved == nil, pending.text("state") == "open" else {
      return """
        Change \(id) \(pending.text("state") == "open" ? "" : "is approved, and ")waits for \
        \(printable(pending.text("waitsFor"))). `novation validator status --wait \(id)` follows it.
        """
    }
    return """
      Change \(id) needs approval from \(printable(pending.text("needed"))) validators. Your proposal counts as one; the \
      others run `novation validator approve \(id)`.
      """
  }
}

extension SigningOptions {
  /// `/v1/validators`
  func validators() async throws -> JSONValue {
    try submit.socket.requireSocket()
    return try await submit.socket.api.read(RequestPath("validators"), timeout: duration)
  }

  func protocolVersion() async throws -> ProtocolVersion {
    let status = try await submit.socket.api.read(RequestPath("status"), timeout: duration)
    return ProtocolVersion(clamping: status["protocolVersion"]?.integer ?? 1)
  }

  /// What happens now, for people.
  func next(_ text: String) {
    if !submit.json.json { Terminal.output.line(text) }
  }
}
