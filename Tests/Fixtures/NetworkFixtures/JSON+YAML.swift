// A YAML document as a JSON value.

import Foundation
import Yams

extension JSON {
  /// Throws for a syntax error and for a duplicate key.
  init(yaml: String) throws { self = try Yams.compose(yaml: yaml).map(Self.value) ?? .null }

  private static func value(of node: Yams.Node) -> JSON {
    if let members = node.mapping {
      return .object(Dictionary(members.map { ($0.key.string ?? "", value(of: $0.value)) }) { first, _ in first })
    }
    if let elements = node.sequence { return .array(elements.map(value)) }
    return switch node.any {
    case let flag as Bool: .bool(flag)
    case let number as Int: .number(Double(number))
    case let number as Double: .number(number)
    case is NSNull: .null
    default: .string(node.string ?? "")
    }
  }
}
