// Explains the rejection of a vote by a key that has none. Its receipt may only say that the key has no account.

import Clearing
import Client
import Governance
import Platform
import Primitives
import Shards
import Wire

extension SubmitArguments {
  /// The verdict in the node's `RefusalDocument`, whose forecast only the operators' commands know.
  private struct Obstacle: Decodable {
    let code: String
    let message: String
  }

  /// Nil if the rejection has another cause, or the node does not say.
  func missingVote(of signer: PublicKey, behind code: RejectionCode?, of actions: [Action], terms: NetworkTerms) async
    -> CommandFailure?
  {
    guard code == .notAuthorized || code == .unknownAccount, actions.allSatisfy({ Self.isVote($0, terms) }) else {
      return nil
    }
    // No change has the number 0, so the answer is about the signer alone.
    let path = RequestPath("validators", "refusal").with("action", Hex.encode(Action.withdrawChange(0).wireBytes)).with(
      "signer", signer.hex)
    guard let answer = try? await socket.api.read(Obstacle.self, at: path, timeout: timeout.timeout.duration),
      answer.code == RejectionCode.notAuthorized.name
    else { return nil }
    return CommandFailure(
      .failed, "rejected: \(printable(answer.message))", hint: "See `novation validator list`.")
  }

  private static func isVote(_ action: Action, _ terms: NetworkTerms) -> Bool {
    switch action {
    case .standby(.nominate), .standby(.dismiss): true
    case .attest: !terms.sources.isEmpty
    case .port(let request) where request.system == .shard:
      switch try? request.decode(ShardAction.self) {
      case .register, .approve: true
      default: false
      }
    default: false
    }
  }
}
