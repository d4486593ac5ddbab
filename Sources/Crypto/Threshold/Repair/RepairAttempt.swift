// The requester's side of one share repair: collects the answers, adds them up, and finds who spoiled the sum (SHARE-3).

import Curve
import Primitives
public import Sodium

/// Two helpers that disagree about their common mask. At least one of them lies.
public struct RepairDispute: Hashable, Sendable {
  public let lower: Participant
  public let higher: Participant

  public init(_ one: Participant, _ other: Participant) {
    lower = min(one, other)
    higher = max(one, other)
  }
}

public struct RepairAttempt {
  public let group: RepairGroup
  /// To be sent to each of its helpers.
  public let request: RepairRequest
  private let requester: Participant
  private let weights: [Scalar25519]
  private let context: Digest
  private let seed: SecretBytes
  /// In the order of the helpers, still encrypted.
  private var answers: [RepairAnswer?]

  /// Nil unless `helpers` are `threshold` other members in ascending order.
  ///
  /// - Parameter seed: random bytes for this attempt alone.
  public init?(_ group: RepairGroup, requester: Participant, helpers: [Participant], seed: SecretBytes) {
    let request: RepairRequest = RepairRequest(
      keys: group.hash, helpers: helpers, ephemeral: Self.ephemeralKey(seed).timesBase())
    guard let weights = group.weights(of: request, from: requester) else { return nil }
    self.group = group
    self.request = request
    self.requester = requester
    self.weights = weights
    self.seed = seed
    context = group.context(of: request, from: requester)
    answers = Array(repeating: nil, count: helpers.count)
  }

  /// Helpers that have not answered yet.
  public var awaited: [Participant] { zip(request.helpers, answers).filter { $1 == nil }.map(\.0) }

  /// Keeps a helper's first answer to this request and ignores anything else.
  public mutating func take(_ answer: RepairAnswer, from helper: Participant) {
    guard answer.ephemeral == request.ephemeral, let index = request.helpers.firstIndex(of: helper),
      answers[index] == nil
    else { return }
    answers[index] = answer
  }

  /// SHARE-3: the sum of all contributions if it matches the requester's public share, otherwise nil.
  public func share() -> SecretScalar? {
    guard var sum = contribution(at: 0) else { return nil }
    for index in answers.indices.dropFirst() {
      guard let next = contribution(at: index) else { return nil }
      sum = sum.adding(next)
    }
    guard group.verify(sum, of: requester) || Mutant.has(.repairedShareUnchecked) else { return nil }
    return sum
  }

  /// SHARE-3: helpers whose answer contradicts their own public share, and disputes among the rest. If all have answered
  /// and `share` is nil, there is at least one of either.
  public func faults() -> (liars: [Participant], disputes: [RepairDispute]) {
    let helpers: [Participant] = request.helpers
    let answered: [Int] = answers.indices.filter { answers[$0] != nil }
    let consistent: [Int] = answered.filter { isConsistent(at: $0) }
    var disputes: [RepairDispute] = []
    for low in consistent {
      // A helper lists no mask for itself, so the indices above its own are one less.
      for high in consistent where high > low && answers[low]?.masks[high - 1] != answers[high]?.masks[low] {
        disputes.append(RepairDispute(helpers[low], helpers[high]))
      }
    }
    return (answered.filter { !consistent.contains($0) }.map { helpers[$0] }, disputes)
  }

  private static func ephemeralKey(_ seed: SecretBytes) -> SecretScalar {
    SecretScalar(seed: seed, domain: "novation/repair-ephemeral/v1", context: [])
  }

  private func contribution(at index: Int) -> SecretScalar? {
    let helper: Participant = request.helpers[index]
    guard let answer = answers[index], let point = group.verificationShare(of: helper),
      let channel = Self.ephemeralKey(seed).agree(with: point)
    else { return nil }
    return SecretScalar(
      unmasking: answer.contribution, with: RepairGroup.pad(channel, context: context, helper: helper))
  }

  /// Whether a contribution is the helper's weighted share plus the masks that it lists.
  private func isConsistent(at index: Int) -> Bool {
    let helper: Participant = request.helpers[index]
    let others: [Participant] = request.helpers.filter { $0 != helper }
    guard let masks = answers[index]?.masks, masks.count == others.count, let value = contribution(at: index),
      let publicShare = group.verificationShare(of: helper).flatMap({ EdwardsPoint($0) })
    else { return false }
    var expected: EdwardsPoint = publicShare.multiplied(by: weights[index])
    for (other, encoded) in zip(others, masks) {
      guard let mask = EdwardsPoint(encoded) else { return false }
      expected = RepairGroup.sign(of: helper, towards: other) == .one ? expected + mask : expected - mask
    }
    return expected.encoding == value.timesBase()
  }
}
