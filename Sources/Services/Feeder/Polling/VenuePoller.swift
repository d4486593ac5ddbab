// Repeats one request to one venue. Each poller is a task of its own, so a slow venue delays no other.

import Clearing
import Client
import Platform
import Primitives
import Synchronization

/// The connections to a venue, and the pace of all requests to it.
final class VenueConnection: Sendable {
  let venue: Venue
  fileprivate let tickers: HTTPClient
  fileprivate let chains: HTTPClient
  fileprivate let throttle: Mutex<VenueThrottle>

  init(_ venue: Venue, at endpoint: Endpoint, trustRoots: TrustRoots, _ configuration: FeederConfiguration) {
    self.venue = venue
    throttle = Mutex(VenueThrottle(venue, configuration))
    // Coinbase refuses requests without a User-Agent.
    let headers: [String: String] = ["User-Agent": "novation-oracle"]
    tickers = HTTPClient(endpoint, trustRoots: trustRoots, headers: headers, replyLimit: 64 << 10)
    chains = HTTPClient(
      endpoint, trustRoots: trustRoots, headers: headers, replyLimit: 8 << 20,
      keptFor: .nanoseconds(configuration.chainLiveFor))
  }
}

struct VenuePoller: Sendable {
  static let tickerTimeout: Instant = 5 * Duration64.second
  static let chainTimeout: Instant = 10 * Duration64.second

  private let connection: VenueConnection
  private let symbols: [VenueSymbols]
  private let target: String
  private let isChain: Bool
  private let interval: Instant

  static func all(for configuration: FeederConfiguration) throws -> [VenuePoller] {
    let trustRoots = try configuration.trustRoots()
    return configuration.endpoints.flatMap { venue, endpoint in
      let connection = VenueConnection(venue, at: endpoint, trustRoots: trustRoots, configuration)
      return tickers(on: connection, configuration) + chains(on: connection, configuration)
    }
  }

  private static func tickers(on connection: VenueConnection, _ configuration: FeederConfiguration) -> [VenuePoller] {
    let venue = connection.venue
    let quoted = configuration.underlyings.map(configuration.symbols).filter { $0.tickers[venue] != nil }
    guard let api = venue.tickerAPI, !quoted.isEmpty else { return [] }
    return (api.joinsTickers ? [quoted] : quoted.map { [$0] }).map { symbols in
      VenuePoller(
        connection: connection, symbols: symbols,
        target: api.tickerTarget(symbols.map { $0[ticker: venue] }.joined(separator: ",")), isChain: false,
        interval: configuration.tickerInterval(at: venue))
    }
  }

  private static func chains(on connection: VenueConnection, _ configuration: FeederConfiguration) -> [VenuePoller] {
    let venue = connection.venue
    guard let api = venue.chainAPI else { return [] }
    return configuration.underlyings.map(configuration.symbols).filter { $0.options[venue] != nil }.map { symbols in
      VenuePoller(
        connection: connection, symbols: [symbols], target: api.chainTarget(symbols[options: venue]), isChain: true,
        interval: configuration.chainInterval(at: venue))
    }
  }

  /// Polls until the task is cancelled.
  func run(into feeds: FeedSet) async {
    var backoff: Backoff = Backoff()
    var due: Instant = 0
    while !Task.isCancelled {
      let wait: Instant = connection.throttle.withLock { $0.admit(isChain: isChain, due: due, now: Clock.sinceBoot) }
      guard wait <= 0 else {
        try? await Task.sleep(nanoseconds: UInt64(wait))
        continue
      }
      let askedAt: Instant = Clock.sinceBoot
      let result: (deliveries: [(symbol: String, delivery: Delivery)], fault: SourceFault?) = await poll()
      guard !Task.isCancelled else { return }
      for (symbol, delivery) in result.deliveries { feeds.take(symbol, delivery, askedAt: askedAt) }
      if let fault = result.fault {
        due = Clock.sinceBoot + fault.pause(&backoff)
        if fault.reason == .limited { connection.throttle.withLock { $0.pause(until: due) } }
      } else {
        backoff.reset()
        due = askedAt + interval
      }
    }
  }

  /// Sends the request once. There is a fault if it brought no document.
  func poll() async -> (deliveries: [(symbol: String, delivery: Delivery)], fault: SourceFault?) {
    let document: Result<JSONValue, SourceFault> = await fetch()
    let deliveries: [(symbol: String, delivery: Delivery)] = symbols.map {
      ($0.underlying, delivery(of: $0, from: document))
    }
    guard case .failure(let fault) = document else { return (deliveries, nil) }
    return (deliveries, fault)
  }

  /// Like `poll`, but drops a ticker that is too slow to stay fresh until the next reply.
  func pollInTime() async -> [(symbol: String, delivery: Delivery)] {
    // A quote must last from its own request to the next one's reply.
    let limit = min(Limits.freshFor / 2, Limits.freshFor - interval)
    var took: Instant = 0
    // The first request also opens the connection.
    for _ in 0..<2 {
      let began = Clock.monotonic
      let (deliveries, fault) = await poll()
      took = Clock.monotonic - began
      if isChain || fault != nil || took <= limit { return deliveries }
    }
    let times = [took, limit].map(HumanText.duration)
    let fault = SourceFault(.timeout, "too slow: a reply takes \(times[0]), and the limit is \(times[1])")
    return symbols.map { ($0.underlying, delivery(of: $0, from: .failure(fault))) }
  }

  private func fetch() async -> Result<JSONValue, SourceFault> {
    let reply: HTTPReply
    do {
      let client: HTTPClient = isChain ? connection.chains : connection.tickers
      reply = try await client.send(
        .get(target), timeout: .nanoseconds(isChain ? Self.chainTimeout : Self.tickerTimeout))
    } catch {
      return .failure(SourceFault(error))
    }
    return Result { () throws(SourceFault) in try connection.venue.document(in: reply, now: Clock.wall) }
  }

  private func delivery(of symbols: VenueSymbols, from document: Result<JSONValue, SourceFault>) -> Delivery {
    let venue: Venue = connection.venue
    let symbol = isChain ? symbols[options: venue] : symbols[ticker: venue]
    let size = Double(UnderlyingTerms(symbol: symbols.underlying).contractSize)
    return isChain
      ? .chain(venue, Result { () throws(SourceFault) in try venue.chain(symbol, in: document.get(), size: size) })
      : .quote(venue, Result { () throws(SourceFault) in try venue.quote(symbol, in: document.get(), size: size) })
  }
}
