// `novation query transaction`: a receipt, which a remote node must prove.

import APIModel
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
  @OptionGroup var query: RecordQueryOptions
  @OptionGroup var pin: PinOptions
  @Flag(help: "Take a remote node's word for the receipt.") var noProven: Bool = false

  func validate() throws {
    if Digest(hex: hash) == nil { throw ValidationError("\"\(hash)\": expected 64 hexadecimal digits.") }
    if noProven, let name = pin.given { throw ValidationError("--no-proven and \(name) cannot be used together.") }
  }

  func run() async throws {
    let api = try pin.api(query.socket, proven: !noProven)
    let receipt =
      api.provesReceipts || pin.given != nil
      ? try await proven(at: api) : try await query.read(ReceiptDocument.self, at: path)
    query.print(receipt) { ReceiptView.render($0, style: $1) }
  }

  private var path: RequestPath { RequestPath("transactions", hash) }

  private func proven(at api: NodeAPI) async throws -> NodeAnswer<ReceiptDocument> {
    var options = query
    options.proof.isWanted = true
    // An answer that is no receipt is not proven either, so it is not decoded here.
    let claimed: [UInt8]
    do {
      claimed = try await options.read(JSONValue.self, at: path).bytes
    } catch let failure as CommandFailure where failure.code == .failed {
      // A node that lacks only the certificate still has a receipt, and then the outcome is unknown rather than missing.
      options.proof.isWanted = false
      claimed = try await options.read(JSONValue.self, at: path).bytes
    }
    return try await api.provenReceipt(claimed, of: Digest(hex: hash) ?? .zero, timeout: query.timeout.timeout.duration)
  }
}
