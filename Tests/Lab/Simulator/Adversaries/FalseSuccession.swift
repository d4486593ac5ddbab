// The state that a forger of successions invents.

package import Execution
import Ledger
package import Primitives
package import Threshold
import Wire

/// A state whose only record names the successor of a group key.
package struct FalseSuccession {
  private let oldKey: PublicKey
  private let next: NextKeyRecord
  private var tree: StateTree = StateTree()

  package init(of oldKey: PublicKey, by next: NextKeyRecord) {
    self.oldKey = oldKey
    self.next = next
    tree.update([RecordChange(table: NextKeyRecord.table, key: oldKey.bytes, value: next.wireBytes)])
  }

  /// `certify` gets the root of that state.
  package func certified(by certify: (Digest) throws -> GroupCertificate) rethrows -> CertifiedSuccession {
    CertifiedSuccession(
      oldKey: oldKey, next: next, certificate: try certify(tree.root),
      path: tree.proof(table: NextKeyRecord.table, key: oldKey.bytes))
  }
}
