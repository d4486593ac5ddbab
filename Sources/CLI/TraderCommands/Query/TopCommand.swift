// `novation top`: a screen about one node that is drawn again and again.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct TopCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "top", abstract: "Monitor rates, finality, validators and prices live; press q to quit.")
  @OptionGroup var socket: SocketOption
  @Option(help: "Refresh interval, from 1s to 5m.") var interval = Seconds(value: 1)
  @Flag(help: "Print one screen and exit; implied when the output is not a terminal.") var once = false
  @OptionGroup var json: JSONFlag

  private var isLive: Bool { !once && !json.json && Terminal.output.isInteractive }

  func run() async throws {
    let api = socket.api
    var view = TopView()
    view.add(try await look(api))
    guard isLive else {
      // Rates need two looks.
      try await Task.sleep(for: interval.duration)
      view.add(try await look(api))
      if json.json { return Terminal.output.line(JSONText.render(view.document)) }
      Terminal.output.show(view.render(LiveScreen.size(), style: Terminal.output.style))
      return
    }
    let screen = LiveScreen()
    defer { screen.close() }
    while true {
      screen.draw(view.render(LiveScreen.size(), style: Terminal.output.style))
      if await screen.isEnded(within: interval.duration) { return }
      do {
        view.add(try await look(api))
      } catch let failure as CommandFailure {
        view.lost(failure.message)
      }
    }
  }

  private func look(_ api: NodeAPI) async throws -> TopView.Look {
    func read<Document: Decodable>(_ path: RequestPath) async throws -> NodeAnswer<Document> {
      try await api.answer(Document.self, at: path.with("consistency", "local"), timeout: .ofLook(isLive: isLive))
    }
    func liquidations() async throws -> NodeAnswer<LiquidationsDocument> {
      let path = RequestPath("liquidations")
      // The screen shows only their number and the funds.
      guard json.json else { return try await read(path.with("limit", "1")) }
      return try await NodeAnswer.joining(["liquidations"], at: path, next: \.next, read: read)
    }
    return TopView.Look(
      at: Clock.monotonic, status: try await read(RequestPath("status")),
      validators: try await read(RequestPath("validators")), oracle: try await read(RequestPath("oracle")),
      liquidations: try await liquidations())
  }
}
