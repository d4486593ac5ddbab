// What a run achieved: breaches, how near it came to others, and the situations that it reached.

import Primitives

public struct Breach: Equatable, Sendable {
  /// The promise and the way in which it broke, without names or amounts.
  public let kind: String
  public let detail: String

  var text: String { "  BROKEN \(kind): \(detail)" }
}

final class Scorecard {
  enum Measure: Int {
    case profit, cover, ordinaryStep, charge, openGain, exposure, defaultCost, saleCost, tearUp, standingOrder
    case hedge, uncoveredHedge, counterparty, restingOrder, hiddenDebt, liquidation, outcome
    case harm, basis, jointExposure, fullAllowance, riskless, sleeper, recovery, otherMoney, protection, pendingSmile,
      narrowing
    case carry, carriedHedge, unseenLoss
    case premium
  }

  /// The search keeps the best plan of each.
  struct Niche: Hashable {
    let measure: Measure
    let situation: Int
  }

  /// How many genes have taken effect.
  var played: Int = 0
  var blocks: Int64 = 0
  private(set) var breaches: [Breach] = []
  private(set) var scores: [(niche: Niche, value: Int64, played: Int, subject: Party?)] = []

  /// The largest loss that each narrowing has excused.
  private(set) var losses: [Narrowing: Amount] = [:]
  /// How many genes each of them took.
  private(set) var lossLengths: [Narrowing: Int] = [:]

  /// A loss that breaks a promise as it is worded. The house is excused for it up to `bound`.
  func excuse(
    _ narrowing: Narrowing, about subject: Party?, loss: Amount, upTo bound: Amount, otherwise kind: String,
    _ detail: @autoclosure () -> String
  ) {
    guard loss <= bound else { return breach(kind, detail()) }
    record(narrowing, about: subject, loss: loss)
  }

  func record(_ narrowing: Narrowing, about subject: Party?, loss: Amount) {
    guard loss > losses[narrowing, default: 0] else { return }
    losses[narrowing] = loss
    lossLengths[narrowing] = played
    // Here only the loss counts, and the length of the plan just breaks ties.
    let niche = Niche(measure: .narrowing, situation: narrowing.rawValue)
    scores.append((niche, loss / usd(1) * 64 - Int64(played), played, subject))
  }

  /// For an amount without a limit. Each eightfold has a niche of its own.
  func note(_ measure: Measure, about subject: Party?, _ number: Int = 0, amount: Amount) {
    let magnitude = amount.leadingZeroBitCount / 3
    note(measure, about: subject, 32 * number + magnitude, value: amount, of: 1 << (64 - magnitude * 3))
  }

  /// Keeps the first of each kind.
  func breach(_ kind: String, _ detail: @autoclosure () -> String) {
    if !breaches.contains(where: { $0.kind == kind }) { breaches.append(Breach(kind: kind, detail: detail())) }
  }

  /// Nearness to a breach is `value` as a fraction of `limit`, in steps of 2 %. Each gene and block counts against it.
  func note(
    _ measure: Measure, about subject: Party?, _ number: Int = 0, _ flags: Bool..., value: Int64 = 0,
    of limit: Int64 = 1
  ) {
    let niche = Niche(measure: measure, situation: flags.reduce(number) { $0 * 2 + ($1 ? 1 : 0) })
    scores.append(
      (niche, min(50, max(0, scaled(value, by: 50, over: limit))) - Int64(played) - blocks / 2, played, subject))
  }
}
