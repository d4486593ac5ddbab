// Where the pages of a stopped node's LMDB file lie, read independently of the product (mdb.c of LMDB 0.9, on 64 bits).

import Foundation
import Testing

struct LedgerPages {
  enum Kind { case branch, leaf, largeValue }

  static let pageBytes: Int = 4096
  /// The names of LMDB's own two tables.
  static let freeList: String = "free list"
  static let tableList: String = "table list"
  static let metaPages: Range<Int> = 0..<2 * pageBytes

  private let image: Data
  /// In the order of each table's keys.
  private var pages: [(table: String, kind: Kind, bytes: Range<Int>)] = []

  init(_ path: String) throws {
    image = try Data(contentsOf: URL(fileURLWithPath: path))
    let newest = number(UInt64.self, at: 144) > number(UInt64.self, at: Self.pageBytes + 144) ? 0 : Self.pageBytes
    addTable(Self.freeList, describedAt: newest + 40)
    addTable(Self.tableList, describedAt: newest + 88)
  }

  func all(_ kind: Kind, of table: String) -> [Range<Int>] {
    pages.filter { $0.table == table && $0.kind == kind }.map(\.bytes)
  }

  /// The bytes of the page with the lowest keys.
  func first(_ kind: Kind, of table: String) throws -> Range<Int> {
    try #require(all(kind, of: table).first, "\(table) has no \(kind)")
  }

  func last(_ kind: Kind, of table: String) throws -> Range<Int> {
    try #require(all(kind, of: table).last, "\(table) has no \(kind)")
  }

  private func number<Value: FixedWidthInteger>(_: Value.Type, at offset: Int) -> Int {
    Int(truncatingIfNeeded: image.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: Value.self) })
  }

  private mutating func addTable(_ table: String, describedAt offset: Int) {
    let root = number(UInt64.self, at: offset + 40)
    if root >= 0 { addTree(table, at: root * Self.pageBytes) }
  }

  private mutating func addTree(_ table: String, at page: Int) {
    let isBranch = number(UInt16.self, at: page + 10) == 1
    pages.append((table, isBranch ? .branch : .leaf, page..<page + Self.pageBytes))
    for pointer in stride(from: page + 16, to: page + number(UInt16.self, at: page + 12), by: 2) {
      let node = page + number(UInt16.self, at: pointer)
      let childOrLength = number(UInt32.self, at: node)
      let flags = number(UInt16.self, at: node + 4)
      let value = node + 8 + number(UInt16.self, at: node + 6)
      if isBranch {
        addTree(table, at: childOrLength * Self.pageBytes)
      } else if flags == 2 {
        addTable(String(decoding: image[node + 8..<value], as: UTF8.self), describedAt: value)
      } else if flags == 1 {
        let first = number(UInt64.self, at: value) * Self.pageBytes
        for start in stride(from: first, to: first + 16 + childOrLength, by: Self.pageBytes) {
          pages.append((table, .largeValue, start..<start + Self.pageBytes))
        }
      }
    }
  }
}
