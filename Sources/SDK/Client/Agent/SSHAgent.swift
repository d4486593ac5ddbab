// Keys that stay in `ssh-agent` (AGENT-1 to AGENT-3). The agent is asked for its list and for signatures, and trusted with neither.

import ClearingModel
import Glibc
public import Platform
import Primitives
import Sodium

public struct SSHAgent: Sendable {
  /// Marks the name of a key in the agent.
  public static let prefix: String = "agent:"

  /// A list needs no confirmation.
  private static let listTimeout: Int64 = 5 * Duration64.second

  /// Ed25519 signs the whole message, so all of it must reach a token. Gnuk's firmware takes this many bytes.
  private static let gnukBytesMax: Int = 256
  /// GnuPG 2.2 hands the message to any card in one line of hexadecimal digits, which has room for this many bytes.
  private static let gnuPGCardBytesMax: Int = 476

  private let path: String

  /// The agent that the environment names.
  public static var standard: SSHAgent { SSHAgent(path: getenv("SSH_AUTH_SOCK").map { String(cString: $0) } ?? "") }

  public init(path: String) { self.path = path }

  /// At least one, because a locked agent cannot be told from an empty one.
  public func keys() throws(KeyError) -> [SSHKey] {
    let reply = try ask(
      AgentRequest.keys, timeout: Self.listTimeout, waitingFor: "its list of keys",
      ifLate: "answer its open prompt, or restart it")
    switch reply {
    case .refusal, .keys([]):
      throw KeyError(
        "ssh-agent is locked or has no keys", hint: "unlock it with `ssh-add -X`, or add a key with `ssh-add`")
    case .keys(let keys): return keys
    case .signature: throw garbled
    }
  }

  /// AGENT-1: by comment, fingerprint or public key.
  public func key(named name: String) throws(KeyError) -> any KeyHolder {
    let hint = "`novation key list --agent` shows the names and fingerprints"
    guard !name.isEmpty else { throw KeyError("\"\(Self.prefix)\" lacks the name of a key", hint: hint) }
    let named = try keys().filter { $0.hasName(name) }
    // A certificate has the comment of its key.
    let usable = named.filter { $0.algorithm == SSHKey.ed25519 }
    guard let key = usable.first ?? named.first else {
      throw KeyError("ssh-agent has no key \"\(printable(name))\"", hint: hint)
    }
    guard usable.allSatisfy({ $0.blob == key.blob }) else {
      throw KeyError("ssh-agent has \(usable.count) keys \"\(printable(name))\", so give a fingerprint", hint: hint)
    }
    return Key(agent: self, key: key, publicKey: try key.publicKey())
  }

  private struct Key: KeyHolder {
    let agent: SSHAgent
    let key: SSHKey
    let publicKey: PublicKey

    func signature(of message: [UInt8], lifetime: Int64) throws(CommandFailure) -> Signature {
      do { return try agent.signature(of: message, by: key, timeout: min(lifetime, Limits.nonceLifetime)) } catch {
        throw CommandFailure(error.code, error.message, hint: error.hint)
      }
    }
  }

  /// AGENT-2, AGENT-3
  private func signature(of message: [UInt8], by key: SSHKey, timeout: Int64) throws(KeyError) -> Signature {
    let name = key.comment.isEmpty ? key.fingerprint : "\"\(printable(String(key.comment.prefix(80))))\""
    let reply = try ask(
      AgentRequest.signature(of: message, by: key), timeout: timeout,
      waitingFor: "you to confirm or touch the key \(name)",
      ifLate: "confirm sooner, or raise --timeout (--seal-expiry for a sealed order, --valid for a quote)")
    switch reply {
    case .refusal:
      throw KeyError(
        "ssh-agent refused to sign with \(name)",
        hint: Self.sizeHint(bytes: message.count)
          + "the confirmation was denied or could not be shown, the token is missing, or the key is locked or restricted to hosts"
      )
    case .signature(let signature):
      guard Ed25519.verify(signature, message, by: try key.publicKey()) else {
        throw KeyError(
          "ssh-agent returned an invalid signature for \(name)", hint: "check that the right token is plugged in")
      }
      return signature
    case .keys: throw garbled
    }
  }

  /// An agent gives no reason for a refusal. Empty if the message is too short for its length to be a known one.
  private static func sizeHint(bytes: Int) -> String {
    guard bytes > gnukBytesMax else { return "" }
    return
      "the message has \(bytes) bytes, and a Gnuk token signs at most \(gnukBytesMax), any card under GnuPG 2.2 at most "
      + "\(gnuPGCardBytesMax). With such a token, send fewer actions at a time, or delegate to a key file for sealed orders. "
      + "Otherwise "
  }

  private var garbled: KeyError {
    KeyError("the reply from \(printable(path)) is not that of an ssh-agent", hint: "check SSH_AUTH_SOCK")
  }

  private func ask(_ request: [UInt8], timeout: Int64, waitingFor subject: String, ifLate advice: String)
    throws(KeyError) -> AgentReply
  {
    let start = "start one with `eval \"$(ssh-agent)\"`, and add the key with `ssh-add`"
    guard !path.isEmpty else {
      throw KeyError(
        "there is no ssh-agent: SSH_AUTH_SOCK is not set", hint: start + "; sudo needs --preserve-env=SSH_AUTH_SOCK")
    }
    let progress = Progress("ssh-agent")
    defer { progress.finish() }
    do {
      return try AgentConnection(path: path, timeout: timeout) { progress.update("waiting for \(subject)") }.exchange(
        request)
    } catch {
      switch error {
      case .unreachable(let reason):
        throw KeyError("cannot reach ssh-agent at \(printable(path)): \(reason)", hint: start)
      case .closed:
        throw KeyError(
          "ssh-agent closed the connection without an answer",
          hint: "check that SSH_AUTH_SOCK names an agent of this user")
      case .timedOut: throw KeyError("ssh-agent did not answer within \(HumanText.duration(timeout))", hint: advice)
      case .malformed: throw garbled
      case .requestTooLarge:
        throw KeyError(
          "ssh-agent signs at most \(AgentConnection.messageBytesMax >> 10) KiB",
          hint: "send less at a time, or use a key file")
      }
    }
  }
}
