// The allow-list of the trading listener. A route that is not named here is refused there.

enum PublicRoute: Sendable {
  case read
  /// Searches history or makes an estimate, which can take long for a small response.
  case scan
  case stream
  case transaction

  /// By the router's pattern.
  static let all: [String: PublicRoute] = [
    "/healthz": .read,
    "/readyz": .read,
    "/v1/accounts/{id}": .read,
    "/v1/accounts/{id}/greeks": .read,
    "/v1/accounts/{id}/orders": .scan,
    "/v1/accounts/{id}/pnl": .scan,
    "/v1/accounts/{id}/survival": .scan,
    "/v1/blocks": .scan,
    "/v1/blocks/{height}": .read,
    "/v1/books/{name}": .read,
    "/v1/books/{name}/orders": .read,
    "/v1/certificates/{height}": .read,
    "/v1/combos": .read,
    "/v1/events": .scan,
    "/v1/genesis": .read,
    "/v1/heights": .scan,
    "/v1/instruments": .read,
    "/v1/instruments/{name}": .read,
    "/v1/instruments/{name}/greeks": .read,
    "/v1/keys": .read,
    "/v1/links": .read,
    "/v1/links/{id}": .read,
    "/v1/liquidations": .read,
    "/v1/listing-rules": .read,
    "/v1/margin/what-if": .read,
    "/v1/oracle": .read,
    "/v1/orders/{id}": .read,
    "/v1/parameters": .read,
    "/v1/private-books": .read,
    "/v1/private-books/{book}": .read,
    "/v1/private-books/{book}/seats/{seat}": .read,
    "/v1/private-books/{book}/sheet": .read,
    "/v1/records": .read,
    "/v1/reliability": .scan,
    "/v1/reliability/{underlying}": .read,
    "/v1/sealing": .read,
    "/v1/shards": .read,
    "/v1/shards/{id}": .read,
    "/v1/status": .read,
    "/v1/stream": .stream,
    "/v1/trades/{name}": .read,
    "/v1/transactions": .transaction,
    "/v1/transactions/{hash}": .read,
    "/v1/validators": .read,
    "/v1/withdrawals": .read,
    "/v1/withdrawals/{number}": .read,
  ]
}
