// The file that holds a swap's secret: one line of 64 hexadecimal digits.

import Platform
import Primitives
import Sodium

enum SwapSecret {
  /// Writes a new secret durably, and returns its hash. It never replaces a file, whose secret may still guard a lock.
  static func create(at path: String) throws -> Digest {
    guard !FileAccess.exists(path) else {
      throw CommandFailure(
        .failed, "\(printable(path)) exists", hint: "every swap needs a new secret; name a file that does not exist yet"
      )
    }
    return try SecretBytes.random(32).withBytes { secret in
      try FileAccess.write(Array((Hex.encode(secret) + "\n").utf8), to: path, mode: 0o600, isNew: true)
      return SHA256.hash(Array(secret))
    }
  }

  /// For a claim, which makes the secret public.
  static func read(from path: String) throws -> Digest {
    let text = String(decoding: TextEncoding.utf8(try FileAccess.read(path, limit: 1_024)), as: UTF8.self)
    let words: [Substring] = text.split(whereSeparator: \.isWhitespace)
    guard words.count == 1, let secret = Digest(hex: TypedID.digits(String(words[0]))) else {
      throw CommandFailure(.failed, "\(printable(path)) does not hold a secret of 64 hexadecimal digits")
    }
    return secret
  }
}
