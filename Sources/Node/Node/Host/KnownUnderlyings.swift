// The names of the underlyings, for requests and streams on any thread.

public import Clearing
import Governance
import Synchronization

/// The list only grows (GOV-4), so its newest state names the instruments of every block.
public final class KnownUnderlyings: Sendable {
  private let list: Mutex<[UnderlyingTerms]>

  init(_ underlyings: [UnderlyingTerms]) { list = Mutex(underlyings) }

  /// As of the last final block.
  public var all: [UnderlyingTerms] { list.withLock { $0 } }

  func note(_ event: MarketChangeEvent) {
    guard event.state == .inForce, case .underlying(let symbol) = event.change else { return }
    let added = UnderlyingTerms(symbol: symbol)
    list.withLock { if !$0.contains(added) { $0.append(added) } }
  }
}
