// Each key of a rotation in place finds its own journal, wherever a crash has interrupted the exchange.

import Foundation
import Ledger
import Node
import Platform
import Primitives
import Sodium
import Storage
import TestSupport
import Testing

@Suite struct ParkedFilesTests {
  private let home: TemporaryDirectory = TemporaryDirectory()
  private let former: SigningKey
  private let next: SigningKey
  private var files: ParkedFiles { ParkedFiles(home: home.path) }
  private var journal: String { NodeHome.journalPath(ledger: home.path + "/ledger") }

  init() throws {
    former = try #require(SigningKey(seed: [UInt8](repeating: 1, count: 32)))
    next = try #require(SigningKey(seed: [UInt8](repeating: 2, count: 32)))
    try NodeHome.initialize(ledger: home.path + "/ledger", identity: former.publicKey)
    try files.createJournal(ofNewKey: next.publicKey)
  }

  /// Starts with `key` as a node does, and records a vote. Returns the votes that the journal had, or nil without a journal.
  @discardableResult private func start(with key: SigningKey, voting vote: UInt8) throws -> [UInt8]? {
    let other = key === next ? former : next
    let announced = files.journalPath(of: key.publicKey, beside: other.publicKey)
    try Journal.checkOwner(path: announced, owner: NodeHome.journalOwner(key.publicKey))
    try files.exchange(for: key, parking: other.publicKey, chain: .zero)
    let opened = try Journal(path: journal, owner: NodeHome.journalOwner(key.publicKey))
    let found = opened.recovered()
    try opened.rewrite(keeping: found.records + [[vote]])
    if case .missing = found.condition { return nil }
    return found.records.flatMap(\.self)
  }

  @Test func `ROTATE-4 Each key finds all of its own votes`() throws {
    #expect(try start(with: former, voting: 1) == [])
    #expect(try start(with: next, voting: 11) == [])
    #expect(try start(with: next, voting: 12) == [11])
    #expect(try start(with: former, voting: 2) == [1])
    #expect(try start(with: next, voting: 13) == [11, 12])
    #expect(try start(with: former, voting: 3) == [1, 2])
  }

  @Test(arguments: [true, false]) func `ROTATE-4 A crash between the two renames loses nothing`(goesOn: Bool) throws {
    try start(with: former, voting: 1)
    try FileAccess.move(journal, to: journal + "." + former.publicKey.hex)
    if goesOn { #expect(try start(with: next, voting: 11) == []) }
    #expect(try start(with: former, voting: 2) == [1])
  }

  @Test func `ROTATE-4 A key whose parked journal is lost gets none, and not an empty one`() throws {
    try start(with: former, voting: 1)
    try start(with: next, voting: 11)
    files.discard(except: nil)
    #expect(try start(with: former, voting: 2) == nil)
    #expect(try start(with: next, voting: 12) == [11])
  }

  @Test func `ROTATE-4 An older parked journal never replaces the one in use`() throws {
    try start(with: former, voting: 1)
    try FileManager.default.copyItem(atPath: journal, toPath: home.path + "/copy")
    try start(with: former, voting: 2)
    try FileAccess.move(home.path + "/copy", to: journal + "." + former.publicKey.hex)
    #expect(try start(with: former, voting: 3) == [1, 2])
  }

  @Test func `installing the next key keeps the former one, and can be repeated`() throws {
    let keys = IdentityFiles(path: home.path + "/identity.key")
    try Keystore(directory: home.path).add(.clear(former, name: "identity"))
    try keys.saveNext(.clear(next, name: "identity"))
    for _ in 0..<2 { try keys.install(next.publicKey) }
    #expect(try LoadedKeyFile(path: keys.path).file.publicKey == next.publicKey && !FileAccess.exists(keys.nextPath))
    #expect(keys.hasRetired(former.publicKey) && !keys.hasRetired(next.publicKey))
  }
}
