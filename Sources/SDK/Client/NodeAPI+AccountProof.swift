// Checks the proof that a remote node gives with an account.

public import Platform
public import Primitives
import Verifier

extension NodeAPI {
  /// Throws unless the document is this account's, and agrees with its proof. It checks nothing on a socket, or
  /// on a network without a group key, whose proofs only the genesis can verify.
  public func requireProof(of document: JSONValue, account: AccountID, timeout: Duration) async throws(CommandFailure) {
    guard provesReceipts, let pin = try await trustedPin(timeout: timeout), let key = pin.groupKey else { return }
    // The certificate ties the chain that it names to the key.
    let named = document["proof"]?["certificate"]?["chainId"]?.string.flatMap { Digest(hex: $0) }
    do {
      let report = try ProofVerifier(chain: pin.chain ?? named ?? .zero, groupKey: key)
        .verify(Array(JSONText.render(document, pretty: false).utf8))
      guard report.kind == .account, document["account"]?.string == account.hex else {
        throw NodeError("it is not the account that was asked for")
      }
    } catch {
      throw CommandFailure(
        .failed, "the account is not proven: \(printable(String(describing: error)))",
        hint: "ask another node; without --proof, the command shows the node's word")
    }
  }
}
