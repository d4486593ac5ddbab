// `GET /v1/blocks`: the proposals and batches of final blocks, from the ledger on disk.

import APIModel
import Consensus
import Execution
import Gossip
import Hummingbird
import Ledger
import Node
import Primitives
import Storage

struct RawBlocksRoute: Sendable {
  let api: APIServer

  func answer(_ request: Request) throws -> Response {
    let base: Height = api.info.genesis.base
    guard let from: Height = try request.uri.queryParameters.height("from"), from > base else {
      throw APIError.malformed("from must be a height above \(base)", hint: "Add from=\(base + 1).")
    }
    let text: Substring? = request.uri.queryParameters["limit"]
    guard let limit: Int = text.map({ Int($0) }) ?? RawBlocks.countMax, (1...RawBlocks.countMax).contains(limit) else {
      throw APIError.malformed("limit \"\(text?.prefix(40) ?? "")\" is out of range", hint: "Use 1 to 1024.")
    }
    var answer: RawBlocks = RawBlocks(head: try api.host.store.head()?.height ?? 0, blocks: [])
    var bytes: Int = 0
    for height in from..<from + Height(limit) where height <= answer.head && bytes < RawBlocks.bytesTarget {
      let stored: StoredBlock = try block(at: height)
      guard let block = FinalBlock(stored) else {
        throw StoreError(.damaged, "Block \(height) in the ledger is damaged.", advice: "Run `novation doctor`.")
      }
      answer.blocks.append(RawBlock(proposal: block.proposal, batches: block.batches, stateRoot: stored.stateRoot))
      bytes += stored.batches.reduce(stored.proposal.count) { $0 + $1.count }
    }
    return APIResponse.bytes(answer)
  }

  private func block(at height: Height) throws -> StoredBlock {
    // The block of a synced state is stored without its batches, and without events.
    let first: Height = try api.firstHeightWithEvents()
    guard height >= first, let stored = try api.host.store.block(at: height) else {
      throw APIError(
        .gone, "pruned", "this ledger starts at height \(first); block \(height) was pruned",
        hint: "Use a node with ledger.history = \"full\".")
    }
    return stored
  }
}
