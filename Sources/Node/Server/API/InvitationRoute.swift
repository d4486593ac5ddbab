// `GET /v1/invitation`: an invitation to this node's chain, as of its last stored block (JOIN-1).

import APIModel
import Execution
import HTTPTypes
import Hummingbird
import Ledger
import Node
import Platform
import Primitives
import Replica
import Storage

struct InvitationRoute: Sendable {
  /// An idle network makes a block at least this often.
  private static let blockAgeMax: Int64 = 2 * Duration64.minute

  let api: APIServer

  /// It needs no quorum, so that a validator can be invited back into a halted network.
  func answer() async throws -> Response {
    let host = api.host
    await host.flushLedger()
    let found = try await host.readSpeculative { $0.isBehind ? nil : $0.trustPoint(madeAt: host.clock.wall) }
    guard let point = found else {
      throw APIError(
        .serviceUnavailable, "notReady", "this node is behind the network, so its validators may have left since",
        hint: "Ask a node that is in sync.")
    }
    return try await offLoop { APIResponse.json(try document(for: point)) }
  }

  private func document(for point: TrustPoint) throws -> InvitationDocument {
    let configuration = api.info.configuration
    let file: InvitationFile
    do {
      let genesis = JSONText.render(try GenesisFile.load(configuration.node.genesis), pretty: false)
      let invitation = Invitation(point: point, genesis: Array(genesis.utf8), seat: configuration.seat)
      file = try InvitationFile(invitation, name: configuration.node.genesis)
    } catch {
      throw APIError(
        .serviceUnavailable, "notReady", "\(error)", hint: "Put back the genesis file that this node started with.")
    }
    let blockTime = try api.host.store.block(at: point.height)?.timestamp ?? point.madeAt
    var warnings: [String] = []
    if point.madeAt > blockTime.saturatingAdding(Self.blockAgeMax) {
      warnings.append(
        "this node has had no block since \(ISO8601.format(blockTime)): unless the whole network is halted, "
          + "this node is cut off, and the invitation should come from another")
    }
    if configuration.node.role == .observer {
      warnings.append(
        "an observer does not know the validators' gateways: a new validator should be invited by a validator")
    }
    return InvitationDocument(
      invitation: file.text, fingerprint: file.invitation.fingerprint, chainId: point.chain.hex, height: point.height,
      block: point.block.hex, blockTime: ISO8601.format(blockTime), expires: ISO8601.format(point.expiry),
      warnings: warnings)
  }
}
