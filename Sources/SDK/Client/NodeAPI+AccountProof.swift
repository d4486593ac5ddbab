// Checks the proof that a remote node gives with an account.

package import APIModel
package import Platform
package import Primitives
import Verifier

extension NodeAPI {
  /// Throws unless the document is this account's, and agrees with its proof. It checks nothing on a socket, or
  /// on a network without a group key, whose proofs only the genesis can verify.
  package func requireProof(of answer: NodeAnswer<AccountDocument>, account: AccountID, timeout: Duration)
    async throws(CommandFailure)
  {
    guard provesReceipts, let pin = try await trustedPin(timeout: timeout), let key = pin.groupKey else { return }
    // The certificate ties the chain that it names to the key.
    let named = answer.document.proof.flatMap { Digest(hex: $0.certificate.chainId) }
    do {
      let report = try ProofVerifier(chain: pin.chain ?? named ?? .zero, groupKey: key).verify(answer.bytes)
      guard report.kind == .account, answer.document.account == account.hex else {
        throw NodeError("it is not the account that was asked for")
      }
    } catch {
      throw CommandFailure(
        .failed, "the account is not proven: \(printable(String(describing: error)))",
        hint: "ask another node; without --proof, the command shows the node's word")
    }
  }
}
