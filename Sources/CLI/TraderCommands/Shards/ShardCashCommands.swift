// `novation shard deposit|withdraw|force`: what a trader sends to a shard, or asks of it (SHARD-3).

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import Shards

extension ShardCommand {
  struct Cash: ParsableArguments {
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @Option(clientID: "Idempotency key of your choice, which makes a retry safe.") var clientId: UInt64?

    func validate() throws {
      if amount.value <= 0 { throw ValidationError("--amount is \(amount), but must be above zero.") }
    }
  }

  struct Deposit: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "deposit", abstract: "Move cash from the anchor to your main account on a shard.",
      discussion: """
        The cash enters the shard's vault at once, and the shard credits it with the next delivery. If the shard \
        never does, `novation shard exit` returns it.
        """)
    @OptionGroup var shard: ShardOption
    @OptionGroup var cash: Cash
    @OptionGroup var signing: OwnerSigningOptions

    func run() async throws {
      let id: Digest = try await shard.id(signing.submit)
      try await signing.send(.deposit(shard: id, amount: cash.amount.value), clientID: cash.clientId)
    }
  }

  struct Withdraw: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "withdraw", abstract: "Send free cash from a shard back to its anchor.",
      discussion: """
        Give a node of the shard. The amount is debited at once. After the anchor has accepted a checkpoint that \
        includes it, a watcher or `novation shard exit` claims it for your main account on the anchor.
        """)
    @OptionGroup var cash: Cash
    @OptionGroup var signing: OwnerSigningOptions

    func run() async throws {
      guard try await signing.submit.api().shards(timeout: signing.duration).home != nil else {
        throw CommandFailure(
          .failed, "this node does not belong to a shard",
          hint: "give a node of the shard, or go through the anchor with `novation shard force withdraw`")
      }
      try await signing.send(
        .sendHome(cash.amount.value), clientID: cash.clientId,
        adding: ReceiptFacts(note: "the anchor pays once it has accepted the checkpoint"))
    }
  }

  struct Force: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "force", abstract: "Act on your shard account through the anchor, if the shard ignores you.",
      discussion: """
        The shard must execute the request within its halt period, or it is closed and everybody is paid out. Its \
        margin rules still apply, so a final receipt means that the request is queued, not that it succeeded. \
        --subaccount names the account on the shard; any fee is paid by your main account on the anchor.
        """,
      subcommands: [Cancel.self, Reduce.self, Withdraw.self])

    struct Target: ParsableArguments {
      @OptionGroup var shard: ShardOption
      @OptionGroup var signing: OwnerSigningOptions

      func send(clientID: UInt64? = nil, _ action: (NetworkTerms) throws -> ForcedAction) async throws {
        let id: Digest = try await shard.id(signing.submit)
        var payer = signing
        payer.chosen.subaccount = nil
        try await payer.send(clientID: clientID, adding: { _ in ReceiptFacts(note: "queued for the shard") }) { terms in
          let forced: ShardAction = .force(shard: id, subAccount: signing.chosen.subaccount ?? 0, try action(terms))
          return [.port(forced.request)]
        }
      }
    }

    struct Cancel: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "cancel", abstract: "Cancel all of the account's orders.")
      @OptionGroup var target: Target

      func run() async throws { try await target.send { _ in .cancelOrders } }
    }

    struct Reduce: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "reduce", abstract: "Place a reduce-only, immediate-or-cancel order.")
      @Option(help: "buy or sell.") var side: SideArgument
      @Option(help: "Instrument name, such as BTC-27MAR26-100000-C.") var instrument: String
      @Option(help: "Contracts, at most 3 decimals.") var quantity: QuantityArgument
      @Option(help: "Limit price in USD per contract.") var price: MoneyArgument
      @OptionGroup var target: Target

      func validate() throws {
        if quantity.value <= 0 { throw ValidationError("--quantity is \(quantity), but must be above zero.") }
        if price.value <= 0 { throw ValidationError("--price is \(price), but must be above zero.") }
      }

      func run() async throws {
        let terms: NetworkTerms = try await target.signing.terms()
        // A shard numbers its instruments as its anchor does.
        let id: InstrumentID = try terms.instrument(instrument)
        // The anchor has the marks but not the shard's book, so the limit is checked as that of an order that rests.
        let order = PlaceOrder(
          instrument: id, side: side == .buy ? .buy : .sell, quantity: quantity.value, price: price.value)
        try await target.signing.submit.priceGuard(terms)?
          .check([.place(order)], of: try target.signing.account(), clientID: nil, isSealed: false)
        try await target.send { _ in
          .reduce(id, quantity: side == .buy ? quantity.value : -quantity.value, price: price.value)
        }
      }
    }

    struct Withdraw: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "withdraw", abstract: "Send free cash back to the anchor.")
      @OptionGroup var cash: Cash
      @OptionGroup var target: Target

      func run() async throws { try await target.send(clientID: cash.clientId) { _ in .sendHome(cash.amount.value) } }
    }
  }
}
