// The two requests of Ethereum's JSON-RPC that Novation makes, and their replies. It does no input or output.
//
// A contract is always read at the hash of a block whose header was read first. That header gives the exact time of the state.
// The time that a contract sees in a call is no substitute, because the specification leaves it to the node.

import Platform
public import Primitives

/// A block, as far as its header matters here.
public struct EthereumBlock: Equatable, Sendable {
  /// Which block to ask for.
  public enum Tag: String, Sendable {
    /// The newest block. A reorganisation can undo it.
    case latest
    /// The newest block that cannot be undone.
    case finalized
  }

  public let hash: EthereumHash
  public let number: UInt64
  /// Since 1970. Every later block has a later time.
  public let seconds: Int64

  public init(hash: EthereumHash, number: UInt64, seconds: Int64) {
    self.hash = hash
    self.number = number
    self.seconds = seconds
  }
}

public enum EthereumRPC {
  /// Why a reply has no usable result. Text from the node is shortened, and safe to print.
  public enum Fault: Error, Equatable {
    /// The contract refused the call, for this reason if it gave one.
    case reverted(String?)
    /// The node's own error.
    case refused(String)
    /// The node has no such block. It has no finalized one until its consensus client has synced.
    case noBlock
    case malformed(String)
  }

  /// Requests and replies are paired by their connection, so one ID will do.
  private static let id: JSONValue = 1
  /// The specification's code for a revert, and that of older releases of Nethermind.
  private static let revertCodes: [Int64] = [3, -32015]
  private static let textLengthMax: Int = 200
  /// A later time would not fit a count of nanoseconds.
  private static let secondsMax: UInt64 = UInt64(Int64.max / Duration64.second)

  // MARK: Requests

  public static func blockRequest(_ tag: EthereumBlock.Tag) -> [UInt8] {
    request("eth_getBlockByNumber", [.string(tag.rawValue), false])
  }

  /// EIP-1898 lets a call name its block by the hash.
  public static func callRequest(
    to contract: EthereumAddress, data: [UInt8], at block: EthereumHash, from sender: EthereumAddress? = nil
  ) -> [UInt8] {
    // The specification calls the field `input`, and older nodes know only `data`. All take both if they are equal.
    let input = JSONValue.string(text(of: data))
    var call: [String: JSONValue] = ["to": .string(text(of: contract.bytes)), "input": input, "data": input]
    call["from"] = sender.map { .string(text(of: $0.bytes)) }
    return request("eth_call", [.object(call), ["blockHash": .string(text(of: block.bytes))]])
  }

  /// Bytes as Ethereum writes them.
  public static func text(of bytes: [UInt8]) -> String { "0x" + Hex.encode(bytes) }

  private static func request(_ method: String, _ parameters: JSONValue) -> [UInt8] {
    let document: JSONValue = ["jsonrpc": "2.0", "id": id, "method": .string(method), "params": parameters]
    return Array(JSONText.render(document, pretty: false).utf8)
  }

  // MARK: Replies

  public static func block(status: Int, body: [UInt8]) throws(Fault) -> EthereumBlock {
    let block = try result(status: status, body: body)
    guard block != .null else { throw .noBlock }
    guard let hash = bytes(in: block["hash"]).flatMap({ EthereumHash($0) }), let number = quantity(in: block["number"]),
      let seconds = quantity(in: block["timestamp"]), seconds <= secondsMax
    else { throw .malformed("its block lacks a valid hash, number or time") }
    return EthereumBlock(hash: hash, number: number, seconds: Int64(seconds))
  }

  /// What the function returned. That is nothing if the address has no contract.
  public static func callResult(status: Int, body: [UInt8]) throws(Fault) -> [UInt8] {
    guard let bytes = bytes(in: try result(status: status, body: body)) else {
      throw .malformed("its result is not hexadecimal")
    }
    return bytes
  }

  private static func result(status: Int, body: [UInt8]) throws(Fault) -> JSONValue {
    let reply = JSONText.parse(JSONValue.self, body)
    // Some nodes and gateways give their error documents another status than 200.
    if let error = reply?["error"], error != .null { throw fault(error) }
    guard status == 200 else { throw .refused("HTTP status \(status)") }
    guard let reply else { throw .malformed("it is not JSON") }
    guard reply["id"] == id, let result = reply["result"] else { throw .malformed("it does not answer the request") }
    return result
  }

  private static func fault(_ error: JSONValue) -> Fault {
    let message = error["message"]?.string ?? error.string ?? "an error without a message"
    guard revertCodes.contains(error["code"]?.integer ?? 0) || message.lowercased().hasPrefix("execution reverted")
    else {
      return .refused(shown(message))
    }
    return .reverted(bytes(in: error["data"]).flatMap(revertReason).map(shown))
  }

  /// A contract gives its reason in the form of a call of `Error(string)`.
  private static func revertReason(_ data: [UInt8]) -> String? {
    let prefix = ABIValue.call("Error(string)", [.number(UInt64(ABIValue.wordBytes))])
    guard data.starts(with: prefix) else { return nil }
    var reader = ABIReader(Array(data.dropFirst(prefix.count)))
    guard let length: Int = try? reader.number() else { return nil }
    return String(decoding: data.dropFirst(prefix.count + reader.position).prefix(length), as: UTF8.self)
  }

  /// A long text ends with a whole word, so that the caller can still recognise a secret in it.
  private static func shown(_ text: String) -> String {
    let start = text.unicodeScalars.prefix(textLengthMax)
    guard start.endIndex != text.unicodeScalars.endIndex else { return printable(text) }
    return printable(String(start[..<(start.lastIndex(of: " ") ?? start.startIndex)])) + "..."
  }

  private static func bytes(in value: JSONValue?) -> [UInt8]? { digits(in: value).flatMap(Hex.decode) }

  private static func quantity(in value: JSONValue?) -> UInt64? {
    // The standard library would also take a sign.
    digits(in: value).flatMap { $0.allSatisfy(\.isHexDigit) ? UInt64($0, radix: 16) : nil }
  }

  private static func digits(in value: JSONValue?) -> String? {
    guard let text = value?.string, text.utf8.starts(with: "0x".utf8) else { return nil }
    return String(decoding: text.utf8.dropFirst(2), as: UTF8.self)
  }
}
