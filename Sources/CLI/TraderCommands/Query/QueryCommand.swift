// `novation query ...`: state, from any node.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct QueryCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "query", abstract: "Show accounts, P&L, portfolio margin, Greeks, blocks and other state.",
    subcommands: [
      AccountQuery.self, Position.self, Margin.self, Greeks.self, Order.self, Instrument.self,
      CandlesQuery.self, TickerQuery.self, SettlementQuery.self,
      Block.self, TransactionQuery.self,
      CertificateQuery.self, KeysQuery.self, Oracle.self, Liquidations.self, Withdrawal.self,
      WaitingDepositsQuery.self, ListingRules.self,
      ParametersQuery.self, ReliabilityQuery.self, SurvivalQuery.self, SealingQuery.self, PrivateBookQuery.self,
    ])

  struct Position: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "position", abstract: "Show an account's positions and unrealised P&L.")
    @Argument(help: "Key name, address or account ID.") var account: String
    @Argument(help: "Show only this instrument.") var instrument: String?
    @Option(name: .customLong("instrument"), help: ArgumentHelp("The same, as an option.", valueName: "instrument"))
    var only: String?
    @OptionGroup(title: InstrumentFilterOptions.title) var filter: InstrumentFilterOptions
    @OptionGroup var query: RecordQueryOptions

    func validate() throws {
      if instrument != nil, only != nil { throw ValidationError("Give the instrument once.") }
    }

    func run() async throws {
      let answer = try await query.account(account, instrument: instrument ?? only, filter: filter)
      query.print(answer, json: { _ in AccountExcerpt(positionsOf: answer.document) }) {
        AccountView.positions($0.positions, $1)
      }
    }
  }

  struct Order: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "order", abstract: "Show an open order, or all those of an account.",
      discussion: "`novation order show` also finds a filled or cancelled order.")
    @Argument(help: "Order ID, key name or account ID.", transform: IDArgument.read) var subject: String
    @Option(help: "Of an account's orders, show only those in this instrument.") var instrument: String?
    @OptionGroup(title: InstrumentFilterOptions.title) var filter: InstrumentFilterOptions
    @OptionGroup var query: RecordQueryOptions

    /// An account ID may have only decimal digits too, but it has 64 of them.
    private var id: UInt64? { subject.count < 64 ? UInt64(subject) : nil }

    func validate() throws {
      if id != nil, instrument != nil || !filter.isEmpty {
        throw ValidationError("Filters apply to the orders of an account, not to an order ID.")
      }
      if id == nil, !AccountID.resemblesAddress(subject),
        (try? KeyLocator(socket: query.socket.socket).account(subject)) == nil
      {
        throw ValidationError("\"\(subject)\" is not an order ID, a key name or an account ID.")
      }
    }

    func run() async throws {
      guard let id else { return try await query.printOrders(of: subject, instrument: instrument, filter: filter) }
      try await query.show(OrderReadDocument.self, at: RequestPath("orders", String(id))) {
        AccountView.orders([$0.order], $1)
      }
    }
  }

  struct Instrument: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "instrument", abstract: "Show one instrument, or list those that pass the filters.")
    @Argument(help: "Instrument, such as BTC-27MAR26-100000-C, or an underlying. (default: all)") var instrument:
      String?
    @OptionGroup(title: InstrumentFilterOptions.title) var filter: InstrumentFilterOptions
    @OptionGroup var query: RecordQueryOptions

    private var symbol: String? { instrument.flatMap { InstrumentName.isSymbol($0.uppercased()) ? $0 : nil } }
    private var name: String? { symbol == nil ? instrument : nil }

    func validate() throws {
      if instrument == "" { throw ValidationError("The instrument name is empty: omit it to list all instruments.") }
      if name == nil, query.proof.isWanted { throw ValidationError("--proof covers one instrument: give its name.") }
      if name != nil, !filter.isEmpty { throw ValidationError("Give either an instrument or filters.") }
      if symbol != nil, filter.underlying != nil { throw ValidationError("Give the underlying once.") }
    }

    func run() async throws {
      if let name {
        let answer = try await query.read(InstrumentReadDocument.self, at: RequestPath("instruments", name))
        let instrument = answer.document.instrument
        await show([instrument], funding: try await funding(of: instrument), of: answer)
      } else {
        let path = filter.narrow(RequestPath("instruments").with("underlying", symbol))
        let answer = try await query.read(InstrumentsDocument.self, at: path)
        await show(answer.document.contracts, funding: nil, of: answer)
      }
    }

    /// Nil unless it is a perpetual. A proof does not cover it.
    private func funding(of instrument: InstrumentDocument) async throws -> FundingRateDocument? {
      guard InstrumentName.isPerpetual(instrument.name), !query.proof.isWanted else { return nil }
      let rates = try await query.read(FundingRatesDocument.self, at: RequestPath("funding")).document
      return rates.perpetuals.first { $0.instrument == instrument.name }
    }

    /// With the measures for their underlyings, which a proof does not cover.
    private func show(
      _ instruments: [InstrumentDocument], funding: FundingRateDocument?, of answer: NodeAnswer<some Decodable>
    ) async {
      let symbols = Set(instruments.map(\.underlying))
      let all = query.proof.isWanted ? MeasuresInForce(status: nil) : await MeasuresInForce(asking: query.socket.api)
      let measures = all.filter { symbols.contains($0.underlying) }
      let added = measures.documents.isEmpty ? [:] : ["measures": measures.documents]
      let rate = funding.map { ["funding": $0] } ?? [:]
      query.print(answer, json: { $0.merging(added).merging(rate) }) { _, style in
        let facts = funding.map { "\n" + MarketView.funding($0, style) } ?? ""
        return MarketView.instruments(instruments, style) + facts + measures.render(style)
      }
    }
  }

  struct Block: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "block", abstract: "Show a block.")
    @Argument(help: "Height, or latest.") var height = HeightArgument.latest
    @OptionGroup var query: RecordQueryOptions
    func run() async throws {
      try await query.show(BlockDocument.self, at: RequestPath("blocks", height.text), ChainView.block)
    }
  }

  struct CertificateQuery: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "certificate", abstract: "Show the certificate that proves the state at a height.")
    @Argument(help: "Height, or latest.") var height = HeightArgument.latest
    @Flag(help: "Include the validators' individual votes, which can be verified with the genesis alone.") var votes =
      false
    @OptionGroup var query: RecordQueryOptions
    func run() async throws {
      let path = RequestPath("certificates", height.text).with("votes", votes ? "true" : nil)
      try await query.show(CertificateDocument.self, at: path, ChainView.certificate)
    }
  }

  struct Liquidations: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "liquidations", abstract: "Show accounts in liquidation and the default waterfall's funds.")
    @OptionGroup var query: QueryOptions
    func run() async throws {
      let all = try await NodeAnswer.joining(["liquidations"], at: RequestPath("liquidations"), next: \.next) {
        try await query.read(LiquidationsDocument.self, at: $0)
      }
      query.print(all, MarketView.liquidations)
    }
  }

  struct Withdrawal: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "withdrawal", abstract: "Show one open withdrawal, or list all.",
      discussion:
        "With --proof --json, prints the proof that a custodian verifies before paying; see docs/api-and-proofs.md.")
    @Argument(help: "Withdrawal number. (default: all)") var number: UInt64?
    @OptionGroup var query: RecordQueryOptions

    func validate() throws {
      if number == nil, query.proof.isWanted {
        throw ValidationError("--proof covers one withdrawal: give its number.")
      }
    }

    func run() async throws {
      guard let number else {
        let all = try await NodeAnswer<WithdrawalsDocument>.joining(
          ["withdrawals"], at: RequestPath("withdrawals"), parameter: "from",
          next: { $0.nextNumber.map { String($0) } },
          read: { try await query.read(WithdrawalsDocument.self, at: $0) })
        return query.print(all) { MarketView.withdrawals($0.withdrawals, $1) }
      }
      try await query.show(WithdrawalDocument.self, at: RequestPath("withdrawals", String(number))) {
        MarketView.withdrawals([$0], $1)
      }
    }
  }

  struct ListingRules: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "listing-rules", abstract: "Show the rules that list new expiries and strikes.")
    @OptionGroup var query: QueryOptions
    func run() async throws {
      try await query.show(ListingRulesDocument.self, at: RequestPath("listing-rules"), MarketView.listingRules)
    }
  }

  struct Oracle: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "oracle", abstract: "Show index prices and implied volatility surfaces.")
    @OptionGroup var query: QueryOptions
    func run() async throws {
      let oracle = try await query.read(OracleDocument.self, at: RequestPath("oracle"))
      let market = query.json.json ? MarketWarnings([]) : await MarketWarnings(asking: query.socket.api)
      query.print(oracle) { market.render($1) + MarketView.oracle($0, $1) }
    }
  }
}

/// A height or "latest".
struct HeightArgument: ExpressibleByArgument, CustomStringConvertible {
  let text: String
  static let latest = HeightArgument(text: "latest")

  private init(text: String) { self.text = text }

  init?(argument: String) {
    let argument: String = argument.lowercased()
    guard argument == "latest" || UInt64(argument).map({ $0 < ordinalLimit }) == true else { return nil }
    text = argument
  }

  var description: String { text }
  var defaultValueDescription: String { text }
}

extension QueryArguments {
  /// The account of a key's name or of 64 hexadecimal digits, of its positions and orders those in one instrument if given.
  func account(
    _ name: String, instrument: String? = nil, filter: InstrumentFilterOptions? = nil
  ) async throws -> NodeAnswer<AccountDocument> {
    let id = try KeyLocator(socket: socket.socket).account(name)
    let path: RequestPath = RequestPath("accounts", id.hex).with("instrument", instrument)
    let narrowed: RequestPath = filter?.narrow(path) ?? path
    let answer = try await read(AccountDocument.self, at: narrowed)
    guard proof.isWanted else { return answer }
    return try await PinOptions.parse([]).api(socket, proven: true).provenAccount(
      answer, of: id, at: narrowed, timeout: timeout.timeout.duration)
  }

  func printOrders(of name: String, instrument: String?, filter: InstrumentFilterOptions) async throws {
    let answer = try await account(name, instrument: instrument, filter: filter)
    print(answer, json: { _ in AccountExcerpt(ordersOf: answer.document) }) {
      AccountView.orders($0.orders, $1) + ($0.triggers.isEmpty ? "" : "\n" + AccountView.triggers($0.triggers, $1))
    }
  }
}
