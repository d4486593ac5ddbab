// What every `novation validator propose` command takes, and how it turns a change into a forecast or a proposal.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Consensus
import Governance
import Platform
import Primitives

struct WaitFlag: ParsableArguments {
  @Flag(
    help: """
      Show each stage of the change until it is in force (exit code 0) or dropped (1). There is no deadline, but \
      the node may be away only for --timeout (4).
      """)
  var wait: Bool = false

  func validate(dryRun: Bool, signing: OperatorSigningOptions) throws {
    guard wait, dryRun || signing.submit.noWait else { return }
    throw ValidationError("--wait cannot be used with --dry-run or --no-wait.")
  }
}

struct UnsafeFlag: ParsableArguments {
  @Flag(
    name: .customLong("unsafe"), help: "Send a change of the validators even if it would stop blocks, proofs or prices."
  )
  var isAccepted: Bool = false
}

/// For a change that brings a new validator in.
struct ArrivalOptions: ParsableArguments {
  @Flag(help: "Propose it even if its node is not connected to this one or has not caught up.") var unseen: Bool = false
  @Option(help: "With --dry-run: one-way latency from it to the others, such as 40ms. (default: the median)")
  var latency: LatencyArgument?
}

struct ProposalOptions: ParsableArguments {
  /// A rotation does not need its new node until the last approval, so it waits only this long and then warns.
  private static let rotationPatience: Duration = .seconds(10)

  @OptionGroup var signing: OperatorSigningOptions
  @OptionGroup var waiting: WaitFlag
  @Flag(help: "Show the effect of the change without submitting it.") var dryRun: Bool = false

  func validate() throws { try waiting.validate(dryRun: dryRun, signing: signing) }

  func validators() async throws -> ValidatorsDocument { try await signing.validators() }

  /// The identity key of the validator whose operator key signs, or else the signing key itself.
  func identity(in document: ValidatorsDocument) throws -> PublicKey {
    let signer = try signing.publicKey()
    return Roster(document).all.first { $0.operatorKey == signer }?.validator.key ?? signer
  }

  /// The key of the validator that `choice` names.
  func key(of choice: String, in document: ValidatorsDocument) throws -> PublicKey {
    guard let key = PublicKey(hex: try document.validator(named: choice).publicKey) else {
      throw CommandFailure(.failed, "the node's response has no public key for \(printable(choice))")
    }
    return key
  }

  /// Like `key(of:in:)`, but also finds a key that a recent vote has taken out, so that a repeated command is recognised. The node
  /// refuses any other change about that key.
  func keyOfLeaver(_ choice: String, in document: ValidatorsDocument) async throws -> PublicKey {
    do {
      return try key(of: choice, in: document)
    } catch {
      guard !dryRun, let former = await RecentChanges(document, signing: signing).formerKey(named: choice) else {
        throw error
      }
      return former
    }
  }

  /// - Parameters:
  ///   - risk: For a change that moves a seat. No other has a safety check (GUARD-2).
  ///   - arrival: For a change that brings a new validator in, whose node must then be there and follow.
  func propose(
    _ change: ValidatorChange, _ document: ValidatorsDocument, risk: UnsafeFlag? = nil, arrival: ArrivalOptions? = nil
  ) async throws {
    let needsNode = arrival?.unseen == false
    var step = try await ChangeStep.proposal(of: change, in: Roster(document), signing: signing, withImpact: dryRun)
    step.acceptsRisk = risk?.isAccepted == true
    if dryRun {
      return change.market == nil ? forecast(change, document, step, latency: arrival?.latency) : try step.rehearse()
    }
    try await prepare(&step, of: change, needsNode: needsNode)
    // Another operator's proposal may have come during that wait.
    if let id = step.equalChange {
      signing.next("Change \(id) is the same as this proposal, which therefore counts as an approval of it.")
      step = try await ChangeStep.approval(of: id, signing: signing, withImpact: false)
      step.acceptsRisk = risk?.isAccepted == true
      try await prepare(&step, of: change, needsNode: needsNode)
    }
    try await step.vote(wait: waiting.wait)
  }

  /// Waits for the new node and its prices. Each wait ends early if the step turns out to repeat a pending change.
  private func prepare(_ step: inout ChangeStep, of change: ValidatorChange, needsNode: Bool) async throws {
    if needsNode {
      try await step.waitForNewNode(upTo: signing.duration)
      if let refusal = step.refusal, refusal.isAboutNode, step.equalChange == nil {
        throw CommandFailure(
          .failed, "refused: \(refusal.message)",
          hint: "nothing was sent; wait longer with --timeout, or use --unseen to propose it anyway")
      }
    } else if change.rotation != nil {
      try await step.waitForNewNode(upTo: min(Self.rotationPatience, signing.duration))
    }
    try await step.waitUntilSafe()
  }

  private func forecast(
    _ change: ValidatorChange, _ document: ValidatorsDocument, _ step: ChangeStep, latency: LatencyArgument?
  ) {
    step.show()
    let forecast = ProposalForecast(change, document, latency: latency?.value)
    if signing.submit.json.json {
      let document = JSONValue.members(of: step.rehearsal).merging(JSONValue.members(of: forecast)) { $1 }
      return Terminal.output.line(JSONText.render(document))
    }
    Terminal.output.write(forecast.table.render(style: Terminal.output.style))
    let rules = forecast.now.rules
    let approvals =
      rules.n == 1 ? "The proposal alone decides it" : "\(rules.quorum) of \(rules.n) validators must approve"
    Terminal.output.line("\(approvals); nothing was sent.")
    Terminal.output.line(forecast.remark)
    if let id = step.equalChange {
      Terminal.output.line("Change \(id) is the same, so the proposal would count as an approval of it.")
    } else if let refusal = step.firstRefusal {
      Terminal.output.line("The proposal would currently be refused: \(refusal.message)")
    }
  }
}
