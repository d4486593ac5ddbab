// The parameters and headers of a request for an event stream.

import APIModel
import Clearing
import Consensus
import HTTPTypes
import Hummingbird
import Primitives

struct StreamRequest: Sendable {
  let wanted: StreamTopics
  /// The first block; nil to begin now.
  let from: Height?
  /// The last event that the client has of that block.
  let after: String?
  let speculates: Bool

  init(_ request: Request, underlyings: [UnderlyingTerms]) throws(APIError) {
    var wanted = try Self.topics(request, underlyings)
    wanted.filter = try InstrumentFilter(request, underlyings: underlyings, parameters: [.underlying, .expiry])
    self.wanted = wanted
    (from, after) = try Self.resumption(request)
    speculates = wanted.topics == ["certificates"] ? false : try Self.speculation(request)
  }

  /// Whether the stream has nothing but what follows from final blocks alone, which is the same for everybody.
  var isMarketData: Bool {
    !speculates && wanted.topics.isDisjoint(with: ["account", "certificates"])
      && wanted.has("greeks") == wanted.hasChainGreeks
  }

  /// The parameters that none of the request's topics uses.
  static func unusedParameters(of request: Request) -> [Substring] {
    var topics = topicNames(request)
    guard topics.isSubset(of: StreamTopics.names) else { return [] }
    let hasNames = request.uri.queryParameters["instruments"]?.contains { $0 != "," } == true
    var unused: [Substring] = topics.isDisjoint(with: StreamTopics.byInstrument) ? ["instruments"] : []
    if hasNames { topics.remove("greeks") }
    if topics.isDisjoint(with: StreamTopics.byInstrument) { unused += ["underlying", "expiry"] }
    if topics.isDisjoint(with: StreamTopics.byAccount) { unused.append("account") }
    if topics.isSubset(of: ["certificates"]) { unused.append("from") }
    return unused
  }

  private static func topicNames(_ request: Request) -> Set<String> {
    Set((request.uri.queryParameters["topics"] ?? "blocks,trades").split(separator: ",").map(String.init))
  }

  private static func topics(_ request: Request, _ underlyings: [UnderlyingTerms]) throws(APIError) -> StreamTopics {
    let query = request.uri.queryParameters
    let topics = topicNames(request)
    guard !topics.isEmpty, topics.isSubset(of: StreamTopics.names) else {
      throw .malformed(
        "unknown topic in \"\(topics.sorted().joined(separator: ",").prefix(80))\"",
        hint: "Choose from \(StreamTopics.names.sorted().joined(separator: ", ")).")
    }
    var instruments: [InstrumentID] = []
    for name in (query["instruments"] ?? "").split(separator: ",") {
      guard let id = try? InstrumentName.resolve(String(name), underlyings: underlyings) else {
        throw .malformed("there is no instrument \"\(name.prefix(80))\"", hint: "See /v1/instruments.")
      }
      if !instruments.contains(id) { instruments.append(id) }
      guard instruments.count <= StreamTopics.instrumentsMax else {
        throw .malformed(
          "more than \(StreamTopics.instrumentsMax) instruments",
          hint: "Omit instruments to receive all of them, or narrow them by underlying and expiry.")
      }
    }
    let followsAccount: Bool = topics.contains("account")
    let limited: String? = StreamTopics.byAccount.first(where: topics.contains)
    guard let limited, followsAccount || query["account"] != nil else {
      return StreamTopics(topics: topics, instruments: instruments)
    }
    guard let account = try query.account("account") else {
      throw .malformed("the \(limited) topic needs an account", hint: "Add account=ADDRESS.")
    }
    return StreamTopics(
      topics: topics, instruments: instruments, account: followsAccount ? account : nil, party: account)
  }

  /// Whether the client wants to hear of blocks before they are final.
  private static func speculation(_ request: Request) throws(APIError) -> Bool {
    guard let text = request.uri.queryParameters["consistency"] else { return false }
    guard text == "local" || text == "speculative" else {
      throw .malformed(
        "consistency \"\(text.prefix(40))\" is not supported for streams",
        hint: "Use speculative to receive blocks before they are final, or omit consistency.")
    }
    return text == "speculative"
  }

  /// Where to begin: the height of the first block, and the event in it after which. What a client that reconnects says
  /// by itself (HTML Living Standard, section 9.2.4) goes before what its address says.
  private static func resumption(_ request: Request) throws(APIError) -> (from: Height?, after: String?) {
    if let name = HTTPField.Name("Last-Event-ID"), let last = request.headers[name], !last.isEmpty {
      let parts = last.split(separator: ".", omittingEmptySubsequences: false)
      guard last.utf8.count <= 80, let height = parts.first.flatMap({ Height($0) }), height < ordinalLimit else {
        throw .malformed(
          "Last-Event-ID \"\(last.prefix(40))\" is not a valid event ID",
          hint: "Omit it to start at the current height.")
      }
      return parts.count == 1 ? (height + 1, nil) : (height, last)
    }
    guard let text = request.uri.queryParameters["from"] else { return (nil, nil) }
    guard let height = Height(text), height < ordinalLimit else {
      throw .malformed("from \"\(text.prefix(40))\" is not a height", hint: "Use a whole number.")
    }
    return (max(1, height), nil)
  }
}
