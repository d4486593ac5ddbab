// What `novation verify` learns about the group key from the user's own node (REKEY-6).

import APIModel
import Client
import CommandKit
import Platform
import Primitives
import Verifier

/// A proof cannot show that its key is still in force, because the validators who have retired a key can go on signing with it.
/// Only somebody who has seen the hand-over knows.
struct KeyInquiry {
  private enum Finding {
    /// Nobody was asked, for this reason.
    case nobody(String)
    /// There is a node, but it gave no certificate.
    case silence(String)
    /// The node's latest certificate, and when a quorum confirmed that the node is up to date. Nil if none did.
    case latest(CertificateDocument, confirmedAt: Timestamp?)
  }

  private static let timeout: Duration = .seconds(5)
  private static let override: String = "--offline relies on what this user's clients have seen so far"

  private let finding: Finding

  /// Follows the successions that the node shows. A node that only the environment or the default names may be absent, or of
  /// another chain.
  init(asking node: SocketOption, isOffline: Bool, chain: Digest, key: TrustedKey?) async throws {
    let isNamed = node.socketPath != nil || node.node != nil
    guard !isOffline else {
      finding = .nobody("--offline")
      return
    }
    guard isNamed || node.socket.map(Self.isInUse) != false else {
      finding = .nobody("no --socket or --node")
      return
    }
    // Without a trusted key there is nothing to follow, and only the certificate's header matters.
    let found = try await Self.ask(node.api, chain: chain, key: key ?? TrustedKey(.zero))
    if case .latest(let certificate, _) = found, let served = Digest(hex: certificate.chainId), served != chain {
      guard !isNamed else {
        throw CommandFailure(.failed, "the node serves the chain \(served.hex), not \(chain.hex)", hint: Self.override)
      }
      finding = .nobody("the node serves another chain")
      return
    }
    finding = found
  }

  /// Throws if the node knows better than the proof, and otherwise says in the report how fresh the key is. A withdrawal is
  /// paid on the strength of this check, so it also fails when the user has a node that cannot tell.
  func judge(_ report: inout ProofReport, with verifier: ProofVerifier) throws {
    let doubt: String
    switch finding {
    case .nobody(let reason): return report.keyDoubt = "no node was asked (\(reason))"
    case .silence(let reason): doubt = "the node gave no certificate (\(reason))"
    case .latest(let certificate, let confirmedAt):
      do {
        try verifier.requireSameSigners(as: certificate)
      } catch {
        throw CommandFailure(.failed, error.description, hint: "if the node is behind, wait for it; \(Self.override)")
      }
      if let confirmedAt, report.groupKey == nil || report.groupKey == certificate.groupKey {
        return report.keyConfirmedAt = ISO8601.format(confirmedAt)
      }
      doubt = "the node may be behind, at height \(certificate.height)"
    }
    guard report.kind != .withdrawal else {
      throw CommandFailure(
        .failed, "do not pay yet: the group key may have been replaced, and \(doubt)",
        hint: "see `novation status`; \(Self.override)")
    }
    report.keyDoubt = doubt
  }

  /// A node that has stopped may have removed its socket, but it is still the user's node.
  private static func isInUse(_ socket: String) -> Bool {
    socket == SocketOption.named || FileAccess.exists(socket) || ServiceLayout.standard?.socket == socket
  }

  private static func ask(_ api: NodeAPI, chain: Digest, key: TrustedKey) async throws -> Finding {
    let progress = Progress("asking the node")
    defer { progress.finish() }
    let local: CertificateDocument
    do {
      local = try await api.learnSuccessions(of: key, chain: chain, timeout: timeout)
    } catch {
      guard !NodeAPI.isOfSuccession(error) else { throw error }
      return .silence(error.message)
    }
    guard local.chainId == chain.hex else { return .latest(local, confirmedAt: nil) }
    progress.update("waiting for a quorum to confirm the group key")
    let asked = Clock.wall
    do {
      let latest = try await api.learnSuccessions(of: key, chain: chain, isLocal: false, timeout: timeout)
      return .latest(latest, confirmedAt: asked)
    } catch {
      guard !NodeAPI.isOfSuccession(error) else { throw error }
      return .latest(local, confirmedAt: nil)
    }
  }
}
