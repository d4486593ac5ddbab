// The digest of a file of any size.

public import Ledger
public import Primitives
import Sodium

public enum FileDigest {
  /// Nil if there is no such file. `progress` is told the bytes that are done.
  public static func of(_ path: String, progress: (Int) -> Void) throws(StoreError) -> Digest? {
    guard let file = try PosixFile.open(path, readOnly: true) else { return nil }
    defer { file.dropFromCache() }
    var digest = Blake2bStream()
    let size = try file.size()
    for offset in stride(from: 0, to: size, by: BlockCopier.stepBytes) {
      digest.update(try file.read(min(BlockCopier.stepBytes, size - offset), at: offset))
      progress(offset)
    }
    return digest.finish()
  }
}
