// From a venue's HTTP reply to a quote or a chain, or to the fault that the reply reports.

package import Client
package import Platform
package import Primitives

extension Venue {
  /// The venue's own error comes before the HTTP status, because it says more and Kraken sends no other.
  package func document(in reply: HTTPReply, now: Timestamp) throws(SourceFault) -> JSONValue {
    let parsed: Result<JSONValue, JSONFault> = Result { () throws(JSONFault) in
      try JSONText.read(JSONValue.self, reply.body)
    }
    let reported: SourceFault? = api.fault(in: (try? parsed.get()) ?? .null, status: reply.status, now: now)
    if reply.status != 200 || reported != nil {
      let detail: [String?] = [reply.status == 200 ? nil : "HTTP \(reply.status)", reported?.detail]
      throw SourceFault(
        reply.status == 429 ? .limited : reported?.reason ?? .refused,
        detail.compactMap(\.self).joined(separator: ": "),
        retryAfter: reply.retryAfter(now: now).map { Instant($0) * Duration64.second } ?? reported?.retryAfter)
    }
    switch parsed {
    case .success(let document): return document
    case .failure(let fault): throw SourceFault(reply.body.isEmpty ? .empty : .malformed, "not JSON: \(fault)")
    }
  }

  /// `symbol` is the venue's own. Venues quote one coin, and a contract is for `size` of them.
  package func quote(_ symbol: String, in document: JSONValue, size: Double = 1) throws(SourceFault) -> Quote {
    guard let tickerAPI else { throw SourceFault(.empty, "\(rawValue) has no ticker") }
    return try tickerAPI.quote(symbol, in: document, size: size)
  }

  /// The same for the options whose names begin with `symbol`.
  package func chain(_ symbol: String, in document: JSONValue, size: Double = 1) throws(SourceFault) -> OptionChain {
    guard let chainAPI else { throw SourceFault(.empty, "\(rawValue) lists no options") }
    return try chainAPI.chain(symbol, in: document, size: size)
  }
}

extension JSONValue {
  /// A whole number of `unit` since 1970, which may be in a string. Nil if it does not fit.
  func timestamp(in unit: Instant) -> Timestamp? { (integer ?? string.flatMap { Int64($0) })?.multiplied(by: unit) }
}

extension SourceFault {
  init(_ error: ClientError) {
    switch error {
    case .cannotConnect, .connectionLost, .interrupted: self.init(.unreachable, error.description)
    case .badCertificate: self.init(.certificate, error.description)
    case .timedOut: self.init(.timeout, error.description)
    case .tooLarge, .malformed: self.init(.malformed, error.description)
    }
  }

  /// Nil unless a venue's timestamp is further than `limit` from this machine's clock.
  init?(staleAt time: Timestamp, now: Timestamp, limit: Instant) {
    let age: Double = (Double(now) - Double(time)) / Double(Duration64.second)
    guard abs(age) > Double(limit) / Double(Duration64.second) else { return nil }
    self.init(.stale, "its timestamp is \(Int64(abs(age))) s \(age > 0 ? "behind" : "ahead of") this machine's clock")
  }
}
