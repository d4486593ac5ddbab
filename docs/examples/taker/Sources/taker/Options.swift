import NovationClient

struct Failure: Error, CustomStringConvertible {
  let description: String
}

struct Options {
  private static let usage: Failure = Failure(
    description: """
      usage: taker --node URL [--ca-file FILE] --chain CHAIN_ID --group-key KEY --key FILE [--password-file FILE]
                   --instrument NAME [--side buy|sell] [--quantity CONTRACTS] [--limit PRICE]
      """)

  let node: NodeClient.Address
  let chainID: String
  let groupKey: String
  let keyFile: String
  let passwordFile: String?
  let instrument: String
  let side: Side
  /// The most to take; nil for one lot.
  let quantity: FixedDecimal?
  /// The worst price to accept; nil for any.
  let limit: FixedDecimal?

  init(_ arguments: [String]) throws {
    var given: [String: String] = [:]
    for index in stride(from: 0, to: arguments.count, by: 2) {
      guard index + 1 < arguments.count, given.updateValue(arguments[index + 1], forKey: arguments[index]) == nil else {
        throw Self.usage
      }
    }
    func optional(_ name: String) -> String? { given.removeValue(forKey: name) }
    func required<Value>(_ value: Value?) throws -> Value {
      guard let value else { throw Self.usage }
      return value
    }
    node = .url(try required(optional("--node")), caFile: optional("--ca-file"))
    chainID = try required(optional("--chain"))
    groupKey = try required(optional("--group-key"))
    keyFile = try required(optional("--key"))
    passwordFile = optional("--password-file")
    instrument = try required(optional("--instrument"))
    side = try required(Side(rawValue: optional("--side") ?? "buy"))
    quantity = try optional("--quantity").map { try required(FixedDecimal($0)) }
    limit = try optional("--limit").map { try required(FixedDecimal($0)) }
    guard given.isEmpty else { throw Self.usage }
  }
}
