// `novation vault deposit` and `claim`, which print calls for the trader's own wallet.

import APIModel
import ArgumentParser
import ChainModel
import ClearingModel
import Client
import CommandKit
import Ethereum
import Ledger
import Platform
import Primitives
import VaultServices
import Wire

extension VaultContract {
  static let resumed: CommandFailure = CommandFailure(
    .failed, "the network has resumed, and the vault does not accept it yet", hint: "see `novation vault status`")

  /// The vault at the newest block. Throws unless it accepts this network's proofs.
  fileprivate func currentReport(for terms: NetworkTerms, withdrawals: [EthereumHash] = []) async throws -> (
    EthereumBlock, VaultReport
  ) {
    let block = try await block(.latest)
    let report = try await report(at: block, withdrawals: withdrawals)
    guard try VaultBinding(of: report, to: terms) == .current else { throw Self.resumed }
    return (block, report)
  }
}

extension VaultReport {
  fileprivate func requireOpen() throws {
    if let successor { throw CommandFailure(.failed, "this vault's funds have moved to \(successor)") }
    if isFrozen {
      throw CommandFailure(.failed, "the vault is frozen", hint: "try again once its guardian has thawed it")
    }
  }
}

extension VaultCommand {
  struct Deposit: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "deposit", abstract: "Print the two calls with which your wallet deposits USDC.",
      discussion: """
        The account is credited once Ethereum has finalized the deposit, after about 15 minutes. A plain \
        transfer of tokens to the vault names no account, and credits nobody.
        """)

    @Option(help: "Credited account: a key name, a sub-account such as alice/1, an address or an account ID.")
    var account: String
    @Option(help: "USD, at least 10 and with at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var vault: VaultOptions
    @OptionGroup var socket: SocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag
    @OptionGroup var strictness: StrictFlag

    func validate() throws {
      guard (VaultCall.depositMin...Limits.maxTransfer).contains(amount.value) else {
        throw ValidationError("--amount is \(amount), but must be from 10 to \(Limits.maxTransfer / 1_000_000) USD.")
      }
    }

    func run() async throws {
      let id = try KeyLocator(socket: socket.socket).account(account)
      // The vault reserves every account that begins with 24 zero bytes. An Ethereum address that was padded has 12.
      guard id.words.0 != 0 else { throw CommandFailure(.failed, "\(id.hex) is no trader's account") }
      let contract = try vault.open()
      let (chain, token) = try await prepare(contract, for: id)
      let units = UInt64(amount.value)
      let approval = CallDocument(.approve(units, of: token, for: contract.address), onChain: vault.ethereumChain)
      let deposit = CallDocument(
        .deposit(units, for: id, on: chain, to: contract.address), onChain: vault.ethereumChain)
      if json.json { return Terminal.output.line(JSONText.render(["calls": [approval, deposit]])) }
      Terminal.output.line("Send these from your wallet on Ethereum's chain \(vault.ethereumChain), with no ether.")
      approval.show(step: 1, "Let the vault take \(amount) USDC.")
      deposit.show(step: 2, "Deposit them for \(id.address).")
      Terminal.output.line("\nThe account is credited about 15 minutes later, once Ethereum has finalized the deposit.")
    }

    private func prepare(_ contract: VaultContract, for id: AccountID) async throws -> (Digest, EthereumAddress) {
      let progress = Progress("reading the vault")
      defer { progress.finish() }
      var api = socket.api
      api.suggestsLocalReads = false
      let patience = timeout.timeout.duration
      let terms = try await NetworkTerms.load(from: api, timeout: patience)
      let block = try await contract.block(.latest)
      let report = try await contract.report(at: block)
      let binding = try VaultBinding(of: report, to: terms)
      let takesDeposits = try await contract.takesDeposits(given: report, at: block)
      // A chain that is only announced needs a frozen vault whose guardian has opened deposits.
      guard binding == .current || (report.isFrozen && takesDeposits) else { throw VaultContract.resumed }
      if !takesDeposits { try report.requireOpen() }
      // This fails while the network has no quorum, and could not credit the deposit.
      let head = try await api.head(timeout: patience)
      let names = [RecordName(ClearingTable.accounts, AccountKey(id)), .totals]
      let values = try await api.records(names, atLeast: head.height, timeout: patience).values
      let isNew = values[0] == nil
      let totals = values[1].flatMap { try? WireReader.decode(TotalsRecord.self, from: $0) }
      if isNew, let totals, totals.nextAccount >= Limits.maxAccounts {
        throw CommandFailure(.failed, "the network can open no more accounts", hint: "deposit to an existing one")
      }
      if isNew { try await strictness.depositGuard(at: api, timeout: patience)?.check(id, givenAs: account) }
      return (terms.chain, report.token)
    }
  }

  struct Claim: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "claim", abstract: "Print the calls with which any wallet has the vault pay a withdrawal.",
      discussion: """
        The first call proves the withdrawal, and the second pays it after the dispute period. An operator's payer \
        usually sends both, and the command leaves out what has been done. Whoever sends them, the money goes to \
        the withdrawal's destination.
        """)

    private struct Document: Encodable {
      let withdrawal: UInt64
      let id: String
      /// unrequested | requested | paid
      var state: String
      /// From when it can be paid, once it is requested.
      @Nullable var readyAt: String?
      var calls: [CallDocument] = []
    }

    @Argument(help: "Withdrawal number.") var number: UInt64
    @OptionGroup var vault: VaultOptions
    @OptionGroup var socket: SocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let contract = try vault.open()
      let progress = Progress("reading the proof and the vault")
      defer { progress.finish() }
      let terms = try await NetworkTerms.load(from: socket.api, timeout: timeout.timeout.duration)
      let proof = try await authorisedProof()
      let id = proof.record.vaultID(number: number)
      let (block, report) = try await contract.currentReport(for: terms, withdrawals: [id])

      var document = Document(withdrawal: number, id: EthereumRPC.text(of: id.bytes), state: "paid", readyAt: nil)
      let pay = CallDocument(.pay(id, at: contract.address), onChain: vault.ethereumChain)
      if report.progress != [.paid] { try requirePayable(proof.record, by: report, at: block) }
      switch report.progress[0] {
      case .paid: break
      case .requested(let ready):
        document.state = "requested"
        document.readyAt = ISO8601.format(ready)
        document.calls = [pay]
      case .unrequested:
        let request = VaultCall.request(proof, at: contract.address)
        if let reason = try await contract.refusal(of: request.data, at: block) {
          throw CommandFailure(.failed, "the vault refuses withdrawal \(number): \(reason)", hint: Self.hints[reason])
        }
        document.state = "unrequested"
        document.calls = [CallDocument(request, onChain: vault.ethereumChain), pay]
      }
      progress.finish()
      if report.progress == [.unrequested], proof.record.amount > report.allowance {
        let allowance = Self.usd(report.allowance)
        Terminal.warn("the vault's daily limit lets it pay only \(allowance) at present, so step 2 has to wait longer")
      }
      if json.json { return Terminal.output.line(JSONText.render(document)) }
      show(document, of: proof.record, report)
    }

    private static let refund: String = "the money returns to the account after the payment period"
    /// By the vault's reason.
    private static let hints: [String: String] = [
      "too late": refund, "bad destination": refund, "another source": "check --vault",
      "unsuitable header": "try again in a few seconds",
      "bad signature": "the vault may not have the network's group key; see `novation vault follow`",
      "daily limit": "too many withdrawals are waiting, so \(refund)",
    ]

    private static func usd(_ amount: Amount) -> String { HumanText.decimal(money(amount)) + " USD" }

    /// A local read, because a node that has lost its quorum can still prove what was certified before (PROOF-3).
    private func authorisedProof() async throws -> WithdrawalProof {
      let path = RequestPath("withdrawals", String(number)).with("consistency", "local").with("proof", "true")
      let document: WithdrawalDocument
      do {
        document = try await socket.api.read(WithdrawalDocument.self, at: path, timeout: timeout.timeout.duration)
      } catch {
        guard error.message.hasPrefix("there is no open withdrawal") else { throw error }
        throw CommandFailure(.failed, error.message, hint: "it has been paid or returned, or the number is wrong")
      }
      guard document.withdrawal == number, let proof = WithdrawalProof(document) else {
        throw NodeAPI.failure(.malformed("it has no proof of the withdrawal"))
      }
      guard document.authorised else {
        let when = proof.record.isHeld ? "the resumed network is reconciled" : HumanText.time(document.payableFrom)
        throw CommandFailure(.failed, "withdrawal \(number) is not authorised until \(printable(when))")
      }
      return proof
    }

    private func requirePayable(_ record: WithdrawalRecord, by report: VaultReport, at block: EthereumBlock) throws {
      try report.requireOpen()
      guard block.seconds < record.payableUntil / Duration64.second else {
        throw CommandFailure(.failed, "the payment period of withdrawal \(number) is over", hint: Self.refund)
      }
      guard record.amount <= report.dailyLimit else {
        throw CommandFailure(
          .failed, "withdrawal \(number) exceeds the vault's daily limit of \(Self.usd(report.dailyLimit))",
          hint: Self.refund)
      }
    }

    private func show(_ document: Document, of record: WithdrawalRecord, _ report: VaultReport) {
      let payment = "\(Self.usd(record.amount)) to \(printable(String(decoding: record.destination, as: UTF8.self)))"
      guard let pay = document.calls.last else { return Terminal.output.line("The vault has paid \(payment).") }
      Terminal.output.line("Send from any wallet on Ethereum's chain \(pay.chainId), with no ether.")
      if document.calls.count > 1 { document.calls[0].show(step: 1, "Prove withdrawal \(number).") }
      let from = document.readyAt.map(HumanText.time) ?? "\(HumanText.duration(report.disputePeriod)) after step 1"
      let until = HumanText.time(ISO8601.format(record.payableUntil / Duration64.second * Duration64.second))
      pay.show(step: document.calls.count, "Pay \(payment).\nThis works from \(from), and until \(until).")
    }
  }
}
