// The changes of the committee that a quorum has lately voted into force (CHANGE-6). A change takes seconds, so an operator who runs the
// same command as the others often finds it among these, and no longer among the pending ones.

import APIModel
import ChainModel
import Client
import CommandKit
import Governance
import Platform
import Primitives
import Wire

struct RecentChanges {
  private struct Outcome {
    let id: ChangeID
    let change: ValidatorChange
    let summary: String
  }

  private let roster: Roster
  /// Oldest first. Empty before protocol version 5, and if the node does not give the records.
  private let outcomes: [Outcome]

  /// The document's outcomes have only a summary, so this reads the exact changes from the state.
  init(_ document: ValidatorsDocument, signing: OperatorSigningOptions) async {
    let entries = (document.outcomes ?? []).filter { $0.state == "inForce" && $0.cause == "proposal" }
    let names = entries.map { entry -> RecordName in
      var key = WireWriter()
      key.write(entry.id)
      return RecordName(table: GovernanceTable.changeOutcomes, key: key.bytes)
    }
    var found: [Outcome] = []
    if !names.isEmpty,
      let answer = try? await signing.submit.socket.api.records(
        names, atLeast: document.height, timeout: signing.duration)
    {
      for (entry, bytes) in zip(entries, answer.values) {
        guard let bytes, let record = try? WireReader.decode(ChangeOutcome.self, from: bytes) else { continue }
        found.append(Outcome(id: record.id, change: record.change, summary: entry.summary))
      }
    }
    roster = Roster(document)
    outcomes = found
  }

  /// The key that one of these changes has taken out of the set, if `choice` is that key or its validator's name.
  func formerKey(named choice: String) -> PublicKey? {
    for outcome in outcomes.reversed() {
      guard let key = outcome.change.leaver ?? outcome.change.rotation?.former else { continue }
      // The state has dropped the name of a validator that has left, so only the node's summary has it.
      let isNamed = outcome.summary == "remove \(choice)" || outcome.summary.hasPrefix("replace \(choice) with ")
      if isNamed || key.hex == choice { return key }
    }
    return nil
  }

  /// The latest change that asked for the same as `change`, if the set still shows its result.
  func id(repeatedBy change: ValidatorChange) -> ChangeID? {
    guard showsResult(of: change) else { return nil }
    return outcomes.last { Self.isRepetition(change, of: $0.change) }?.id
  }

  private func showsResult(of change: ValidatorChange) -> Bool {
    let former = change.leaver ?? change.rotation?.former
    if former != change.newKey, roster.validators.contains(where: { $0.key == former }) { return false }
    if case .replaceKeyAndAddress(_, let key, let host, let port) = change {
      return roster.validators.contains { $0.key == key && $0.host == host && $0.port == port }
    }
    return ChangeEffect(of: change).verdict(roster, parameters: nil).state == .inForce
  }

  /// A name, an index or an operator key can follow the seat. The same command then names the new key in place of the former one.
  private static func isRepetition(_ change: ValidatorChange, of earlier: ValidatorChange) -> Bool {
    if let wanted = change.rotation, let done = earlier.rotation {
      return wanted.next == done.next && (wanted.former == done.former || wanted.former == done.next)
    }
    if case .replace(let key, let new) = change, key == new.key, case .replace(_, let entered) = earlier {
      return new == entered
    }
    return change == earlier
  }
}
