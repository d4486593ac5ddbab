// Checks the proof that a remote node gives with an account.

package import APIModel
package import Platform
package import Primitives
import Verifier

extension NodeAPI {
  /// The answer, or the one at `path` if a hand-over has overtaken it. Throws unless the document is this account's, and agrees
  /// with its proof. It checks nothing on a socket, or on a network without a group key, whose proofs only the genesis can verify.
  package func provenAccount(
    _ answer: NodeAnswer<AccountDocument>, of account: AccountID, at path: RequestPath, timeout: Duration
  ) async throws(CommandFailure) -> NodeAnswer<AccountDocument> {
    guard provesReceipts, let pin = try await trustedPin(timeout: timeout), let key = pin.key else { return answer }
    // The certificate ties the chain that it names to the key.
    let named = answer.document.proof.flatMap { Digest(hex: $0.certificate.chainId) }
    do {
      return try await checking(answer.bytes, under: key, refetchingAt: path.with("proof", "true"), timeout: timeout) {
        let report = try ProofVerifier(chain: pin.chain ?? named ?? .zero, trusting: key).verify($0)
        let proven = try NodeAnswer<AccountDocument>($0)
        guard report.kind == .account, proven.document.account == account.hex else {
          throw NodeError("it is not the account that was asked for")
        }
        return proven
      }
    } catch {
      throw CommandFailure(
        .failed, "the account is not proven: \(printable(String(describing: error)))",
        hint: "ask another node; without --proof, the command shows the node's word")
    }
  }
}
