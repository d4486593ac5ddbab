// The files of journal, history, archive and shares, and the bytes of a session between two nodes.

import Channel
import Glibc
import Ledger
import Primitives
import Sodium
import Storage
import Threshold
import Wire

extension FuzzTarget {
  static let files: [FuzzTarget] = [journalImage, journalDamage, historyFile, archiveFile, shares, session]

  /// For readers that take a path: the bytes lie in a file while `body` runs.
  public static func withFile<Result>(_ bytes: [UInt8], _ body: (String) throws -> Result) rethrows -> Result {
    var name = Array("/tmp/novation-fuzz.XXXXXX".utf8CString)
    let descriptor = mkstemp(&name)
    guard write(descriptor, bytes, bytes.count) == bytes.count else { preconditionFailure("no room for a file") }
    close(descriptor)
    defer { unlink(name) }
    return try body(String(decoding: name.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self))
  }

  /// The blocks of a backup. Whoever changes them can change the digest beside them as well.
  private static let historyFile = FuzzTarget(
    "history-file",
    seeds: {
      var file = WireWriter()
      for block in Traffic.recorded.storedBlocks.prefix(2) {
        var entry = WireWriter()
        entry.write(block)
        entry.write(bytes: blockEvents.wireBytes)
        entry.write(bytes: SigningSample.made.certificate.wireBytes)
        file.write(bytes: entry.bytes)
      }
      var (run, packedFile) = (WireWriter(), WireWriter())
      run.write(UInt64.max)
      run.write(UInt32(2))
      run.write(bytes: packed(Traffic.recorded.storedBlocks.prefix(2).map { BlockRun.Member(block: $0, events: [1]) }))
      for certificate: [UInt8] in [[], [1]] { run.write(bytes: certificate) }
      packedFile.write(bytes: run.bytes)
      precondition(isHistory(file.bytes) && isHistory(packedFile.bytes), "a seed is no history file")
      return [file.bytes, packedFile.bytes]
    },
    run: { _ = isHistory($0) })

  private static func isHistory(_ bytes: [UInt8]) -> Bool {
    let part = HistoryPart(first: 1, last: 2, bytes: bytes.count, digest: .zero)
    return withFile(bytes) { (try? HistoryFile.decode(part, at: $0)) != nil }
  }

  /// Whatever a crash left of a state that was being fetched, it can be opened.
  private static let archiveFile = FuzzTarget(
    "archive-file",
    seeds: {
      withFile([]) { path in
        let archive = try? ArchiveFile.create(path)
        for piece in 0..<6 as Range<UInt8> { try? archive?.append(Array(0..<piece), to: UInt32(piece % 4)) }
        let descriptor = open(path, O_RDONLY)
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: 4096)
        let count = read(descriptor, &bytes, 4096)
        return [Array(bytes[..<count])]
      }
    },
    run: { bytes in
      withFile(bytes) { path in
        guard let archive = try? ArchiveFile.open(path) else { preconditionFailure("an archive that does not open") }
        for number in 0..<4 as Range<UInt32> { _ = try? archive.read(number) }
      }
    })

  /// A validator's secrets once they are decrypted. The seed has the version, one seed of a ceremony, and one share.
  private static let shares = FuzzTarget(
    "shares", seeds: { [[UInt8](repeating: 1, count: 107)] },
    run: { bytes in
      guard let keeper = ShareKeeper(contents: SecretBytes(copying: bytes)) else { return }
      precondition(keeper.contents.withBytes { $0.elementsEqual(bytes) }, "shares changed")
    })

  /// Any file at all.
  private static let journalImage = FuzzTarget(
    "journal-image", seeds: { [Array(JournalSample.image.prefix(8192))] },
    run: { bytes in
      // The rest of a file is empty space.
      var image = bytes
      let length = 512 + (1 << 20)
      if image.count < length { image.append(contentsOf: repeatElement(0, count: length - image.count)) }
      if let found = try? Journal.examine(image: image, owner: JournalSample.owner) { JournalSample.check(found) }
    })

  /// Changes to a valid file: whatever is still read of it are its first records.
  private static let journalDamage = FuzzTarget(
    "journal-damage", seeds: { [[0, 0, 5, 1], [1, 0, 2], [2, 0, 3, 0, 1], [3, 0, 9, 0, 7]] },
    run: { bytes in
      var script = Script(bytes)
      var image = JournalSample.image
      let sectors = image.count / 512
      while !script.isAtEnd {
        let kind = script.byte()
        let sector = script.number() % sectors * 512
        switch kind % 5 {
        case 0: image[min(sector + script.number() % 512, image.count - 1)] ^= script.byte()
        case 1: for place in sector..<sector + 512 { image[place] = 0 }
        case 2:
          let other = script.number() % sectors * 512
          image.replaceSubrange(sector..<sector + 512, with: Array(image[other..<other + 512]))
        case 3: for place in sector + script.number() % 512..<sector + 512 { image[place] = 0 }
        default: image.removeLast(min(image.count - 512, script.number()))
        }
        guard image.count >= sectors * 512 else { break }
      }
      if let found = try? Journal.examine(image: image, owner: JournalSample.owner) { JournalSample.check(found) }
    })

  /// What a stranger, or a peer inside its session, sends.
  private static let session = FuzzTarget(
    "session",
    seeds: {
      var (initiator, _) = sessionEnds()
      var opening: [UInt8] = []
      try? initiator.start(into: &opening)
      return [[0] + opening, [1, 0, 48], [0, 0, 4, 1, 2, 3, 4]]
    },
    run: { bytes in
      guard let first = bytes.first else { return }
      var (initiator, responder) = sessionEnds()
      var opening: [UInt8] = []
      try? initiator.start(into: &opening)
      var (output, messages): ([UInt8], [[UInt8]]) = ([], [])
      // In pieces, as a socket would bring them.
      for start in stride(from: 1, to: bytes.count, by: 100) {
        let piece = Array(bytes[start..<min(start + 100, bytes.count)])
        if first & 1 == 0 {
          try? responder.receive(piece, output: &output, messages: &messages)
        } else {
          try? initiator.receive(piece, output: &output, messages: &messages)
        }
      }
      precondition(messages.isEmpty || first & 1 == 0, "a message that nobody sent")
    })

  private static func sessionEnds() -> (SecureChannel, SecureChannel) {
    func key(_ byte: UInt8) -> AgreementKey {
      guard let key = AgreementKey([UInt8](repeating: byte, count: 32)) else { preconditionFailure("32 bytes") }
      return key
    }
    let prologue = SecureChannel.prologue(chain: Market.chain, version: 1)
    return (
      .initiator(
        identity: key(1), remote: key(2).publicKey, ephemeral: key(3), prologue: prologue, limits: ChannelLimits(),
        payload: []),
      .responder(
        identity: key(2), ephemeral: key(4), prologue: prologue, limits: ChannelLimits(), allow: [key(1).publicKey],
        payload: [])
    )
  }
}
