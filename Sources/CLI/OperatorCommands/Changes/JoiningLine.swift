// The one word that `novation init` prints for a joining node, and that the validators paste into their commands.

import ArgumentParser
import Platform
import Primitives
import Sodium

/// `NAME:KEY@HOST:PORT/CHECKSUM`, such as `node4:3b6a…da29@192.0.2.14:7470/5f1c9e02`.
///
/// No shell gives any of its characters a meaning, so an IPv6 host has no brackets here. The checksum catches a line that was cut
/// off or mistyped, which would otherwise still be a valid name or address.
///
/// `NAME=KEY@HOST:PORT` is read as well. That is how the playbook saves each host.
struct JoiningLine: CustomStringConvertible {
  private static let checksumDigits: Int = 8

  let name: String
  let key: PublicKey
  let address: SocketAddressText

  /// - Parameter name: Letters, digits, '.', '-' and '_'.
  init(name: String, key: PublicKey, address: SocketAddressText) {
    self.name = name
    self.key = key
    self.address = address
  }

  init(_ pasted: String) throws(ValidationError) {
    // A line from a file or a mail may come with blanks and a line end.
    let text = String(pasted.trimmingPrefix(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    func damaged(_ reason: String) -> ValidationError {
      ValidationError(
        """
        "\(printable(text))" is not a whole joining line: \(reason). Copy all of the line that `novation init` printed, \
        which has the form NAME:KEY@HOST:PORT/CHECKSUM.
        """)
    }
    if let match = text.wholeMatch(of: /([^:@\/=]{1,64})=([^@]*)@([^\/]*)/) {
      guard let key = PublicKey(hex: String(match.2)), let address = SocketAddressText(String(match.3)),
        address.port > 0
      else { throw ValidationError("\"\(printable(text))\" does not have the form NAME=KEY@HOST:PORT.") }
      self.init(name: String(match.1), key: key, address: address)
      return
    }
    guard let slash = text.lastIndex(of: "/"), text[slash...].dropFirst().count >= Self.checksumDigits else {
      throw damaged("its end is missing")
    }
    let content = text[..<slash]
    guard text[slash...].dropFirst() == Self.checksum(of: content) else {
      throw damaged("its checksum does not match, so it was mistyped, edited or cut off")
    }
    guard let match = content.wholeMatch(of: /([^:]+):([0-9a-f]{64})@(.+):([0-9]+)/),
      let key = PublicKey(hex: String(match.2)), let port = UInt16(match.4)
    else { throw damaged("it lacks a name, a key or an address") }
    self.init(name: String(match.1), key: key, address: SocketAddressText(host: String(match.3), port: port))
  }

  /// Whether an argument that may also be a key is meant as a joining line. An SSH key, or its name, can have an `@` too.
  static func resembles(_ text: String) -> Bool {
    !text.hasPrefix("agent:") && text.prefixMatch(of: /[A-Za-z0-9._-]*[:=][0-9a-fA-F]{8}|[0-9a-f]{8,64}@[^\/]+:/) != nil
  }

  var description: String {
    let content = "\(name):\(key.hex)@\(address.host):\(address.port)"
    return content + "/" + Self.checksum(of: content[...])
  }

  private static func checksum(of content: Substring) -> String {
    String(Blake2b.hash(Array(content.utf8)).hex.prefix(checksumDigits))
  }
}
