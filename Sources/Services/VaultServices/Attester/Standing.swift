// What a key may attest for.

import APIModel
import Client
import Platform
import Primitives

enum Standing {
  private static let timeout: Duration = .seconds(10)

  /// False for a standby's key, which must wait for a seat. Throws for a key that is nobody's.
  static func hasSeat(_ key: PublicKey, at api: NodeAPI) async throws(CommandFailure) -> Bool {
    let set = try await api.read(ValidatorsDocument.self, at: RequestPath("validators"), timeout: timeout)
    // A voting key can attest too (ATTEST-2).
    if set.validators.contains(where: { [$0.attestationKey, $0.operatorKey ?? $0.publicKey].contains(key.hex) }) {
      return true
    }
    if set.standbys.contains(where: { [$0.attestationKey, $0.operatorKey ?? $0.publicKey].contains(key.hex) }) {
      return false
    }
    throw CommandFailure(
      .failed, "the key \(key.hex) attests for no validator and no standby",
      hint: "name it with `novation validator attestation-key set`")
  }
}
