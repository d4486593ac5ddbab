import Sodium

extension HMACBlake2b {
  /// HMAC-BLAKE2b-512: 64 bytes.
  static func authenticate(key: [UInt8], _ message: [UInt8]) -> [UInt8] {
    var output = [UInt8](repeating: 0, count: tagBytes)
    output.withUnsafeMutableBytes { output in
      key.withUnsafeBytes { key in
        message.withUnsafeBytes { message in authenticate(key: key, message, into: output) }
      }
    }
    return output
  }
}
