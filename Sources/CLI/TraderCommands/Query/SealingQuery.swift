// `novation query sealing`.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform

struct SealingQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "sealing", abstract: "Show the key, fee and queue of sealed orders.",
    discussion: "With --proof --json, prints a proof of the key for `novation verify`.")

  @OptionGroup var query: QueryOptions

  func run() async throws { query.print(try await query.read(RequestPath("sealing")), Self.render) }

  private static func render(_ document: JSONValue, _ style: Style) -> String {
    func text(_ name: String) -> String { printable(document.text(name)) }
    var facts: Facts = Facts()
    if document["key"]?.string == nil {
      let reason: String = SealingDocument.Reason(rawValue: text("reason"))?.explanation ?? text("reason")
      facts.add("sealing", TextTable.Cell("unavailable: \(reason)", .yellow))
    } else {
      facts.add("sealing", TextTable.Cell("available", .green))
      facts.add("key", text("key"))
      facts.add("generation", text("generation"))
      facts.add("threshold", "\(text("threshold")) of the \(text("holders")) validators that hold a share")
    }
    if document["enabled"]?.bool == true {
      facts.add("fee", "\(HumanText.decimal(text("fee"))) USD per 256 bytes")
      facts.add("window", "at least \(text("windowMilliseconds")) ms between batches")
      facts.add("queued", text("queued"))
    }
    if document["locked"]?.bool == true { facts.add("batch", TextTable.Cell("closed, waiting to be opened", .yellow)) }
    if let height: Int64 = document["proof"]?["certificate"]?["height"]?.integer {
      facts.add("proof", "certificate of height \(height); --json prints it")
    }
    return facts.render(style: style)
  }
}
