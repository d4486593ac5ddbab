// `novation liquidation` and `novation fund`: what others do for the market when an account is in liquidation.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform

struct LiquidationCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "liquidation", abstract: "Bid in liquidation auctions or act as a backstop.",
    discussion: "`novation query liquidations` lists the accounts in liquidation and the current rewards.",
    subcommands: [Bid.self, Backstop.self])

  struct Bid: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "bid",
      abstract: "Take over a share of an account's positions at mark prices, for the current reward.",
      discussion: """
        The bid fills only as far as needed to restore the account's margin. Your own margin must cover the \
        positions.
        """)
    @Option(help: "Account in liquidation: a key name or account ID.") var account: String
    @Option(help: "Percentage of each position to take over, such as 50 or 12.5%.") var percent: Share
    @Option(help: "Reject the bid if the reward for your share is below this amount in USD.") var leastReward:
      MoneyArgument?
    @OptionGroup var signing: OwnerSigningOptions

    /// In 1e-6.
    struct Share: TypedArgument {
      let value: Int64

      /// A bare number is a percentage, unless it is below 1 and so may be a fraction.
      init(typed text: String) throws(TypedValueError) {
        let number: TypedNumber = try TypedNumber(text)
        value =
          number.unit.isEmpty && number.double >= 1
          ? try number.scaled(by: 4) : try TypedDecimal.percentage(text, scale: 6)
        guard (1...1_000_000).contains(value) else { throw TypedValueError(text, "must be above 0% and at most 100%") }
      }
    }

    func run() async throws {
      let debtor = try KeyLocator(socket: signing.submit.socket.socket).account(account)
      try await signing.send { _ in
        [
          .bid(
            LiquidationBid(account: debtor, share: percent.value, leastReward: leastReward?.value ?? 0))
        ]
      }
    }
  }

  struct Backstop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "backstop", abstract: "Offer to take over positions that the auction does not sell.",
      discussion: "Backstop providers receive the positions pro rata at mark prices, with the maximum reward.")
    @Option(help: "Maximum maintenance margin, in USD, to take from one account in one round; 0 cancels the offer.")
    var limit: MoneyArgument
    @OptionGroup var signing: OwnerSigningOptions

    func validate() throws {
      if limit.value < 0 { throw ValidationError("--limit is \(limit), but must not be negative.") }
    }

    func run() async throws {
      try await signing.send { _ in [.backstop(limit: limit.value)] }
    }
  }
}

struct FundCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "fund", abstract: "Contribute to the mutual default fund, or give money to the house for good.",
    subcommands: [Contribute.self, Withdraw.self, Insurance.self, HouseCapital.self])

  struct Contribute: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "contribute", abstract: "Pay into the default fund.",
      discussion: """
        Contributions cover default losses after the house capital and the insurance fund. In a default, members \
        may be assessed once more for the same amount.
        """)
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var signing: OwnerSigningOptions

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
    }

    func run() async throws { try await signing.send { _ in [.fund(amount: amount.value)] } }
  }

  struct Withdraw: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "withdraw",
      abstract: "Withdraw a contribution after its notice period, unless a pending loss could reach it.",
      discussion: "It returns to your account. To take cash out of the network, use `novation withdraw`.")
    @Option(help: "USD of your contribution to the default fund, at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var signing: OwnerSigningOptions

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
    }

    func run() async throws {
      let hints: [RejectionCode: String] = [
        .badAmount:
          "this takes back at most what you paid with `fund contribute`; for your cash, use `novation withdraw`",
        .fundLocked:
          "it is locked for a notice period after your last payment, and while a pending loss could reach it",
      ]
      try await signing.send(hints: hints) { _ in [.fund(amount: 0 - amount.value)] }
    }
  }

  /// GOV-6
  struct Gift: ParsableArguments {
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @Flag(name: .customLong("gift"), help: "Give the money away for good.")
    var isMeant: Bool = false
    @Option(clientID: "Idempotency key of your choice, which makes a retry safe.") var clientId: UInt64?
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
    }

    func send(to fund: SystemAccount, named name: String) async throws {
      let gift = "a gift to \(name), which never comes back"
      guard isMeant else {
        throw CommandFailure(
          .failed, "nothing was signed: this is no deposit, but \(gift)", hint: "to give it away, add --gift")
      }
      guard try await signing.submit.api().progress(timeout: signing.duration).protocolVersion >= 3 else {
        throw CommandFailure(.failed, "this needs protocol version 3", hint: "nothing was sent")
      }
      try await signing.send(clientID: clientId, adding: { _ in ReceiptFacts(note: "this is \(gift)") }) { _ in
        [.transfer(to: fund.id, amount: amount.value)]
      }
    }
  }

  struct Insurance: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "insurance", abstract: "Make a gift to the insurance fund. It is no deposit, and never comes back.")
    @OptionGroup var gift: Gift

    func run() async throws { try await gift.send(to: .insurance, named: "the insurance fund") }
  }

  struct HouseCapital: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "house-capital",
      abstract: "Make a gift to the house's capital. It is no deposit, and never comes back.")
    @OptionGroup var gift: Gift

    func run() async throws { try await gift.send(to: .houseCapital, named: "the house's capital") }
  }
}
