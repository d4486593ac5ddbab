// From a venue's HTTP reply to a JSON document, or to the fault that the reply reports.

package import Client
package import Platform
package import Primitives

extension Venue {
  /// The venue's own error comes before the HTTP status, because it says more and Kraken sends no other.
  package func document(in reply: HTTPReply, now: Timestamp) throws(SourceFault) -> JSONValue {
    let parsed: Result<JSONValue, JSONFault> = Result { () throws(JSONFault) in
      try JSONText.read(JSONValue.self, reply.body)
    }
    let reported: SourceFault? = (try? parsed.get()).flatMap { error(in: $0, now: now) }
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
    switch self {
    case .coinbase: try Coinbase.quote(in: document, size: size)
    case .kraken: try Kraken.quote(symbol, in: document, size: size)
    case .deribit: try Deribit.quote(in: document, size: size)
    }
  }

  private func error(in document: JSONValue, now: Timestamp) -> SourceFault? {
    switch self {
    case .coinbase: Coinbase.error(in: document)
    case .kraken: Kraken.error(in: document, now: now)
    case .deribit: Deribit.error(in: document)
    }
  }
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
