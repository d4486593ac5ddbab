// `novation instrument`: the work of the listing authority.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives

struct InstrumentCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "instrument", abstract: "List, halt and resume instruments, as the listing authority.",
    discussion: """
      `novation query instrument` and `novation query listing-rules` show the result.

        novation instrument add BTC-25DEC26-150000-C --tick 5 --lot 0.01 --key listing
        novation instrument halt BTC-25DEC26-150000-C --key listing
        novation instrument halt BTC --reason "listing under review" --key listing
        novation instrument rule BTC --weeks 4 --key listing

      \(MeasureHelp.roles)
      """,
    subcommands: [Add.self, Halt.self, Resume.self, Rule.self])

  /// Some instruments, or one whole underlying.
  struct Selection: ParsableArguments {
    private static let trading: String = "open,postOnly,auction"

    @Argument(help: "Instruments, such as BTC-27MAR26-100000-C or BTC-27MAR26, or one underlying, such as BTC.")
    var instruments: [String] = []
    @Option(help: "The underlying, as an option.") var underlying: String?
    @OptionGroup var signing: RoleSigningOptions

    var symbol: String? { underlying ?? instruments.first { InstrumentName.isSymbol($0.uppercased()) } }

    func validate() throws {
      if instruments.count > Limits.maxActions {
        throw ValidationError("Give at most \(Limits.maxActions) instruments.")
      }
      let count = instruments.count + (underlying == nil ? 0 : 1)
      if count == 0 || symbol != nil && count > 1 {
        throw ValidationError("Give either instruments or one underlying.")
      }
    }

    /// An underlying gets `measure`. Where the protocol has none, each of its instruments gets `state`.
    func set(_ state: InstrumentState, measure: (UnderlyingID) -> MeasureChange) async throws {
      var names = instruments
      if let symbol {
        if try await takesMeasure(symbol, state) { return try await signing.send(for: symbol, measure) }
        let stopped = "halted,cancelOnly,reduceOnly"
        names = try await listed(
          of: symbol, in: state == .open ? stopped : state == .reduceOnly ? "open" : "\(Self.trading),\(stopped)")
        guard !names.isEmpty else {
          throw CommandFailure(
            .failed, "\(printable(symbol)) has no instrument to change", hint: "nothing was sent; see `novation status`"
          )
        }
      }
      for start in stride(from: 0, to: names.count, by: Limits.maxActions) {
        let part = names[start...].prefix(Limits.maxActions)
        try await signing.send { terms in try part.map { .setState(try terms.instrument($0), state) } }
      }
      if symbol != nil, state != .open {
        signing.next(
          "Before protocol version \(ActionTag.measure.since), this does not cover instruments that are listed later.")
      }
    }

    /// An underlying whose instruments were all halted by name is resumed that way too. While some trade it is not, so that
    /// a repeated command leaves single halts alone.
    private func takesMeasure(_ symbol: String, _ state: InstrumentState) async throws -> Bool {
      guard let all = try await signing.measuresIfSupported() else { return false }
      let restrictions = all.filter { $0.underlying == symbol.uppercased() && $0.restrictsTrading }
      guard state == .open, restrictions.documents.isEmpty else { return true }
      return try await !listed(of: symbol, in: Self.trading).isEmpty
    }

    private func listed(of symbol: String, in states: String) async throws -> [String] {
      let path = RequestPath("instruments").with("underlying", symbol)
      let reply = try await signing.submit.socket.api.read(
        InstrumentsDocument.self, at: path.with("state", states), timeout: signing.duration)
      return reply.contracts.map(\.name)
    }
  }

  struct Add: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "add", abstract: "List new options, futures or perpetuals.")
    @Option(help: "Price step in USD, a multiple of 0.001.") var tick: MoneyArgument
    @Option(help: "Quantity step in contracts.") var lot: QuantityArgument
    @Argument(help: "Instruments, such as BTC-27MAR26-100000-C, BTC-27MAR26 or BTC-PERP.") var instruments: [String]
    @OptionGroup var signing: RoleSigningOptions

    func validate() throws {
      let most = Limits.maxListingsPerAction
      if instruments.count > most { throw ValidationError("Give at most \(most) instruments.") }
      if tick.value <= 0 || !tick.value.isMultiple(of: Limits.pricePerLot) {
        throw ValidationError("--tick is \(tick), but must be a positive multiple of 0.001.")
      }
      if lot.value <= 0 { throw ValidationError("--lot is \(lot), but must be above zero.") }
    }

    func run() async throws {
      try await signing.send { terms in
        let ids = try instruments.map { try terms.instrument($0) }
        return [.list(ids.map { Listing(instrument: $0, tick: tick.value, lot: lot.value) })]
      }
    }
  }

  struct Halt: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "halt", abstract: "Halt or restrict trading; orders stay, and can be cancelled.",
      discussion: """
        Accounts below their stop level still have their positions closed at the index. Only the risk manager or a \
        quorum can stop that, by a doubt of the price.

        \(MeasureHelp.roles)
        """)

    enum State: String, WordArgument { case halted, cancelOnly, reduceOnly, postOnly, auction }

    @Option(help: "The state to enter.") var state: State = .halted
    @OptionGroup var selection: Selection
    @OptionGroup(title: "For an underlying") var measure: MeasureOptions

    func validate() throws {
      if selection.symbol == nil, !measure.isEmpty { throw ValidationError("--reason and --for need an underlying.") }
      if selection.symbol != nil, state == .postOnly || state == .auction {
        throw ValidationError("--state \(state.rawValue) needs instruments; an underlying is halted or reduceOnly.")
      }
    }

    func run() async throws {
      if !measure.isEmpty { _ = try await selection.signing.measuresInForce() }
      try await selection.set(InstrumentState(name: state.rawValue) ?? .halted) {
        measure.imposing(state == .reduceOnly ? .reduceOnly : .halt, on: $0)
      }
      selection.signing.next("Cures go on. If the index may be wrong, the risk manager has `risk halt --doubt-price`.")
    }
  }

  struct Resume: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "resume", abstract: "Resume continuous trading, or end an auction.", discussion: MeasureHelp.roles)
    @OptionGroup var selection: Selection

    func run() async throws { try await selection.set(.open) { .lift(underlying: $0, kind: nil) } }
  }

  struct Rule: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "rule", abstract: "Set the rule by which new expiries and strikes are listed.",
      discussion: """
        What you leave out keeps its value from the rule in force, or else from the recommended rule. Listed \
        instruments stay until they expire.
        """)

    @Argument(help: "Underlying, such as BTC.") var underlying: String
    @Option(help: "Daily expiries, at most 14.") var days: Int?
    @Option(help: "Fridays, at most 12.") var weeks: Int?
    @Option(help: "Last Fridays of a month, at most 12.") var months: Int?
    @Option(help: "Last Fridays of a quarter, at most 12.") var quarters: Int?
    @Option(help: "Hour of expiry, UTC.") var hour: Int?
    @Option(help: "Strikes on each side of the index, at most 50.") var strikes: Int?
    @Option(help: "Largest distance between strikes, as a share of the index such as 2%.") var step: PercentArgument?
    @Option(help: "Price step of options in USD.") var tick: MoneyArgument?
    @Option(help: "Quantity step of options.") var lot: QuantityArgument?
    @Option(help: "Price step of futures in USD.") var futureTick: MoneyArgument?
    @Option(help: "Quantity step of futures; 0 lists none.") var futureLot: QuantityArgument?
    @Option(help: "Number of the underlying's instruments at which the rule stops listing.") var limit: Int?
    @Flag(help: "End the rule.") var off: Bool = false
    @OptionGroup var signing: RoleSigningOptions

    func validate() throws {
      let values: [Any?] = [
        days, weeks, months, quarters, hour, strikes, step, tick, lot, futureTick, futureLot, limit,
      ]
      if off, values.contains(where: { $0 != nil }) { throw ValidationError("--off takes no settings of a rule.") }
    }

    func run() async throws {
      guard !off else {
        return try await signing.send { [.setListingRule(ListingRule(underlying: try $0.underlying(underlying)))] }
      }
      let entry = changing(try await inForce() ?? .recommended(for: underlying.uppercased()))
      try await signing.send { terms in
        [.setListingRule(try explained { try entry.rule(underlyings: terms.underlyings) })]
      }
    }

    private func inForce() async throws -> ListingRuleDocument? {
      let document = try await signing.submit.socket.api.read(
        ListingRulesDocument.self, at: RequestPath("listing-rules"), timeout: signing.duration)
      return document.rules.first { $0.underlying == underlying.uppercased() }
    }

    private func changing(_ base: ListingRuleDocument) -> ListingRuleDocument {
      var entry = base
      entry.days = days ?? base.days
      entry.weeks = weeks ?? base.weeks
      entry.months = months ?? base.months
      entry.quarters = quarters ?? base.quarters
      entry.hour = hour ?? base.hour
      entry.strikes = strikes ?? base.strikes
      entry.stepPpm = step?.value ?? base.stepPpm
      entry.tick = tick?.description ?? base.tick
      entry.lot = lot?.description ?? base.lot
      entry.futureTick = futureTick?.description ?? base.futureTick
      entry.futureLot = futureLot?.description ?? base.futureLot
      entry.limit = limit ?? base.limit
      return entry
    }
  }
}
