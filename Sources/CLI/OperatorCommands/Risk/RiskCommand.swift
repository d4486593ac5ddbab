// `novation risk stress` and `novation risk backtest`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import DevTools
import OptionChains
import Platform
import Primitives
import Server
import Stress

struct RiskCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "risk", abstract: "Restrict an underlying, stress-test the clearing house, and backtest its margin.",
    discussion: """
      A quorum appoints the risk manager with `novation validator propose risk-manager`. Its measures apply at once, and \
      lapse after an hour unless a quorum confirms them (`propose confirm`). Only a quorum lifts them early (`propose lift`).

        novation risk halt BTC --doubt-price --reason "index under review" --key risk
        novation risk margin ETH 50% --reason "fast market" --key risk

      \(MeasureHelp.roles)
      """,
    subcommands: [Halt.self, ReduceOnly.self, Margin.self, StressCommand.self, BacktestCommand.self])
}

struct StressCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "stress", abstract: "Show the losses that accounts could not pay after market moves, and who would.",
    discussion: """
      The --moves file is CSV. Rows with the same name form one move, and volatility changes by points:
        move,underlying,spot,volatility,days
        crash,all,-30%,40%,0
        crash,ETH,-45%,60%,0
        quiet weekend,all,0,-10%,2
      The command needs a node's socket, and changes nothing. See docs/stress-tests.md.
      """)

  @Option(help: ArgumentHelp("Run these moves instead of the built-in ones.", valueName: "file"), completion: .file())
  var moves: String?
  @Option(help: "Owners to list, from 1 to 100.") var top: Int = StressTest.defaultTop
  @OptionGroup var query: QueryOptions

  func validate() throws {
    guard StressTest.topRange.contains(top) else {
      throw ValidationError("--top is \(top), but must be from 1 to 100.")
    }
  }

  func run() async throws {
    try query.socket.requireSocket()
    var notes: [String] = []
    defer { for note in notes { Terminal.warn(printable(note)) } }
    var chosen: [StressRequest.Move]?
    if let moves {
      let symbols = try await query.socket.api.read(
        GenesisDocument.self, at: RequestPath("genesis"), timeout: query.timeout.timeout.duration
      ).underlyings
      chosen = try StressMove.read(moves, symbols: symbols) { notes.append($0) }.map { Self.document($0, symbols) }
    }
    let question = StressRequest(moves: chosen, top: top)
    let answer = try await Progress.awaitingNode("stress") {
      try await query.ask(StressDocument.self, at: RequestPath("risk", "stress"), question)
    }
    query.print(answer, json: { notes.isEmpty ? $0 : $0.merging(["notes": notes]) }) {
      StressView.render($0, top: top, $1)
    }
  }

  private static func document(_ move: StressMove, _ symbols: [String]) -> StressRequest.Move {
    let changes = move.changes.map {
      WhatIfDocument.Move(
        of: symbols[Int($0.underlying)], spotPpm: $0.spot, volatilityPpm: $0.volatility, time: $0.time)
    }
    return StressRequest.Move(name: move.name, changes: changes)
  }
}

struct BacktestCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backtest", abstract: "Compare initial margin with the next day's losses on recorded option chains.",
    discussion: """
      Reads the same chains as `novation replay`, and needs no node. The --portfolios file is CSV with one row for \
      each leg. Strikes are shares of the forward, and a leg takes the first expiry that is at least so many days away:
        portfolio,kind,days,strike,quantity
        covered call,future,30,,1
        covered call,call,30,110%,-1
      See docs/stress-tests.md.
      """)

  @Argument(help: "Option-chain snapshots: files or directories.", completion: .file()) var chains: [String]
  @Option(
    help: ArgumentHelp("Test these portfolios instead of the standard ones.", valueName: "file"), completion: .file())
  var portfolios: String?
  @Option(help: ArgumentHelp("Use the margin rules of this version.", valueName: "version"))
  var protocolVersion: UInt32 = newestProtocolVersion
  @OptionGroup var json: JSONFlag
  @OptionGroup(title: "Format of the chains") var format: ChainFormatOptions

  func validate() throws {
    guard (1...newestProtocolVersion).contains(protocolVersion) else {
      throw ValidationError("--protocol-version is \(protocolVersion), but must be from 1 to \(newestProtocolVersion).")
    }
  }

  func run() throws {
    var notes: [String] = []
    // An error must not lose what the report would have said.
    defer { for note in notes { Terminal.warn(printable(note)) } }
    let tested = try portfolios.map { try ModelPortfolio.read($0) { notes.append($0) } } ?? ModelPortfolio.standard
    var layout = try format.resolve()
    (layout.isHistory, layout.sampledSnapshots) = (true, .max)
    let progress = Progress("backtest")
    defer { progress.finish() }
    var recording = try OptionChainReader.read(chains, format: layout) { progress.update("reading \($0)") }
    recording.notes = exchange(&notes, with: []) + recording.notes
    let report = try Backtest.run(recording, portfolios: tested, version: protocolVersion) {
      progress.update(done: $0, of: $1, "snapshots")
    }
    progress.finish()
    guard !json.json else { return Terminal.output.line(JSONText.render(report)) }
    Terminal.output.show(report.render(style: Terminal.output.style))
  }
}
