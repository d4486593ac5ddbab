// What operators must hear about a vault that is otherwise readable. `vault status` prints these, and the attester raises them
// as problems. Pure.

import APIModel
import Client
import Ethereum
import Platform
public import Primitives

public struct VaultWarning: Equatable, Sendable {
  public enum Subject: String, CaseIterable, Sendable {
    case shortfall = "reserves"
    case numbersAhead = "deposit numbers"
    case behind = "Ethereum's newest block"
    case finality = "Ethereum's finality"
    case frozen = "payments"
    case announcement = "guardian"
    case groupKey = "group key"
    case falseKey = "successions"
    case fullHouse = "accounts"

    /// Whether it shows that somebody has cheated, so that the vault should be frozen.
    public var isGrave: Bool { self == .shortfall || self == .numbersAhead || self == .falseKey }
  }

  /// Twice the usual time to finality.
  private static let finalityAgeMax: Timestamp = 30 * Duration64.minute
  /// A payer sends a succession within seconds, and a busy Ethereum may take some minutes to include it.
  private static let keyLagMax: Timestamp = 10 * Duration64.minute

  public let subject: Subject
  public let reason: String
  public let advice: String

  private init(_ subject: Subject, _ reason: String, _ advice: String) {
    self.subject = subject
    self.reason = reason
    self.advice = advice
  }

  /// - Parameters:
  ///   - finalizedSeconds: The time of Ethereum's finalized block, if that is known.
  ///   - key: Nil if it could not be read.
  public static func all(in survey: VaultSurvey, finalizedSeconds: Int64?, key: VaultKey?) -> [VaultWarning] {
    let report = survey.report
    var found: [VaultWarning] = []
    if let surplus = survey.reserves?.surplus, surplus < 0 {
      let missing = HumanText.decimal(money(Amount(clamping: -surplus)))
      found.append(
        VaultWarning(
          .shortfall, "the vault lacks \(missing) USD of what the books hold", "freeze it, and see docs/vault.md"))
    }
    if let ahead = survey.reserves?.numbersAhead, ahead > 0 {
      found.append(
        VaultWarning(
          .numbersAhead,
          "the books have used deposit \(report.depositCount + ahead), but the vault has only \(report.depositCount)",
          "the next real deposits would not be credited; freeze the vault, and see docs/vault.md"))
    }
    if survey.reserves == nil, report.successor == nil {
      let age = HumanText.duration(survey.age(ofSeconds: survey.latest.seconds))
      found.append(
        VaultWarning(
          .behind, "the Ethereum node is \(age) behind", "the reserves cannot be checked until it catches up"))
    }
    if let finalizedAge = finalizedSeconds.map(survey.age(ofSeconds:)), finalizedAge > finalityAgeMax {
      found.append(
        VaultWarning(
          .finality, "the last finalized block is \(HumanText.duration(finalizedAge)) old",
          "deposits and the closing of withdrawals wait for finality"))
    }
    if let successor = report.successor {
      found.append(
        VaultWarning(.frozen, "the funds have moved to \(successor)", "this vault only closes what is still open"))
    } else if report.isFrozen {
      found.append(VaultWarning(.frozen, "the vault is frozen", "only its guardian can thaw it"))
    }
    if let announcement = report.announcement { found.append(warning(about: announcement, in: survey)) }
    if let key, report.successor == nil, let lag = warning(about: key, at: survey.holdings.time) { found.append(lag) }
    if survey.holdings.isFull {
      found.append(
        VaultWarning(
          .fullHouse, "the house can open no more accounts",
          "deposits for new ones go to the overflow account, whose owner must pay them back"))
    }
    return found
  }

  /// Nil while there is nothing to do, as in the first minutes after a succession.
  public static func warning(about key: VaultKey, at now: Timestamp) -> VaultWarning? {
    switch key {
    case .present: return nil
    case .behind(let since):
      if let since, now.saturatingAdding(-keyLagMax) < since { return nil }
      return VaultWarning(
        .groupKey, "the vault still accepts a retired group key",
        "check the payers, or send the calls of `novation vault follow`")
    case .rolledBack:
      return VaultWarning(
        .groupKey, "a freeze has rolled back a succession",
        "the guardian must send the calls of `novation vault follow` before it can thaw")
    case .stranded:
      return VaultWarning(
        .groupKey, "the network signs with a key that is not the vault's key",
        "payouts wait until the guardian has named it")
    case .unknown:
      return VaultWarning(
        .falseKey, "the vault has a group key that the network never had", "freeze it, and see docs/vault.md")
    }
  }

  private static func warning(about announcement: VaultReport.Announcement, in survey: VaultSurvey) -> VaultWarning {
    let report = survey.report
    var changes: [String] = []
    if announcement.network.chain != report.network.chain { changes.append("chain \(announcement.network.chain.hex)") }
    if announcement.network.groupKey != report.network.groupKey, !survey.announcesRetiredKey {
      changes.append("the group key \(announcement.network.groupKey.hex)")
    }
    if announcement.dailyLimit != report.dailyLimit {
      changes.append("a daily limit of \(HumanText.decimal(money(announcement.dailyLimit))) USD")
    }
    if let successor = announcement.successor { changes.append("a move of all funds to \(successor)") }
    let what = changes.isEmpty ? "the present terms" : changes.joined(separator: ", and ")
    return VaultWarning(
      .announcement, "the guardian has announced \(what)",
      "it can be enacted from \(HumanText.time(ISO8601.format(announcement.due)))")
  }
}

extension VaultSurvey {
  /// How long before the books' time an Ethereum block was made.
  public func age(ofSeconds seconds: Int64) -> Timestamp {
    Timestamp(clamping: max(0, Int128(holdings.time) - Int128(seconds) * Int128(Duration64.second)))
  }
}
