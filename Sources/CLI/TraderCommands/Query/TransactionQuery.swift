// `novation query transaction`: a receipt, which a remote node must prove.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct TransactionQuery: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "transaction", abstract: "Show a transaction's receipt.",
    discussion: "A remote node's receipt is verified. If it is not proven, the outcome is unknown (exit code 4).")

  @Argument(help: "Transaction hash (64 hexadecimal digits).", transform: IDArgument.read) var hash: String
  @OptionGroup var query: QueryOptions
  @OptionGroup var pin: PinOptions
  @Flag(help: "Take a remote node's word for the receipt.") var noProven: Bool = false

  func validate() throws {
    if Digest(hex: hash) == nil { throw ValidationError("\"\(hash)\": expected 64 hexadecimal digits.") }
    if noProven, let name = pin.given { throw ValidationError("--no-proven and \(name) cannot be used together.") }
  }

  func run() async throws {
    let api = try pin.api(query.socket, proven: !noProven)
    let receipt = api.provesReceipts || pin.given != nil ? try await proven(at: api) : try await read(query)
    query.print(receipt) { ReceiptView.render(receipt, style: $0) }
  }

  private func read(_ query: QueryOptions) async throws -> JSONValue {
    let document = try await query.read(RequestPath("transactions", hash))
    return document.completedReceipt ?? document
  }

  private func proven(at api: NodeAPI) async throws -> JSONValue {
    var options = query
    options.proof = true
    let claimed: JSONValue
    do {
      claimed = try await read(options)
    } catch let failure as CommandFailure where failure.code == .failed {
      // A node that lacks only the certificate still has a receipt, and then the outcome is unknown rather than missing.
      options.proof = false
      claimed = try await read(options)
    }
    return try await api.provenReceipt(claimed, of: Digest(hex: hash) ?? .zero, timeout: query.timeout.timeout.duration)
  }
}
