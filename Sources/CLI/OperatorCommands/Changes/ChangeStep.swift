// One proposal, approval or withdrawal: what the node and the review say of it, its signature, and what follows.

import APIModel
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives
import Server
import Wire

/// Why a step of a change would be refused as things stand.
struct StepRefusal {
  static let unsafeCode: String = "unsafe"

  /// The node's, `unsafeCode` for an obstacle of its safety check, or nil for an objection of the review.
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
      "nothing was sent; give the validator's operator key with --key, or its identity key if it has named none"
    case Self.unsafeCode: "nothing was sent; fix that first, or use --unsafe to accept the outage"
    case nil: "nothing was sent; if you do mean it, add --no-strict"
    default: "nothing was sent"
    }
  }
}

struct ChangeStep {
  /// The node's check needs some seconds to see a feeder that has just started, and ten to see that a market has stopped.
  private static let safetyPatience: Duration = .seconds(12)

  private let action: Action
  private let signing: OperatorSigningOptions
  /// Nil for a withdrawal, and for a change that this release cannot read.
  private let change: ValidatorChange?
  private(set) var refusal: StepRefusal?
  /// Whether this is the approval that completes the quorum.
  private(set) var isDeciding: Bool = false
  private var warnings: [String] = []
  /// Nil for a withdrawal.
  private var described: ChangeForecastDocument?
  /// GUARD-2. Nil for a change that moves no seat.
  private var safety: SafetyVerdict?
  /// The pending changes that ask for the same as this proposal, the one to prefer first.
  private var equalChanges: [RefusalDocument.EqualChange] = []
  /// Whether the obstacles of the safety check are only warnings.
  var acceptsRisk: Bool = false

  /// The pending change that this proposal should approve instead. An objection to its values still refuses it.
  var equalChange: ChangeID? { refusal.map { $0.code == nil } == true ? nil : equalChanges.first?.id }

  /// What would end the step. A missing new node comes last, because that alone may be only a warning.
  var firstRefusal: StepRefusal? {
    let obstacles = acceptsRisk ? [] : safety?.obstacles.reasons ?? []
    guard refusal?.isAboutNode != false, !obstacles.isEmpty else { return refusal }
    return StepRefusal(code: StepRefusal.unsafeCode, message: obstacles.joined(separator: "; and "))
  }

  private var allWarnings: [String] {
    warnings + (acceptsRisk ? safety?.obstacles.reasons ?? [] : []) + (safety?.warnings.reasons ?? [])
  }

  // MARK: Preparing

  static func proposal(
    of change: ValidatorChange, in roster: Roster, signing: OperatorSigningOptions, withImpact: Bool = false
  ) async throws -> ChangeStep {
    if let (needed, advice) = requirement(of: change), case let version = try await signing.protocolVersion(),
      version < needed
    {
      throw CommandFailure(
        .failed, "this needs protocol version \(needed), but the network runs version \(version)",
        hint: "nothing was sent; \(advice)")
    }
    var step = ChangeStep(action: .proposeChange(change), signing: signing, change: change)
    try await step.askNode(withImpact: withImpact)
    try await step.review(in: roster)
    return step
  }

  static func approval(of id: ChangeID, signing: OperatorSigningOptions, withImpact: Bool) async throws -> ChangeStep {
    let document = try await signing.validators()
    let roster = Roster(document)
    let change = await signing.submit.socket.api.pendingChange(id, atLeast: roster.height, timeout: signing.duration)
    var step = ChangeStep(action: .approveChange(id), signing: signing, change: change)
    let approvals = document.changes.first { $0.id == id }?.approvals ?? []
    step.isDeciding = approvals.count + 1 >= roster.quorum
    try await step.askNode(withImpact: withImpact)
    try await step.review(in: roster)
    return step
  }

  static func withdrawal(of id: ChangeID, signing: OperatorSigningOptions) async throws -> ChangeStep {
    var step = ChangeStep(action: .withdrawChange(id), signing: signing, change: nil)
    try await step.askNode()
    return step
  }

  /// The first protocol version that has a change, and what to do instead on an earlier one. Nil where there is no advice.
  private static func requirement(of change: ValidatorChange) -> (version: ProtocolVersion, advice: String)? {
    switch change {
    case .replace: (5, "use `novation validator propose add`, and then `propose remove`")
    case .replaceKeyAndAddress(_, let key, _, _):
      (5, "rotate to the key \(key.hex) without an address, and then use `novation validator propose address`")
    case .attestationKey: (5, "attest with the validator's voting key")
    case .newGroupKey: (7, "upgrade the network first, with `novation validator propose upgrade`")
    default: nil
    }
  }

  private mutating func askNode(withImpact: Bool = false) async throws {
    let signer = try signing.publicKey()
    let path = RequestPath("validators", "refusal").with("action", Hex.encode(action.wireBytes))
      .with("signer", signer.hex).with("impact", withImpact ? "true" : nil)
    let answer = try await signing.submit.socket.api.read(RefusalDocument.self, at: path, timeout: signing.duration)
    let sentence = printable(answer.message ?? "")
    let message = sentence.hasSuffix(".") ? String(sentence.dropLast()) : sentence
    refusal = answer.code.map { StepRefusal(code: $0, message: message) }
    described = answer.change
    safety = answer.safety
    equalChanges = answer.equalChanges ?? []
  }

  private mutating func review(in roster: Roster) async throws {
    guard signing.submit.isStrict, let change, refusal?.isAboutNode != false else { return }
    let objections = try await ChangeReview(roster: roster, api: signing.submit.socket.api, timeout: signing.duration)
      .objections(to: change, values: described?.values ?? [], isProposal: approved == nil)
    warnings = objections.warnings
    if let reason = objections.refusals.first { refusal = StepRefusal(code: nil, message: reason) }
  }

  /// Gives a node that was started just now up to `limit` to connect and catch up.
  mutating func waitForNewNode(upTo limit: Duration) async throws {
    let deadline = ContinuousClock.now + limit
    let progress = Progress("waiting for the new node")
    defer { progress.finish() }
    while let refusal, refusal.isAboutNode, equalChange == nil, ContinuousClock.now < deadline {
      progress.update(refusal.code == "notConnected" ? "it has not connected yet" : "it is catching up")
      try await Task.sleep(for: .milliseconds(100))
      try await askNode()
    }
  }

  /// Gives the obstacles of the safety check a few seconds to pass.
  mutating func waitUntilSafe() async throws {
    let deadline = ContinuousClock.now + min(Self.safetyPatience, signing.duration)
    let progress = Progress("waiting until it is safe")
    defer { progress.finish() }
    while let found = firstRefusal, found.code == StepRefusal.unsafeCode, equalChange == nil,
      ContinuousClock.now < deadline
    {
      progress.update(found.message)
      try await Task.sleep(for: .milliseconds(200))
      try await askNode()
    }
  }

  /// The number of the change, if this is an approval.
  private var approved: ChangeID? { if case .approveChange(let id) = action { id } else { nil } }

  // MARK: Showing

  /// What `--dry-run --json` prints.
  struct Rehearsal: Encodable {
    @Nullable var refusal: String?
    @Nullable var change: ChangeForecastDocument?
    let warnings: [String]
    @Nullable var safety: SafetyVerdict?
  }

  /// What `--json` adds to the receipt of a vote.
  private struct VoteReport: Encodable {
    @Nullable var changeId: ChangeID?
    let outcome: ChangeEnding.Document?
    let change: ChangeForecastDocument?
  }

  var rehearsal: Rehearsal {
    Rehearsal(refusal: firstRefusal?.message, change: described, warnings: allWarnings, safety: safety)
  }

  /// Says what would be signed, and what speaks against it. With `--json`, a person at the terminal still sees both.
  func show() {
    let terminal = signing.submit.json.json ? Terminal.error : Terminal.output
    if let described, !signing.submit.json.json || terminal.isInteractive {
      terminal.write(ChangeView.render(described, terminal.style))
    }
    for warning in allWarnings { Terminal.warn(warning) }
  }

  /// The output of `--dry-run` for a step that leaves the validators as they are. It fails if the step would.
  func rehearse() throws {
    if signing.submit.json.json { Terminal.output.line(JSONText.render(rehearsal)) }
    show()
    if let refusal = firstRefusal { try Self.check(refusal) }
    signing.next("Nothing was sent.")
  }

  /// A new node that is missing may still start in time, so it is only worth a warning.
  private static func check(_ refusal: StepRefusal) throws {
    guard refusal.isAboutNode else { throw refusal.failure }
    Terminal.warn("\(refusal.message). The change is dropped if that node misses its resharing.")
  }

  // MARK: Sending

  /// Sends a step that leaves no pending change, unless it would be refused.
  func send() async throws {
    let sender = try await open()
    try await signing.submit.report(sender.submit([action])) { _ in
      ReceiptFacts(members: described.map { ["change": $0] })
    }
  }

  /// Sends a proposal or an approval, and then follows the change or says what it needs next.
  func vote(wait: Bool) async throws {
    // The chain does not refuse every repeated proposal: that of an address would make a change without effect.
    if approved == nil || refusal?.isTooLate == true, try await reportsLateApproval(wait: wait) { return }
    let sender = try await open()
    let submission = try await sender.submit([action])
    // Other operators' approvals may have come since the node was asked.
    let isClosed = submission.rejection == .changeClosed || submission.rejection == .unknownChange
    let isOvertaken = approved == nil ? submission.rejection != nil : isClosed
    if isOvertaken, try await reportsLateApproval(wait: wait) { return }
    let merged: Merge? =
      submission.failure == nil && submission.rejection == nil ? await mergeDuplicate(by: sender) : nil
    let pending = try await report(submission, of: approved ?? merged?.first, wait: wait) {
      if let merged { explain(merged) }
      guard let approved else { return }
      signing.next("You approved change \(approved)\(described.map { ": " + printable($0.summary) } ?? "").")
    }
    if !wait { signing.next(advice(on: pending)) }
  }

  /// Sends a proposal that needs no approvals.
  func enact(wait: Bool) async throws { _ = try await report(open().submit([action]), of: nil, wait: wait) {} }

  /// Shows the step and opens the key, unless the step would be refused.
  private func open() async throws -> VoteSender {
    if let refusal = firstRefusal { try Self.check(refusal) }
    show()
    return try await VoteSender(signing)
  }

  private func reportsLateApproval(wait: Bool) async throws -> Bool {
    guard let id = await votedChange(), let late = try await LateApproval(of: id, signing: signing) else {
      return false
    }
    try await late.report(wait: wait, signing: signing)
    return true
  }

  /// The change that this step approves, or the one in force that asked for the same as this proposal.
  private func votedChange() async -> ChangeID? {
    if let approved { return approved }
    guard let change, change.isOfCommittee, let document = try? await signing.validators() else { return nil }
    return await RecentChanges(document, signing: signing).id(repeatedBy: change)
  }

  /// The change that came first, this operator's equal one, and how far the vote has moved between them.
  private struct Merge {
    let first: ChangeID
    let own: ChangeID
    let move: VoteMove
  }

  /// Operators who propose the same in one moment each make a change. All but the first then move their vote to that one. Nil if
  /// the proposal stands as it is.
  private func mergeDuplicate(by sender: VoteSender) async -> Merge? {
    guard approved == nil, !signing.submit.noWait else { return nil }
    var later = self
    guard (try? await later.askNode()) != nil, let first = later.equalChanges.first,
      let own = later.equalChanges.dropFirst().last(where: \.isOwn)
    else { return nil }
    func send(_ step: Action) async -> VoteMove.Approval {
      guard let answer = try? await sender.submit([step]) else { return .failed }
      if answer.rejection == .changeClosed { return .closed }
      return answer.failure == nil && answer.rejection == nil ? .accepted : .failed
    }
    let move = await VoteMove.perform(
      approve: { await send(.approveChange(first.id)) }, withdraw: { await send(.withdrawChange(own.id)) == .accepted })
    guard let move else { return nil }
    return Merge(first: first.id, own: own.id, move: move)
  }

  private func explain(_ merge: Merge) {
    let result = merge.move.hasApproved ? "so you have approved that one instead" : "and needs no further vote from you"
    signing.next("Change \(merge.first) came first and is the same, \(result).")
    guard !merge.move.hasWithdrawn else { return }
    Terminal.warn("your change \(merge.own) may still be pending; `novation validator withdraw \(merge.own)` ends it")
  }

  /// Prints the receipt, and returns the change's entry in the list of pending changes if it has one after the step.
  ///
  /// - Parameter id: Nil for a new proposal, whose number is not known yet.
  private func report(
    _ submission: NodeAPI.Submission, of id: ChangeID?, wait: Bool, afterReceipt: () -> Void
  ) async throws -> ValidatorsDocument.Change? {
    let isJSON = signing.submit.json.json
    var watch: ChangeWatch?
    var pending: ValidatorsDocument.Change?
    var ending: ChangeEnding?
    try await signing.submit.report(submission) { _ in
      var started = ChangeWatch(
        id: id, change: change, described: described, since: submission.height ?? 0, api: signing.submit.socket.api,
        patience: signing.duration)
      // The step stands even if this read fails.
      if !signing.submit.noWait { pending = try? await started.findPending() }
      // The one JSON document has to wait for the outcome. People see their receipt first.
      if wait, isJSON { ending = await started.follow() }
      watch = started
      return ReceiptFacts(members: VoteReport(changeId: started.id, outcome: ending?.document, change: described))
    }
    afterReceipt()
    if wait, !isJSON {
      if approved == nil, pending?.state == "open" { signing.next(advice(on: pending)) }
      ending = await watch?.follow()
    }
    try ending?.conclude(isQuiet: isJSON)
    return pending
  }

  private func advice(on pending: ValidatorsDocument.Change?) -> String {
    guard let pending else {
      return "`novation validator status` shows pending changes, and `novation status` a running notice."
    }
    let id = pending.id
    guard approved == nil, pending.state == "open" else {
      return """
        Change \(id) \(pending.state == "open" ? "" : "is approved, and ")waits for \
        \(printable(pending.waitsFor)). `novation validator status --wait \(id)` follows it.
        """
    }
    return """
      Change \(id) needs approval from \(pending.needed) validators. Your proposal counts as one; the \
      others run `novation validator approve \(id)`.
      """
  }
}

extension Signing {
  func validators() async throws -> ValidatorsDocument {
    return try await submit.socket.api.read(ValidatorsDocument.self, at: RequestPath("validators"), timeout: duration)
  }

  func status() async throws -> StatusDocument {
    try await submit.socket.api.read(StatusDocument.self, at: RequestPath("status"), timeout: duration)
  }

  func protocolVersion() async throws -> ProtocolVersion {
    try await submit.socket.api.progress(timeout: duration).protocolVersion
  }

  /// What happens now, for people.
  func next(_ text: String) {
    if !submit.json.json { Terminal.output.line(text) }
  }
}
