// Share repair: any request is put to a helper, and any answer takes the place of the first helper's.

import Primitives
import Replica
import Sodium
import Threshold
import Wire

/// The fourth participant of `SigningSample` asks the other three.
private struct RepairSample {
  let group: RepairGroup = RepairGroup(chain: Market.chain, keys: SigningSample.made.keys)

  var attempt: RepairAttempt {
    guard let attempt = RepairAttempt(group, requester: 4, helpers: [1, 2, 3], seed: SecretBytes(count: 32)) else {
      preconditionFailure("three helpers are enough")
    }
    return attempt
  }

  func answer(_ request: RepairRequest, as helper: Participant) -> RepairAnswer? {
    guard let share = SecretScalar(canonical: SigningSample.made.secrets[Int(helper) - 1]) else { return nil }
    return group.answer(request, from: 4, as: helper, share: share)
  }

  var messages: [RepairMessage] {
    let request: RepairRequest = attempt.request
    return [.status(ShareStatus(held: [group.hash], isVoting: true)), .request(request)]
      + [answer(request, as: 1)].compactMap { $0 }.map { RepairMessage.answer($0) }
  }

  func check(_ first: RepairAnswer) {
    var attempt: RepairAttempt = attempt
    attempt.take(first, from: 1)
    for helper in [2, 3] as [Participant] {
      if let answer = answer(attempt.request, as: helper) { attempt.take(answer, from: helper) }
    }
    let (liars, disputes) = attempt.faults()
    precondition(liars.allSatisfy { $0 == 1 } && disputes.allSatisfy { $0.lower == 1 }, "an honest helper is blamed")
    if let share = attempt.share() {
      precondition(share.timesBase() == group.keys.publicShare(of: 4), "a wrong share")
    } else {
      precondition(attempt.awaited == [1] || liars.count + disputes.count > 0, "spoiled by nobody")
    }
  }
}

extension FuzzTarget {
  static let repair: [FuzzTarget] = [
    decoder("repair-message", { RepairSample().messages }) { (message: RepairMessage) in
      switch message {
      case .status: break
      case .answer(let answer): RepairSample().check(answer)
      case .request(let request):
        let isAnswered: Bool = RepairSample().answer(request, as: 1) != nil
        precondition(!isAnswered || request.helpers == [1, 2, 3], "an answer for other helpers")
      }
    }
  ]
}
