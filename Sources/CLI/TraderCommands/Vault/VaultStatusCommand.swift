// `novation vault status`.

import APIModel
import ArgumentParser
import ClearingModel
import Client
import CommandKit
import Ethereum
import Platform
import Primitives
import VaultServices

extension VaultCommand {
  struct Status: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "status", abstract: "Compare the vault's reserves with the network's books.",
      discussion: """
        Allows for deposits that are not yet credited, and payments that are not yet booked. Exits with 1 if the \
        vault has less than the books hold, if the books have a deposit that the vault lacks, if the vault has \
        a group key that the network never had, or if the Ethereum node is too far behind to tell.
        """)

    @OptionGroup var vault: VaultOptions
    @OptionGroup var socket: SocketOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let contract = try vault.open()
      let (survey, warnings, takesDeposits) = try await compare(contract)
      let document = VaultStatusDocument(contract.address, survey, warnings, takesDeposits: takesDeposits)
      let failure = warnings.first { $0.subject.isGrave || $0.subject == .behind }
      if json.json {
        Terminal.output.line(JSONText.render(document))
      } else {
        Terminal.output.show(document.facts.render(style: Terminal.output.style))
        for warning in warnings where warning != failure {
          Terminal.warn(HumanText.advise(warning.reason, warning.advice))
        }
      }
      if let failure { throw CommandFailure(.failed, failure.reason, hint: failure.advice) }
    }

    private func compare(_ contract: VaultContract) async throws -> (VaultSurvey, [VaultWarning], takesDeposits: Bool) {
      let progress = Progress("reading the vault")
      defer { progress.finish() }
      var api = socket.api
      api.suggestsLocalReads = false
      let survey = try await VaultSurvey(contract, api, from: .latest) { progress.update("\($0) withdrawals") }
      let warnings = VaultWarning.all(
        in: survey, finalizedSeconds: try? await contract.block(.finalized).seconds,
        key: try await VaultKey.read(of: contract, in: survey, at: api))
      return (survey, warnings, try await contract.takesDeposits(given: survey.report, at: survey.latest))
    }
  }
}

private struct VaultStatusDocument: Encodable {
  struct Announcement: Codable, Sendable {
    let chainId: String
    let groupKey: String
    let dailyLimit: String
    @Nullable var successor: String?
    let dueAt: String
  }

  let vault: String
  let source: String
  let token: String
  let guardian: String
  let overflowAccount: String
  /// The network whose proofs the vault accepts.
  let chainId: String
  let groupKey: String
  let frozen: Bool
  let takesDeposits: Bool
  @Nullable var successor: String?
  @Nullable var announced: Announcement?
  let dailyLimit: String
  let allowance: String
  let disputeSeconds: Int64
  let noticeSeconds: Int64
  let balance: String
  /// These four are null if the reserves cannot be checked.
  @Nullable var depositsUnderWay: String?
  @Nullable var payoutsUnderWay: String?
  @Nullable var held: String?
  @Nullable var surplus: String?
  let depositCount: UInt64
  /// The lowest number that is not credited.
  let nextDeposit: UInt64
  let warnings: [String]

  init(_ address: EthereumAddress, _ survey: VaultSurvey, _ warnings: [VaultWarning], takesDeposits: Bool) {
    let report = survey.report
    func figure(_ amount: Int128?) -> Nullable<String> {
      Nullable(wrappedValue: amount.map { money(Amount(clamping: $0)) })
    }
    vault = address.description
    source = printable(survey.terms.sources.dropFirst(Int(report.source)).first ?? "")
    token = report.token.description
    guardian = report.guardian.description
    overflowAccount = report.overflowAccount.hex
    chainId = report.network.chain.hex
    groupKey = report.network.groupKey.hex
    frozen = report.isFrozen
    self.takesDeposits = takesDeposits
    _successor = Nullable(wrappedValue: report.successor?.description)
    _announced = Nullable(
      wrappedValue: report.announcement.map {
        Announcement(
          chainId: $0.network.chain.hex, groupKey: $0.network.groupKey.hex, dailyLimit: money($0.dailyLimit),
          successor: $0.successor?.description, dueAt: ISO8601.format($0.due))
      })
    dailyLimit = money(report.dailyLimit)
    allowance = money(report.allowance)
    disputeSeconds = report.disputePeriod / Duration64.second
    noticeSeconds = report.noticePeriod / Duration64.second
    balance = money(report.balance)
    _depositsUnderWay = figure(survey.reserves?.depositsUnderWay)
    _payoutsUnderWay = figure(survey.reserves?.payoutsUnderWay)
    _held = figure(survey.reserves?.held)
    _surplus = figure(survey.reserves?.surplus)
    depositCount = report.depositCount
    nextDeposit = survey.holdings.deposits.next
    self.warnings = warnings.map { HumanText.advise($0.reason, $0.advice) }
  }

  var facts: Facts {
    func usd(_ amount: String?) -> String? { amount.map { HumanText.decimal($0) + " USD" } }
    var facts = Facts()
    facts.add("vault", vault)
    let frozenState = takesDeposits ? "frozen, but open to deposits" : "frozen"
    facts.add(
      "state", TextTable.Cell(successor != nil ? "replaced" : frozen ? frozenState : "open", frozen ? .red : .green))
    facts.add("balance", money: usd(balance))
    facts.add("deposits not yet credited", money: usd(depositsUnderWay))
    facts.add("payouts not yet booked", money: usd(payoutsUnderWay))
    facts.add("the books hold", money: usd(held))
    if let surplus, surplus.hasPrefix("-") {
      facts.add("shortfall", money: usd(String(surplus.dropFirst())), colour: .red)
    } else {
      facts.add("surplus", money: usd(surplus), colour: .green)
    }
    facts.add("daily limit", money: usd(dailyLimit))
    facts.add("payable now", money: usd(allowance), isLimit: true)
    facts.add("deposits", "\(depositCount), and the next to credit is number \(nextDeposit)")
    facts.add("dispute period", HumanText.duration(disputeSeconds * Duration64.second))
    facts.add("guardian's notice", HumanText.duration(noticeSeconds * Duration64.second))
    facts.add("guardian", guardian)
    facts.add("overflow account", overflowAccount)
    facts.add("token", token)
    facts.add("source", source)
    facts.add("chain", chainId)
    facts.add("group key", groupKey)
    return facts
  }
}
