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

  @OptionGroup var query: RecordQueryOptions

  func run() async throws { try await query.show(SealingDocument.self, at: RequestPath("sealing"), Self.render) }

  private static func render(_ sealing: SealingDocument, _ style: Style) -> String {
    var facts = Facts()
    if let key = sealing.key {
      facts.add("sealing", TextTable.Cell("available", .green))
      facts.add("key", key)
      facts.add("generation", sealing.generation.map { String($0) })
      if let threshold = sealing.threshold, let holders = sealing.holders {
        facts.add("threshold", "\(threshold) of the \(holders) validators that hold a share")
      }
    } else {
      facts.add("sealing", TextTable.Cell("unavailable: \(sealing.reason?.explanation ?? "")", .yellow))
    }
    if sealing.enabled {
      facts.add("fee", "\(HumanText.decimal(sealing.fee)) USD per 256 bytes")
      facts.add("window", "at least \(sealing.windowMilliseconds) ms between batches")
      facts.add("queued", String(sealing.queued))
    }
    if sealing.locked { facts.add("batch", TextTable.Cell("closed, waiting to be opened", .yellow)) }
    facts.add(sealing.proof)
    return facts.render(style: style)
  }
}
