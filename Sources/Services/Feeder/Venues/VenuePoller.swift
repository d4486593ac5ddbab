// Repeats one request to one venue. Each poller is a task of its own, so a slow venue delays no other.

import Clearing
import Client
import Platform
import Primitives
import Synchronization

/// The connections to a venue, and the pause that a rate limit imposes on all requests to it.
final class VenueConnection: Sendable {
  let venue: Venue
  fileprivate let tickers: HTTPClient
  fileprivate let chains: HTTPClient
  fileprivate let pausedUntil: Mutex<Instant> = Mutex(0)

  init(_ venue: Venue, at endpoint: Endpoint, trustRoots: TrustRoots) {
    self.venue = venue
    // Coinbase refuses requests without a User-Agent.
    let headers: [String: String] = ["User-Agent": "novation-oracle"]
    tickers = HTTPClient(endpoint, trustRoots: trustRoots, headers: headers, replyLimit: 64 << 10)
    chains = HTTPClient(endpoint, trustRoots: trustRoots, headers: headers, replyLimit: 8 << 20)
  }
}

struct VenuePoller: Sendable {
  private let connection: VenueConnection
  private let symbols: [VenueSymbols]
  private let target: String
  private let isChain: Bool
  private let interval: Instant

  /// One request a second for each ticker. That is Kraken's limit, and a fifth or less of the others'.
  static func all(for configuration: FeederConfiguration) throws -> [VenuePoller] {
    let trustRoots: TrustRoots = try configuration.trustRoots()
    return configuration.endpoints.flatMap { (venue: Venue, endpoint: Endpoint) -> [VenuePoller] in
      let connection: VenueConnection = VenueConnection(venue, at: endpoint, trustRoots: trustRoots)
      let underlyings = configuration.underlyings.map(configuration.symbols).filter { $0.ticker(at: venue) != nil }
      func poller(_ symbols: [VenueSymbols], _ target: String, isChain: Bool = false) -> VenuePoller {
        VenuePoller(
          connection: connection, symbols: symbols, target: target, isChain: isChain,
          interval: isChain ? configuration.chainInterval : Duration64.second)
      }
      switch venue {
      case .coinbase: return underlyings.map { poller([$0], Coinbase.tickerTarget($0.coinbase)) }
      case .kraken:
        return underlyings.isEmpty ? [] : [poller(underlyings, Kraken.tickerTarget(underlyings.map(\.kraken)))]
      case .deribit:
        return underlyings.flatMap {
          [
            poller([$0], Deribit.indexTarget($0.deribitIndex)),
            poller([$0], Deribit.chainTarget($0.deribitOptions), isChain: true),
          ]
        }
      }
    }
  }

  /// Polls until the task is cancelled.
  func run(into feeds: FeedSet) async {
    var backoff: Backoff = Backoff()
    var due: Instant = 0
    while !Task.isCancelled {
      let wait: Instant = max(due, connection.pausedUntil.withLock { $0 }) - Clock.sinceBoot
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
        if fault.reason == .limited { connection.pausedUntil.withLock { $0 = max($0, due) } }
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
    var took: Instant = 0
    // The first request also opens the connection.
    for _ in 0..<2 {
      let began = Clock.monotonic
      let (deliveries, fault) = await poll()
      took = Clock.monotonic - began
      if isChain || fault != nil || took <= Limits.freshFor / 2 { return deliveries }
    }
    let times = [took, Limits.freshFor / 2].map(HumanText.duration)
    let fault = SourceFault(.timeout, "too slow: a reply takes \(times[0]), and the limit is \(times[1])")
    return symbols.map { ($0.underlying, delivery(of: $0, from: .failure(fault))) }
  }

  private func fetch() async -> Result<JSONValue, SourceFault> {
    let reply: HTTPReply
    do {
      let client: HTTPClient = isChain ? connection.chains : connection.tickers
      reply = try await client.send(.get(target), timeout: .seconds(isChain ? 10 : 5))
    } catch {
      return .failure(SourceFault(error))
    }
    return Result { () throws(SourceFault) in try connection.venue.document(in: reply, now: Clock.wall) }
  }

  private func delivery(of symbols: VenueSymbols, from document: Result<JSONValue, SourceFault>) -> Delivery {
    let venue: Venue = connection.venue
    let symbol = isChain ? symbols.deribitOptions : symbols.ticker(at: venue) ?? ""
    let size = Double(UnderlyingTerms(symbol: symbols.underlying).contractSize)
    return isChain
      ? .chain(Result { () throws(SourceFault) in try Deribit.chain(symbol, in: document.get(), size: size) })
      : .quote(venue, Result { () throws(SourceFault) in try venue.quote(symbol, in: document.get(), size: size) })
  }
}
