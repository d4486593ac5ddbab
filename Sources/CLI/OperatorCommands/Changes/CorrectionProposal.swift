// `novation validator propose correction` (CORRECT-1).

import ArgumentParser
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand.Propose {
  struct Correction: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "correction", abstract: "Correct a deposit that was booked with the wrong amount or account.",
      discussion: """
        Repeat the options of the mistyped deposit, and add --new-amount, --new-account or both. The correction \
        applies in the block after a quorum has approved it. A deposit that still waits is stopped by --new-amount 0, \
        and credited early by a --new-amount that repeats its amount.

        An account that cannot spare the money loses its waiting withdrawals, orders and stops, but keeps its margin. \
        The house's fee account advances the rest, and the account is restricted until it has repaid that.

          novation validator propose correction --number 2 --account alice --amount 50000 --new-amount 500
          novation validator propose correction --number 3 --account alice --amount 700 --new-account bob
        """)
    @Option(help: "Funding source, as named in the genesis. (default: the only one)") var source: String?
    @Option(help: "The deposit's number.") var number: UInt64?
    @Option(help: "In place of --number: the deposit's reference, if a program has booked it without a number.")
    var reference: String?
    @Option(help: "In place of --number: the number of a payout that `novation reconcile payout` has booked.")
    var payout: UInt64?
    @Option(help: "The account that was booked: a key name, a sub-account, an address or an account ID.")
    var account: String
    @Option(help: "The amount that was booked, in USD.") var amount: MoneyArgument
    @Option(help: "The right account. (default: the same)") var newAccount: String?
    @Option(help: "The right amount in USD, or 0 if no money moved. (default: the same)") var newAmount: MoneyArgument?
    @OptionGroup var options: ProposalOptions

    func validate() throws {
      guard [number != nil, reference != nil, payout != nil].count(where: { $0 }) == 1 else {
        throw ValidationError("Name the booking with exactly one of --number, --reference and --payout.")
      }
      if reference != nil, typedReference == nil { throw ValidationError("--reference must be 64 hexadecimal digits.") }
      guard newAccount != nil || newAmount != nil else {
        throw ValidationError("--account and --amount are what was booked. Add --new-amount, --new-account or both.")
      }
      if amount.value < 0 { throw ValidationError("--amount is \(amount), but must not be negative.") }
      if let newAmount, newAmount.value < 0 {
        throw ValidationError("--new-amount is \(newAmount), but must not be negative.")
      }
    }

    func run() async throws {
      let socket = options.signing.submit.socket
      try await requireVersion()
      let terms = try await NetworkTerms.load(from: socket.api, timeout: options.signing.duration)
      let sourceID = try terms.source(source)
      let keys = KeyLocator(socket: socket.socket)
      if let newAccount {
        try await options.signing.submit.depositGuard?.check(try keys.account(newAccount), givenAs: newAccount)
      }
      let sign: Amount = payout == nil ? 1 : -1
      let correction = BookingCorrection(
        source: sourceID, reference: bookingReference(source: sourceID),
        booked: .init(account: try keys.account(account), amount: sign * amount.value),
        corrected: .init(account: try keys.account(newAccount ?? account), amount: sign * (newAmount ?? amount).value))
      try await options.propose(.market(.correction(correction)), try await options.validators())
    }

    /// The daily report writes a reference with "0x" before it.
    private var typedReference: Digest? {
      reference.flatMap { Digest(hex: $0.hasPrefix("0x") ? String($0.dropFirst(2)) : $0) }
    }

    private func bookingReference(source: SourceID) -> Digest {
      if let payout { return BookingCorrection.reference(ofPayout: payout) }
      return typedReference ?? BookingCorrection.reference(ofDeposit: number ?? 0, source: source)
    }

    private func requireVersion() async throws {
      let rules = ProtocolRules(version: try await options.signing.protocolVersion())
      guard rules.correctsBookings else {
        throw CommandFailure(
          .failed, "corrections need protocol version 5, but the network runs version \(rules.version)",
          hint: "nothing was sent; upgrade it with `novation validator propose upgrade`")
      }
    }
  }
}
