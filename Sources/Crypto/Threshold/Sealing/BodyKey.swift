// The key that encrypts one body: a hash of the label, U and the shared point rP (SEAL-3).

import Primitives
import Sodium
import Wire

enum BodyKey {
  /// Each key encrypts one body, so the nonce can be fixed.
  static let nonce: Nonce96 = Nonce96(counter: 0)

  private static let domain: String = "novation/seal-key/v1"

  /// For the sender, to whom rP is a secret: it never leaves protected memory.
  static func derive(binding: Digest, ephemeral: PointEncoding, secret shared: SecretBytes) -> SecretBytes {
    let material: SecretBytes = SecretBytes(count: 96) { out in
      out.copyBytes(from: binding.bytes + ephemeral.bytes)
      shared.withBytes { UnsafeMutableRawBufferPointer(rebasing: out[64...]).copyMemory(from: $0) }
    }
    return material.derived(domain, counter: 0)
  }

  /// The same key once the shares are public, without the system calls that protect the intermediate values.
  static func derive(binding: Digest, ephemeral: PointEncoding, revealed shared: PointEncoding) -> SecretBytes {
    var writer: WireWriter = WireWriter()
    writer.write(domain)
    writer.write(UInt64(0))
    writer.write(binding)
    writer.write(ephemeral)
    writer.write(shared)
    return SecretBytes(copying: Blake2b.hash(writer.finish()).bytes)
  }
}
