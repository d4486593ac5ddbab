// A request for swaps, links, shards or private books, as JSON.

import ClearingModel
import Platform
import Primitives

extension ActionDocument {
  /// `{"type": "interchain", "system": "swap", "body": "hex of the system's action"}`
  static func interchain(_ entry: JSONValue, at place: String) throws(CommandFailure) -> Action {
    let fields: JSONFields = try JSONFields(entry, at: place, allowed: ["type", "system", "body"])
    let systems: [PortRequest.System] = PortRequest.System.allCases.filter { $0 != .book }
    let name: String? = TypedName.match(try fields.text("system"), in: systems.map { "\($0)" })
    guard let system = systems.first(where: { "\($0)" == name }) else {
      throw fields.refusal("system", "expected swap, link, shard or delivery")
    }
    return try request(system, fields)
  }

  /// `{"type": "privateBook", "body": "hex of the book's action"}`
  static func privateBook(_ entry: JSONValue, at place: String) throws(CommandFailure) -> Action {
    try request(.book, try JSONFields(entry, at: place, allowed: ["type", "body"]))
  }

  private static func request(_ system: PortRequest.System, _ fields: JSONFields) throws(CommandFailure) -> Action {
    guard let body: [UInt8] = Hex.decode(try fields.text("body")), body.count <= PortRequest.bytesMax else {
      throw fields.refusal("body", "expected at most \(PortRequest.bytesMax) bytes in hexadecimal")
    }
    return .port(PortRequest(system, body: body))
  }
}
