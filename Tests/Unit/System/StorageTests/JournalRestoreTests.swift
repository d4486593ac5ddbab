// A journal whose file is deleted, replaced or moved while it is open (FILES-1).

import Glibc
import Ledger
import Primitives
import Storage
import Testing

@testable import StorageFixtures

@Suite struct JournalRestoreTests {
  private let scratch = Scratch()
  private var path: String { scratch.path + "/journal" }

  private func open() throws -> Journal {
    if access(path, F_OK) != 0 { try Journal.create(path: path, owner: digest(1)) }
    return try Journal(path: path, owner: digest(1))
  }

  private func write(_ record: UInt8, to journal: Journal) throws {
    journal.append([record])
    try journal.sync()
  }

  private func records(at path: String) throws -> [[UInt8]] {
    try Journal.examine(image: Journal.image(at: path), owner: digest(1)).records
  }

  @Test(arguments: [false, true]) func `FILES-1 a deleted journal comes back with every record`(isReplaced: Bool) throws
  {
    let journal = try open()
    try write(1, to: journal)
    #expect(journal.presence == .inPlace && unlink(path) == 0)
    if isReplaced { try Journal.create(path: path, owner: digest(1)) }
    try write(2, to: journal)
    #expect(journal.presence == .deleted)
    try journal.restore()
    try write(3, to: journal)
    #expect(try journal.presence == .inPlace && records(at: path) == [[1], [2], [3]])
    #expect((access(path + ".replaced", F_OK) == 0) == isReplaced)
  }

  @Test func `FILES-1 a journal that another node has open is not replaced`() throws {
    let journal = try open()
    unlink(path)
    let other = try open()
    #expect(kind { () throws(StoreError) in try journal.restore() } == .inUse)
    #expect(other.presence == .inPlace)
  }

  @Test func `FILES-1 a moved journal stays the only one`() throws {
    let journal = try open()
    rename(path, path + ".moved")
    try journal.restore()
    try write(1, to: journal)
    #expect(try journal.presence == .moved && access(path, F_OK) != 0 && records(at: path + ".moved") == [[1]])
  }

  @Test func aDeletedSpareDoesNotFailARewrite() throws {
    let journal = try open()
    let spare = try JournalSpace(besideJournal: path, bytes: 4096)
    unlink(path + ".spare")
    try journal.rewrite(keeping: [[7]], in: spare)
    #expect(try records(at: path) == [[7]])
  }
}
