// An invitation as text that survives mail and chat, and its place beside a node's genesis.

public import APIModel
public import Execution
import FoundationEssentials
public import Platform
public import Primitives
import Wire

/// An invitation that is whole, and whose genesis is valid and belongs to its block.
///
/// The text is Base64 between two marker lines, and ends with the invitation's digest. A reader looks only at the characters of that
/// alphabet. So line endings, wrapping, indentation, quotation marks, the encoding and the words around the markers do not matter.
public struct InvitationFile: Sendable {
  /// Largest file read: the largest genesis, in Base64.
  public static let bytesMax: Int = 2 * GenesisFile.bytesMax
  private static let opening: String = "-----BEGIN NOVATION INVITATION-----"
  private static let closing: String = "-----END NOVATION INVITATION-----"
  private static let format: UInt8 = 1
  private static let lineLength: Int = 64
  private static let digestBytes: Int = 32
  /// Allows for a clock that is set to the wrong time zone.
  private static let clockErrorMax: Int64 = Duration64.day
  private static let renewal: String = "get a new one with `novation invite` on a node that you trust"

  public let invitation: Invitation
  public let document: GenesisFile
  public let genesis: Genesis
  /// The path or "standard input", for messages.
  public let name: String

  public init(_ invitation: Invitation, name: String) throws(NodeError) {
    self.invitation = invitation
    self.name = name
    do {
      document = try JSONText.read(strictly: invitation.genesis)
      genesis = try document.genesis()
    } catch {
      throw NodeError("the genesis in \(name) cannot be used: \(error)")
    }
    guard invitation.seat.isAccepted else {
      throw NodeError("\(name) has settings that are out of range: \(Self.renewal)")
    }
    guard genesis.chain == invitation.point.chain else {
      throw NodeError("the genesis in \(name) is not that of chain \(invitation.point.chain.hex): \(Self.renewal)")
    }
  }

  /// Reads a file, or standard input for "-". Call `check` before trusting it.
  public init(reading path: String) throws {
    let input = try InputFile(path, limit: Self.bytesMax)
    try self.init(text: input.bytes, name: input.name)
  }

  public init(text: [UInt8], name: String) throws(NodeError) {
    let bytes = try Self.payload(of: text, name: name)
    let content = Array(bytes.dropFirst().dropLast(Self.digestBytes))
    if let found = bytes.first, found > Self.format {
      throw NodeError("\(name) is damaged, or comes from a newer release: copy it again, or install that release")
    }
    guard bytes.first == Self.format, let invitation = try? WireReader.decode(Invitation.self, from: content),
      invitation.digest.bytes.elementsEqual(bytes.suffix(Self.digestBytes))
    else { throw Self.altered(name) }
    try self.init(invitation, name: name)
  }

  /// Throws unless the invitation is valid now, and for `chain` if that is given.
  public func check(chain: Digest?, at now: Timestamp = Clock.wall) throws(NodeError) {
    let point = invitation.point
    if let chain, chain != point.chain {
      throw NodeError(
        "\(name) is an invitation to another chain, \(point.chain.hex), and not to \(chain.hex): "
          + "get one from a node of this chain")
    }
    guard !point.isExpired(at: now) else {
      throw NodeError("\(name) expired at \(ISO8601.format(point.expiry)), a week after it was made: \(Self.renewal)")
    }
    guard point.madeAt <= now.saturatingAdding(Self.clockErrorMax) else {
      throw NodeError(
        "\(name) was made at \(ISO8601.format(point.madeAt)), which is in the future: "
          + "set the clock of this machine, or that of the inviting node")
    }
  }

  /// It ends with a line break.
  public var text: String {
    let bytes = [Self.format] + invitation.wireBytes + invitation.digest.bytes
    let letters = Self.letters(in: Data(bytes).base64EncodedString().utf8)
    let lines = stride(from: 0, to: letters.count, by: Self.lineLength).map {
      String(decoding: letters[$0...].prefix(Self.lineLength), as: UTF8.self)
    }
    return ([Self.opening] + lines + [Self.closing]).joined(separator: "\n") + "\n"
  }

  // MARK: Beside the genesis

  /// Where the node with this genesis file keeps its invitation.
  public static func path(besideGenesis genesis: String) -> String { FilePaths.directory(of: genesis) + "/invitation" }

  /// Gives it to the node with this genesis file, in the place of an earlier one. The node reads it when it next starts. A
  /// node without a genesis gets that too, and last, so that it never starts with the genesis alone.
  public func install(besideGenesis genesis: String) throws {
    // Neither holds a secret, and the service's account must be able to read what root writes.
    try FileAccess.write(Array(text.utf8), to: Self.path(besideGenesis: genesis), mode: 0o644)
    guard !FileAccess.exists(genesis) else { return }
    try FileAccess.write(Array((document.render() + "\n").utf8), to: genesis, mode: 0o644, isNew: true)
  }

  // MARK: Reading the text

  private static func payload(of text: [UInt8], name: String) throws(NodeError) -> [UInt8] {
    let all = letters(in: text)
    let (opening, closing) = (letters(in: Self.opening.utf8), letters(in: Self.closing.utf8))
    guard let start = all.firstRange(of: opening)?.upperBound else {
      guard all.firstRange(of: closing) == nil else { throw cutShort(name, lacking: Self.opening) }
      throw NodeError("\(name) is \(all.isEmpty ? "empty" : "not an invitation"): \(renewal)")
    }
    guard all[start...].firstRange(of: opening) == nil else {
      throw NodeError("\(name) holds more than one invitation: keep only the newest")
    }
    guard let end = all[start...].firstRange(of: closing)?.lowerBound else {
      throw cutShort(name, lacking: Self.closing)
    }
    // Base64 comes in groups of four letters, and the text leaves out the padding of the last.
    let padding = String(repeating: "=", count: (4 - (end - start) % 4) % 4)
    guard let data = Data(base64Encoded: String(decoding: all[start..<end], as: UTF8.self) + padding) else {
      throw altered(name)
    }
    return Array(data)
  }

  private static func letters(in bytes: some Sequence<UInt8>) -> [UInt8] {
    bytes.filter { byte in
      switch Unicode.Scalar(byte) {
      case "A"..."Z", "a"..."z", "0"..."9", "+", "/": true
      default: false
      }
    }
  }

  private static func cutShort(_ name: String, lacking line: String) -> NodeError {
    NodeError("\(name) is cut short, and lacks the line \(line): copy all of the invitation")
  }

  private static func altered(_ name: String) -> NodeError {
    NodeError("\(name) does not match its checksum, so it was altered or a part is missing: copy it again")
  }
}
