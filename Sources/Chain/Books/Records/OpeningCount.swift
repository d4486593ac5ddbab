// How many paid openings a book checked in the last block that had any.

import Ledger
import Primitives
import Wire

struct OpeningCount: TableRecord {
  static let table: TableID = TableID(125)

  var height: Height
  var count: UInt8

  init(height: Height, count: UInt8) {
    self.height = height
    self.count = count
  }

  func encode(to writer: inout WireWriter) {
    writer.write(height)
    writer.write(count)
  }

  init(from reader: inout WireReader) throws(WireError) {
    self.init(height: try reader.read(), count: try reader.read())
  }
}
