// Reads of the last certified state, for a node whose newest state will get no certificate (PROOF-3 of
// docs/spec/cryptography/proofs.md).

import APIModel
import Execution
import HTTPTypes
import Ledger
import Logging
import Node
import Platform
import Primitives
import Replica
import Sodium
import Storage

/// Holds a second copy of the state, as it was at the ledger's last certificate. The first reader after a halt has it loaded, and
/// it is dropped once certificates come again. Readers take turns, and none of this runs on the replica's loop.
actor HaltedProofs {
  /// After so long without a block, a node stops hoping for the certificate of its last one.
  static let silence: Int64 = APIServer.readTimeout

  /// The height that was loaded last. A failure is remembered too, so that readers cannot make the node repeat it at will.
  private var height: Height?
  private var replica: Replica?

  /// Runs `body` on the state at `height`, the ledger's last certificate. Nil if that state is out of reach.
  func read<R: Sendable>(
    at height: Height, for api: APIServer, _ body: @Sendable (inout Replica) throws -> R
  ) rethrows -> R? {
    if height != self.height { load(height, for: api) }
    guard var lent = replica.take() else { return nil }
    defer { replica = lent }
    return try body(&lent)
  }

  private func load(_ height: Height, for api: APIServer) {
    (self.height, replica) = (height, nil)
    let (store, genesis) = (api.host.store, api.info.genesis)
    do {
      // A survivor must not be killed for the sake of a reader.
      guard SpareMemory.allowsDoubling() else { throw NodeError("there is not enough free memory") }
      guard let view = try LedgerView(store, rewoundTo: height) else {
        throw NodeError("the ledger cannot be taken back so far")
      }
      replica = Replica(showing: try LedgerState(of: view, genesis: genesis, scheme: .ed25519), chain: genesis.chain)
      api.log.notice("no blocks come, so proofs are of the last certified state", metadata: ["height": "\(height)"])
    } catch {
      api.log.warning(
        "the last certified state cannot be proven", metadata: ["height": "\(height)", "reason": "\(error)"])
    }
    Task {
      repeat { try? await Task.sleep(for: .seconds(30)) } while isStillWanted(height, in: store)
      if self.height == height { (self.height, replica) = (nil, nil) }
    }
  }

  private func isStillWanted(_ height: Height, in store: LMDBStore) -> Bool {
    replica != nil && (try? store.latestCertificate())?.height == height
  }
}

extension APIServer {
  /// Whether a read with these options should not wait for the certificate of the newest state. A linearizable read promises the
  /// newest state, so it always waits.
  func isBeyondCertificates(_ options: ReadOptions) async throws -> Bool {
    guard options.consistency != .linearizable else { return false }
    let stalledAt: Height? = try await host.readSpeculative { [host] replica in
      host.sinceLastBlock >= HaltedProofs.silence ? replica.finalHeight : nil
    }
    return try stalledAt.map { try host.store.certificate(at: $0) == nil } ?? false
  }

  /// Runs `body` on the last certified state, if the network has halted after it. Nil if it has not, if that state is older than
  /// the request allows, or if it lacks what `body` looks for.
  func readLastCertified<R: Sendable>(
    _ options: ReadOptions, _ body: @escaping @Sendable (inout Replica, ReadPoint) throws -> R
  ) async throws -> R? {
    guard try await isBeyondCertificates(options), let height = try host.store.latestCertificate()?.height,
      height >= options.atLeast
    else { return nil }
    do {
      return try await offLoop {
        try await haltedProofs.read(at: height, for: self) { try body(&$0, ReadPoint($0.point(options.consistency))) }
      }
    } catch let error as APIError where error.status == .notFound {
      return nil
    }
  }
}
