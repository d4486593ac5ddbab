// Pieces of a state in a file: what was written is there after a crash, and what was not whole is not.

import TestSupport
import Foundation
import Ledger
import Storage
import Testing

@Suite struct ArchiveFileTests {
  private func with(_ body: (String) throws -> Void) throws {
    let directory = NSTemporaryDirectory() + "archive-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    try body(directory + "/file")
  }

  @Test func piecesOfANumberAreReadInTheirOrder() throws {
    try with { path in
      #expect(try ArchiveFile.open(path) == nil)
      let archive = try ArchiveFile.create(path)
      for (bytes, number) in [([1, 2], 7), ([], 0), ([3], .max), ([4, 5], 7)] as [([UInt8], UInt32)] {
        try archive.append(bytes, to: number)
      }
      for archive in [archive, try #require(try ArchiveFile.open(path))] {
        #expect(try archive.read(7) == [1, 2, 4, 5])
        #expect(try archive.read(0) == [] && archive.read(.max) == [3])
        #expect(try archive.read(1) == nil && !archive.has(1) && archive.has(0))
      }
    }
  }

  /// Whatever part of the last piece reached the file, the others are whole, and writing goes on after them.
  @Test func aTornPieceIsForgotten() throws {
    try with { path in
      let archive = try ArchiveFile.create(path)
      try archive.append([1, 2, 3], to: 1)
      let whole = try Data(contentsOf: URL(fileURLWithPath: path))
      try archive.append([4, 5, 6], to: 2)
      let all = try Data(contentsOf: URL(fileURLWithPath: path))
      for length in whole.count..<all.count {
        for filled in [0, all.count - length] {
          try (all.prefix(length) + Data(count: filled)).write(to: URL(fileURLWithPath: path))
          let found = try #require(try ArchiveFile.open(path))
          #expect(try found.read(1) == [1, 2, 3] && found.read(2) == nil, "\(length) \(filled)")
          try found.append([7], to: 3)
          #expect(try ArchiveFile.open(path)?.read(3) == [7])
        }
      }
    }
  }

  @Test func rotIsFoundWhenItIsRead() throws {
    try with { path in
      let archive = try ArchiveFile.create(path)
      try archive.append([1, 2, 3], to: 1)
      try archive.append([4], to: 2)
      var bytes = try Data(contentsOf: URL(fileURLWithPath: path))
      bytes[17] ^= 1
      try bytes.write(to: URL(fileURLWithPath: path))
      let found = try #require(try ArchiveFile.open(path))
      #expect(throws: StoreError.self) { try found.read(1) }
      #expect(try found.read(2) == [4])
    }
  }
}
