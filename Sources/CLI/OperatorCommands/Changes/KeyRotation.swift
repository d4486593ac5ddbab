// `novation validator rotate-key` without a key: the operator's side of a rotation in place. `RotationRule` has the node's side.
//
// The command prepares the next key, proposes it, waits for the hand-over, and installs the key. The node does not need the command
// after the proposal, and a second run goes on wherever the first one stopped.

import APIModel
import Clearing
import Client
import CommandKit
import Governance
import Node
import Platform
import Primitives
import Sodium

struct KeyRotation {
  /// What `--json` prints at the end.
  private struct Report: Encodable {
    let publicKey: String
    let identity: String
    let formerKey: String
    let formerIdentity: String
  }

  private static let pollInterval: Duration = .milliseconds(200)
  /// A validator that has just restarted or dealt shares is not counted for a moment.
  private static let safetyPatience: Duration = .seconds(12)
  /// The node restarts during the hand-over, and reads its whole state.
  private static let restartPatience: Duration = .seconds(300)
  /// A key that has waited longer may have been exposed along with the present one.
  private static let preparedKeyLifetime: Int64 = 7 * Duration64.day
  private static let secondNodeAdvice: String = "rotate to a second node, with `novation validator rotate-key LINE`"

  private let options: ProposalOptions
  private let node: NodeSetup
  private let files: IdentityFiles
  private let record: RotationRecord
  /// Nil with `--key`, because `--password-file` then belongs to that key.
  private let givenPassword: SecretSource?
  private var signing: OperatorSigningOptions { options.signing }

  init(_ options: ProposalOptions) throws {
    self.options = options
    node = try options.signing.node()
    files = try explained { [node] in try node.identityFiles() }
    record = RotationRecord(home: node.configuration.node.home)
    givenPassword = options.signing.key == nil ? try options.signing.password.source : nil
  }

  func run(carriesBond: Bool) async throws {
    let earlier = try explained { try node.rotationPlan() }
    let document = try await options.validators()
    if let earlier, !earlier.isFinished,
      seat(of: earlier.next, in: document) != nil || change(of: earlier, in: document) != nil
    {
      guard !options.dryRun else { return say("A rotation to \(earlier.next.hex) is under way. Nothing was changed.") }
      return try await complete(earlier, isProposed: true)
    }
    let present = try explained { try node.loadIdentityFile() }
    let seat = try ownSeat(of: present.file.publicKey, in: document)
    // An operator key is not meant to be on this host, so its owner may propose from another one.
    let isProposedHere = signing.key != nil || seat.operatorKey == nil
    if let earlier, !isProposedHere, !options.dryRun, try awaitsProposal(earlier) {
      announce(earlier, isProposedHere: false)
      return try await complete(earlier, isProposed: false)
    }
    try await requireSpareKey()
    let next = SigningKey.generate()
    let plan = RotationPlan(
      former: present.file.publicKey, next: next.publicKey, after: earlier,
      bond: carriesBond ? SeatBelongings.amount(seat.bond) : 0,
      attestationKey: seat.operatorKey == nil ? seat.attestationKey.flatMap { PublicKey(hex: $0) } : nil)
    try await SeatBelongings(signing).requireCash(for: plan.bond, of: plan.former)
    let file = try seal(next, like: present)
    let change = try Roster(document).rotationInPlace(of: plan.former, to: plan.next)
    if isProposedHere { try await check(change, in: document) }
    guard !options.dryRun else { return say("The key can be rotated in place. Nothing was changed.") }
    let proposer = isProposedHere ? try signing.openKey() : nil
    try explained {
      try files.saveNext(file)
      try record.begin(plan, key: file)
    }
    announce(plan, isProposedHere: isProposedHere)
    if let proposer { try await signing.sendQuietly(.proposeChange(change), by: proposer) }
    try await complete(plan, isProposed: isProposedHere)
  }

  // MARK: Before anything changes

  /// Whether an earlier run has announced a key that the operator key's owner may still propose.
  private func awaitsProposal(_ plan: RotationPlan) throws -> Bool {
    guard !plan.isFinished, Clock.wall - plan.preparedAt < Self.preparedKeyLifetime else { return false }
    return try explained { try record.progress(of: plan) } == nil && (try? files.load(plan.next)) != nil
  }

  private func ownSeat(of key: PublicKey, in document: ValidatorsDocument) throws -> ValidatorsDocument.Validator {
    guard let seat = seat(of: key, in: document) else {
      let advice = "if \(files.nextPath) has the seat, stop the node and put that file in the place of \(files.path)"
      throw CommandFailure(
        .failed, "this node's key \(key.hex) is not a validator's",
        hint: FileAccess.exists(files.nextPath) ? advice : "see `novation validator list`")
    }
    guard seat.health == "self" else {
      throw CommandFailure(
        .failed, "the node at this socket is not \(printable(seat.name))", hint: "leave --socket out")
    }
    guard seat.protocolVersion ?? 0 >= newestProtocolVersion else {
      throw CommandFailure(
        .failed, "the running node is of an earlier release, which cannot change its key", hint: "restart it first")
    }
    guard document.quorum < document.validators.count else {
      throw CommandFailure(
        .failed,
        "this network needs every validator for each block, so it cannot spare the present key for the hand-over",
        hint: "nothing was changed; " + Self.secondNodeAdvice)
    }
    return seat
  }

  /// The former key is silent during the hand-over, so the check is that of a stop (GUARD-1).
  private func requireSpareKey() async throws {
    let deadline = ContinuousClock.now + min(Self.safetyPatience, signing.duration)
    let progress = Progress("waiting until it is safe")
    defer { progress.finish() }
    while true {
      let status = try await signing.status()
      guard ProtocolRules(version: status.protocolVersion).changesValidatorsPromptly else {
        throw CommandFailure(
          .failed,
          "a rotation in place needs protocol version 5, but the network runs version \(status.protocolVersion)",
          hint: "nothing was changed; " + Self.secondNodeAdvice)
      }
      guard let verdict = status.safeToStop, !verdict.safe else { return }
      guard ContinuousClock.now < deadline else {
        throw CommandFailure(
          .failed, "the network cannot spare the present key for the hand-over: \(printable(verdict.reason))",
          hint: "nothing was changed; fix that first, or " + Self.secondNodeAdvice)
      }
      progress.update(verdict.reason)
      try await Task.sleep(for: Self.pollInterval)
    }
  }

  /// The next key gets the password of the present one, which is the only one that the node has.
  private func seal(_ key: SigningKey, like present: LoadedKeyFile) throws -> KeyFile {
    guard present.file.isEncrypted else { return .clear(key, name: present.file.name) }
    guard !node.configuration.identity.passwordFile.isEmpty else {
      throw CommandFailure(
        .failed, "the node asks for its password, so it cannot restart by itself with the next key",
        hint: "nothing was changed; set identity.password_file in \(node.configurationPath), and restart the node")
    }
    let password = try password(of: present)
    _ = try present.open { password }
    return try .sealed(key, name: present.file.name, password: password)
  }

  private func password(of file: LoadedKeyFile) throws(KeyError) -> SecretBytes {
    try node.identityPassword(of: file, from: givenPassword)
  }

  private func check(_ change: ValidatorChange, in document: ValidatorsDocument) async throws {
    var step = try await ChangeStep.proposal(of: change, in: Roster(document), signing: signing)
    try await step.waitUntilSafe()
    guard let refusal = step.firstRefusal else { return }
    // SERVICE-3: a shard's next key needs a bond on the anchor before it can be proposed.
    guard refusal.code == "notBonded" else { throw refusal.failure }
    throw CommandFailure(.failed, "refused: \(refusal.message)", hint: "nothing was changed; " + Self.secondNodeAdvice)
  }

  private func announce(_ plan: RotationPlan, isProposedHere: Bool) {
    say("The next identity key is \(plan.next.hex), in \(files.nextPath).")
    if plan.bond > 0 {
      say("It will post a bond of \(SeatBelongings.dollars(plan.bond)), from the present key's account.")
    }
    if let key = plan.attestationKey { say("It will name the attestation key \(key) again.") }
    guard !isProposedHere else { return }
    say("This validator votes with an operator key. Where that is, run:")
    say("  novation validator rotate-key \(plan.next.hex) --in-place --key OPERATOR_KEY")
  }

  // MARK: After the proposal

  private func complete(_ plan: RotationPlan, isProposed: Bool) async throws {
    var document = try await options.validators()
    if let pending = change(of: plan, in: document), pending.state == "open" {
      say(
        "Change \(pending.id) needs approval from \(pending.needed) validators. Your proposal counts as one; the others run "
          + "`novation validator approve \(pending.id)`.")
    }
    if seat(of: plan.next, in: document) == nil {
      guard !signing.submit.noWait else {
        return say("Once the change is in force, repeat this command to install the key.")
      }
      say(
        "Waiting for the hand-over. If you interrupt this, the rotation goes on: repeat the command to install the key."
      )
      if !isProposed { document = try await waitForProposal(of: plan) }
      try await follow(plan, from: document)
      document = try await options.validators()
    }
    guard let seat = seat(of: plan.next, in: document) else {
      throw CommandFailure(.failed, "the next key did not get the seat", hint: "see `novation validator status`")
    }
    try await install(plan, on: seat)
  }

  private func waitForProposal(of plan: RotationPlan) async throws -> ValidatorsDocument {
    let progress = Progress("waiting")
    defer { progress.finish() }
    while true {
      let document = try await options.validators()
      if change(of: plan, in: document) != nil || seat(of: plan.next, in: document) != nil { return document }
      progress.update("for the operator key's proposal")
      try await Task.sleep(for: Self.pollInterval)
    }
  }

  private func follow(_ plan: RotationPlan, from document: ValidatorsDocument) async throws {
    guard let pending = change(of: plan, in: document) else { return }
    var watch = ChangeWatch(
      id: pending.id, since: document.height, api: signing.submit.socket.api, patience: Self.restartPatience)
    let ending = await watch.follow()
    if ending.verdict.state == .dropped { say("The node keeps its present key.") }
    try ending.conclude(isQuiet: signing.submit.json.json)
  }

  private func install(_ plan: RotationPlan, on seat: ValidatorsDocument.Validator) async throws {
    // A key that this node never took up runs on another host.
    guard try explained({ try record.progress(of: plan) }) != nil else {
      throw CommandFailure(
        .failed, "the key \(plan.next.hex) has the seat, but this node has never run with it",
        hint: "nothing was installed, because two nodes with one key get it slashed")
    }
    try explained { try files.install(plan.next) }
    let problems = await SeatBelongings(signing).carry(plan, to: seat) { key in
      let file = try files.load(key)
      return try file.open { () throws(KeyError) in try password(of: file) }
    }
    try explained { try record.finish(plan) }
    let former = files.retiredPath(of: plan.former)
    if signing.submit.json.json {
      let report = Report(
        publicKey: plan.next.hex, identity: files.path, formerKey: plan.former.hex, formerIdentity: former)
      Terminal.output.line(JSONText.render(report))
    }
    signing.next(
      printable("\(files.path) now holds the new key, under the same password. Replace your copy of that file."))
    signing.next(printable("Keep the former key, \(former). It still owns its account and any bond."))
    guard problems.isEmpty else {
      throw CommandFailure(
        .failed, "the key is rotated, but something is left to do", hint: problems.joined(separator: "; and "))
    }
  }

  private func seat(of key: PublicKey, in document: ValidatorsDocument) -> ValidatorsDocument.Validator? {
    document.validators.first { $0.publicKey == key.hex }
  }

  private func change(of plan: RotationPlan, in document: ValidatorsDocument) -> ValidatorsDocument.Change? {
    document.changes.first { $0.values.contains { $0.old == plan.former.hex && $0.new == plan.next.hex } }
  }

  /// With `--json`, standard output has only the last document.
  private func say(_ text: String) {
    (signing.submit.json.json ? Terminal.error : Terminal.output).line(printable(text))
  }
}

extension Roster {
  /// The change that asks a validator's own node to take up `next`.
  func rotationInPlace(of former: PublicKey, to next: PublicKey) throws(CommandFailure) -> ValidatorChange {
    guard let validator = validators.first(where: { $0.key == former }) else {
      throw CommandFailure(.failed, "\(former.hex) is not a validator's key", hint: "see `novation validator list`")
    }
    return .replaceKeyAndAddress(former, by: next, host: validator.host, port: validator.port)
  }
}
