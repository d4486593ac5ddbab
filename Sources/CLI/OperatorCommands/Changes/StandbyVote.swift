// Sends a nomination, a dismissal, the withdrawal of either, or a declaration of readiness, unless the chain already shows it. The chain would reject such a
// repetition, but the sender has what they wanted, so that is no failure.

import APIModel
import ChainModel
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives
import Wire

struct StandbyVote {
  /// What `--json` prints in place of a receipt.
  private struct Repetition: Encodable {
    let status: String = "alreadyDone"
    let message: String
  }

  let step: StandbyStep
  let signing: OperatorSigningOptions

  /// Returns false if the step was not needed, which it has then reported.
  @discardableResult func send() async throws -> Bool {
    if await reportsRepetition() { return false }
    let submission = try await VoteSender(signing).submit([.standby(step)])
    // Other operators' nominations may have come since the node was asked.
    if submission.rejection == .standbyDecided, await reportsRepetition() { return false }
    try await signing.submit.report(submission)
    return true
  }

  /// A failed read leaves the answer to the chain.
  private func reportsRepetition() async -> Bool {
    guard let message = try? await repetition() else { return false }
    signing.next(message)
    if signing.submit.json.json { Terminal.output.line(JSONText.render(Repetition(message: message))) }
    return true
  }

  /// A sentence that says why the step is not needed, or nil. A dismissed standby leaves no record, so its key cannot be told from a
  /// mistyped one.
  private func repetition() async throws -> String? {
    let roster = Roster(try await signing.validators())
    let signer = try signing.publicKey()
    // A record may still list a key that has lost its vote since.
    let canVote = roster.seated.contains { ($0.operatorKey ?? $0.validator.key) == signer }
    switch step {
    case .nominate(let new):
      guard let found = try await record(of: new.key, atLeast: roster.height), found.validator == new else {
        return nil
      }
      if found.approvedAt != nil { return "\(printable(new.name)) is already a standby, and needs no further vote." }
      guard canVote, found.nominators.contains(signer) else { return nil }
      return "You have already nominated \(printable(new.name)), which waits for a quorum."
    case .dismiss(let key):
      guard canVote, let found = try await record(of: key, atLeast: roster.height), found.dismissers.contains(signer)
      else { return nil }
      return "You have already voted to dismiss \(printable(found.validator.name)), which needs a quorum."
    case .withdrawVote(let key):
      guard canVote, let found = try await record(of: key, atLeast: roster.height), !found.nominators.contains(signer),
        !found.dismissers.contains(signer)
      else { return nil }
      return "You have no vote on \(printable(found.validator.name)) to withdraw."
    case .rejoin:
      guard let found = try await record(of: signer, atLeast: roster.height), found.readySince != nil else {
        return nil
      }
      return "\(printable(found.validator.name)) has already declared itself ready."
    }
  }

  /// `/v1/validators` does not say who has voted, so this reads the state.
  private func record(of key: PublicKey, atLeast height: Height) async throws -> StandbyRecord? {
    let name = RecordName(GovernanceTable.standbys, HealthKey(key))
    let answer = try await signing.submit.socket.api.records([name], atLeast: height, timeout: signing.duration)
    guard let bytes = answer.values[0] else { return nil }
    return try WireReader.decode(StandbyRecord.self, from: bytes)
  }
}
