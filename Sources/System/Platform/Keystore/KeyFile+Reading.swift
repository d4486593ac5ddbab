// From the bytes of a file to a key file, or to a message that says what the file is instead. No message quotes the file.

import Primitives

extension KeyFile {
  /// Reads a key file in UTF-8 or UTF-16; `path` is for messages.
  public static func read(_ bytes: [UInt8], path: String) throws(KeyError) -> KeyFile {
    guard let text = String(validating: TextEncoding.utf8(bytes), as: UTF8.self), !text.utf8.contains(0) else {
      throw KeyError("\(path) is not a key file: not UTF-8 text", hint: expectedFile + ", saved as UTF-8")
    }
    do throws(KeyError) {
      return try parse(text, path: path)
    } catch {
      throw mistake(in: text, path: path) ?? KeyError(error.message, hint: error.hint ?? copyAgain)
    }
  }

  private static let expectedFile: String = "use the .key file created by `novation init` or `novation key new`"
  private static let copyAgain: String =
    "if the file was truncated or edited, copy it again from the original or a backup"

  /// Recognizes what people commonly put in the place of a key file.
  private static func mistake(in text: String, path: String) -> KeyError? {
    let compact: String = text.filter { !$0.isWhitespace }
    if compact.isEmpty {
      return KeyError("\(path) is empty", hint: "copy the key file again from the original or a backup")
    }
    if Hex.decode(compact.hasPrefix("0x") ? String(compact.dropFirst(2)) : compact) != nil {
      return KeyError(
        "\(path) is not a key file: it contains only hexadecimal digits, like a public key, a password or a bare seed",
        hint: expectedFile + "; `novation key import` creates one from a seed")
    }
    if compact.contains("format=\(format)") {
      guard text.split(whereSeparator: \.isNewline).count == 1, compact.contains("public=") else { return nil }
      return KeyError("\(path) has lost its line breaks", hint: "copy the file itself instead of pasting its text")
    }
    let kinds: [(isMatch: Bool, name: String)] = [
      (compact.hasPrefix("-----BEGIN"), "a PEM or OpenSSH key or certificate"),
      (compact.hasPrefix("ssh-") || compact.hasPrefix("ecdsa-"), "an SSH public key"),
      (compact.hasPrefix("{"), "a JSON document"),
      (compact.contains("[node]") || compact.contains("[identity]"), "a node's configuration"),
      (compact.contains("publickey"), "a printed public key, without the secret"),
    ]
    let isSSH = compact.hasPrefix("-----BEGINOPENSSH") || compact.hasPrefix("ssh-ed25519")
    let hint = expectedFile + (isSSH ? "; commands take a key in ssh-agent as agent:NAME" : "")
    return kinds.first(where: \.isMatch).map {
      KeyError("\(path) is not a Novation key file: it contains \($0.name)", hint: hint)
    }
  }
}
