// `novation query margin` and `novation query greeks`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

extension QueryCommand {
  struct Margin: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "margin", abstract: "Show an account's portfolio margin, or run a what-if scenario.",
      discussion: """
        The --what-if file describes a scenario in JSON. Every part is optional, and they apply in this order: a \
        cash deposit, immediate trades (at the mark price if none is given), new resting orders, and market moves:
          {"cash": "1000",
           "positions": [{"instrument": "BTC-27MAR26", "quantity": "-0.5",
                          "price": "97000"}],
           "orders": [{"instrument": "BTC-27MAR26-100000-C", "side": "sell",
                       "quantity": "1", "price": "2500"}],
           "moves": [{"underlying": "BTC", "spot": "-10%", "volatility": "5%",
                      "days": "1"}]}
        The node evaluates it on final state with the same code that checks orders, and changes nothing. \
        It also says whether it would accept the payment, trades and orders now, and if not, which rule refuses.
        """)
    @Argument(help: "Key name, address or account ID.") var account: String
    @Option(help: "Scenario file, or - for standard input.", completion: .file()) var whatIf: String?
    @OptionGroup var query: QueryOptions

    func run() async throws {
      var question = try whatIf.map(Self.read) ?? WhatIfDocument()
      let moves = try (question.moves ?? []).enumerated().map { try Self.describe($1, at: $0) }
      question.account = try KeyLocator(socket: query.socket.socket).account(account).hex
      let hasRequests = question.cash != nil || question.positions != nil || question.orders != nil
      query.print(try await query.ask(MarginAnswerDocument.self, at: RequestPath("margin", "what-if"), question)) {
        MarginReport.render($0, isSupposed: whatIf != nil, hasRequests: hasRequests, moves: moves, $1)
      }
    }

    /// A move as it will be read. Warns of what looks like a percentage without its sign.
    private static func describe(_ move: WhatIfDocument.Move, at place: Int) throws(CommandFailure) -> String {
      var parts: [String] = []
      for case (let key, let text?, let unit) in [("spot", move.spot, "%"), ("volatility", move.volatility, " points")]
      {
        do {
          let change: Int64 = try TypedDecimal.fraction(text, scale: 6)
          if (try? TypedDecimal.change(text)) == nil {
            Terminal.warn(BareFraction.warning("moves[\(place)].\(key)", text, millionths: change))
          }
          parts.append("\(key) \(change > 0 ? "+" : "")\(HumanText.decimal(Decimal.format(change, scale: 4)))\(unit)")
        } catch {
          throw CommandFailure(.failed, "moves[\(place)].\(key): \(error)")
        }
      }
      if let days: Int64 = try? TypedDecimal.days(move.days ?? "") {
        parts.append("days " + HumanText.decimal(Decimal.format(days, scale: 9)))
      }
      return move.underlying.uppercased() + " " + parts.joined(separator: ", ")
    }

    /// Checked here, where errors can name the file's lines. Numbers go to the node as exact decimal strings.
    private static func read(_ file: String) throws -> WhatIfDocument {
      let input: InputFile = try InputFile(file, limit: WhatIfDocument.bytesMax)
      do {
        return try JSONText.read(WhatIfDocument.self, strictly: input.bytes)
      } catch {
        throw CommandFailure(.failed, "\(input.name): \(error)", hint: "see `novation query margin --help`")
      }
    }
  }

  struct Greeks: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "greeks", abstract: "Show delta, gamma, vega and theta for an instrument or a portfolio.",
      discussion: """
        An instrument's Greeks are those of one long contract. For an account, each position's Greeks are those times \
        its signed quantity, and they are summed by expiry and by underlying. In JSON, only the sums are multiplied. \
        Greeks use the same pricing model and volatility surface as margin. vega is per 1.00 of volatility and \
        theta is per year; vegaPerPoint (0.01) and thetaPerDay are also given.
        """)
    @Argument(
      help: "An instrument such as BTC-27MAR26-100000-C, a key name or an account ID.", transform: IDArgument.read)
    var subject: String
    @OptionGroup var query: QueryOptions

    func run() async throws {
      let keys = KeyLocator(socket: query.socket.socket)
      if let account = AccountID.resemblesAddress(subject) ? try keys.account(subject) : try? keys.account(subject) {
        let path = RequestPath("accounts", account.hex, "greeks")
        try await query.show(AccountGreeksDocument.self, at: path, GreeksView.account)
      } else {
        let path = RequestPath("instruments", subject, "greeks")
        try await query.show(InstrumentGreeksDocument.self, at: path, GreeksView.instrument)
      }
    }
  }
}

enum MarginReport {
  /// Nil before protocol version 4.
  static func stopLevel(_ margin: MarginDocument) -> String? { margin.stopLevel.map { HumanText.decimal($0) } }

  /// Nil unless a margin notice is running.
  static func notice(_ margin: MarginDocument, _ style: Style) -> String? {
    guard let amount = margin.announcedMaintenance else { return nil }
    return "maintenance \(style.money(HumanText.decimal(amount))) from \(margin.noticeEnd ?? "")"
  }

  private static func figures(_ margin: MarginDocument) -> [(name: String, amount: String)] {
    [
      ("equity", margin.equity), ("initial", margin.initial), ("maintenance", margin.maintenance),
      ("excess", margin.excess),
    ]
  }

  /// Whether the node would accept the requests in the question. Nil if it does not tell.
  private static func verdict(_ answer: MarginAnswerDocument) -> TextTable.Cell? {
    guard let isAccepted = answer.accepted else { return nil }
    guard !isAccepted, let refusal = answer.refusal else { return TextTable.Cell("yes", .green) }
    let part = refusal.part + (refusal.index.map { "[\($0)]" } ?? "")
    return TextTable.Cell("no, because of \(part): \(refusal.error.refusalMessage)", .red)
  }

  static func render(
    _ answer: MarginAnswerDocument, isSupposed: Bool, hasRequests: Bool, moves: [String], _ style: Style
  ) -> String {
    var facts = Facts(showsCents: true)
    facts.add("account", TextTable.Cell(answer.account))
    guard isSupposed else {
      facts.add("margin mode", TextTable.Cell(answer.before.mode))
      for (name, amount) in figures(answer.before) { facts.add(name, money: HumanText.decimal(amount)) }
      facts.add("stop level", money: stopLevel(answer.before))
      OutageAddOnView.add(answer.before, to: &facts)
      LimitsView.add(answer.before, to: &facts)
      facts.add("margin notice", notice(answer.before, style))
      return facts.render(style: style) + LimitsView.gaps(answer.before, onlyPressing: false, style)
    }
    for move in moves { facts.add("move", TextTable.Cell(move)) }
    let covered = answer.covered
    facts.add(
      "covered", TextTable.Cell(covered ? "yes" : "no: equity is below the initial margin", covered ? .green : .red))
    if covered, !answer.coversOutageAddOn {
      facts.add("new risk", TextTable.Cell("not allowed: the excess is below the outage add-on", .red))
    }
    if hasRequests, let verdict = verdict(answer) { facts.add("accepted", verdict) }
    facts.add("fees", money: HumanText.decimal(answer.fees))
    facts.add("margin notice", notice(answer.after, style))
    var table = TextTable([.init(""), .init("NOW", .money), .init("WHAT-IF", .money)])
    for (now, supposed) in zip(figures(answer.before), figures(answer.after)) {
      table.add([
        TextTable.Cell(now.name), TextTable.Cell(decimal: now.amount), TextTable.Cell(decimal: supposed.amount),
      ])
    }
    let margins = [answer.before, answer.after]
    let levels = margins.compactMap(stopLevel)
    if levels.count == margins.count { table.add((["stop level"] + levels).map { TextTable.Cell($0) }) }
    if margins.contains(where: OutageAddOnView.isCharged) {
      table.add((["outage add-on"] + margins.map(OutageAddOnView.addOn)).map { TextTable.Cell($0) })
      table.add((["available"] + margins.map(OutageAddOnView.available)).map { TextTable.Cell($0) })
    }
    let amounts = margins.compactMap(LimitsView.withdrawable)
    if amounts.count == margins.count { table.add((["withdrawable"] + amounts).map { TextTable.Cell($0) }) }
    return facts.render(style: style) + "\n" + table.render(style: style)
      + (answer.positions.isEmpty ? "" : "\n" + AccountView.positions(answer.positions, style))
      + LimitsView.gaps(answer.after, onlyPressing: true, style)
  }
}
