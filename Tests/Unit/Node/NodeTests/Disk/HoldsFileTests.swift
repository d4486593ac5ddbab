// The file in which a node keeps its services' holds on blocks.

import APIModel
import Foundation
import Node
import Testing

@Suite struct HoldsFileTests {
  @Test func noFlippedBitIsBelieved() throws {
    let ledger = NSTemporaryDirectory() + "novation-holds-" + UUID().uuidString
    try FileManager.default.createDirectory(atPath: ledger, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: ledger) }
    #expect(try DutyBoard(ledger: ledger).take(DutyDocument(name: "signer", keepFrom: 134)))
    #expect(DutyBoard(ledger: ledger).servicesKeepFrom == 134)
    let file = URL(fileURLWithPath: ledger + "/holds.json")
    let whole = try Data(contentsOf: file)
    for index in whole.indices {
      var damaged = whole
      damaged[index] ^= 1
      try damaged.write(to: file)
      #expect(throws: (any Error).self, "byte \(index)") { try DutyBoard.verify(at: file.path) }
    }
  }
}
