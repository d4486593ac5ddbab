// Every route of the HTTP API, with its exposure and its handler. docs/openapi.yaml describes them.

import HTTPTypes

extension Route {
  private static let filters: String = "underlying expiry kind strike minStrike maxStrike state"
  private static let paging: String = "since until limit cursor"

  static let all: [Route] = [
    Route(.get, "/healthz", .everyone(.read)) { _ in APIResponse.text("{\"healthy\":true}\n") },
    Route(.get, "/readyz", .everyone(.read)) { try await $0.api.ready() },
    Route(.get, "/metrics", .operators) { try await $0.api.metrics() },
    Route(.get, "/v1/status", .everyone(.read)) { APIResponse.json(try await $0.api.status()) },
    Route(.get, "/v1/accounts", .operators, query: "sort limit cursor") {
      try await $0.listener.accounts.answer($0.request)
    },
    Route(.get, "/v1/accounts/{id}", .everyone(.read), direct: .account, query: "proof instrument \(filters)") {
      try await $0.api.account($0.request, $0.context)
    },
    Route(.get, "/v1/accounts/{id}/orders", .everyone(.scan), query: "id clientId instrument \(filters) \(paging)") {
      try await HistoryRoutes(api: $0.api).orders($0.request, $0.context)
    },
    Route(.get, "/v1/accounts/{id}/pnl", .everyone(.scan), query: "since until cursor") {
      try await ProfitRoute(api: $0.api).answer($0.request, $0.context)
    },
    Route(.get, "/v1/accounts/{id}/funding", .everyone(.scan), query: "instrument \(paging)") {
      try await AccountFundingRoute(api: $0.api).answer($0.request, $0.context)
    },
    Route(.get, "/v1/heights", .everyone(.scan), query: "time") {
      try await HistoryRoutes(api: $0.api).height($0.request)
    },
    Route(.get, "/v1/accounts/{id}/greeks", .everyone(.read)) {
      try await $0.api.accountGreeks($0.request, $0.context)
    },
    Route(.get, "/v1/accounts/{id}/risk", .everyone(.read)) {
      try await $0.listener.risk.answer($0.request, $0.context)
    },
    Route(.get, "/v1/accounts/{id}/survival", .everyone(.scan), query: "reaction") {
      try await $0.listener.survival.answer($0.request, $0.context)
    },
    Route(.get, "/v1/instruments", .everyone(.read), query: filters) { try await $0.api.instruments($0.request) },
    Route(.get, "/v1/instruments/{name}", .everyone(.read), query: "proof") {
      try await $0.api.instrument($0.request, $0.context)
    },
    Route(.get, "/v1/instruments/{name}/greeks", .everyone(.read)) {
      try await $0.api.instrumentGreeks($0.request, $0.context)
    },
    Route(.get, "/v1/funding", .everyone(.read)) { try await $0.api.fundingRates($0.request) },
    Route(.get, "/v1/instruments/{name}/funding", .everyone(.read), query: paging) {
      try await MarketRoutes(api: $0.api).funding($0.request, $0.context)
    },
    Route(.get, "/v1/combos", .everyone(.read)) { try await $0.api.combos($0.request) },
    Route(.get, "/v1/books/{name}", .everyone(.read), query: "depth") { try await $0.api.book($0.request, $0.context) },
    Route(.get, "/v1/books/{name}/orders", .everyone(.read), query: "depth") {
      try await $0.api.bookOrders($0.request, $0.context)
    },
    Route(.get, "/v1/trades/{name}", .everyone(.read), query: paging) {
      try await MarketRoutes(api: $0.api).trades($0.request, $0.context)
    },
    Route(.get, "/v1/candles/{name}", .everyone(.scan), query: "interval \(paging)") {
      try await MarketRoutes(api: $0.api).candles($0.request, $0.context)
    },
    Route(.get, "/v1/ticker/{name}", .everyone(.read)) {
      try await MarketRoutes(api: $0.api).ticker($0.request, $0.context)
    },
    Route(.get, "/v1/settlements/{name}", .everyone(.read), query: paging) {
      try await MarketRoutes(api: $0.api).settlements($0.request, $0.context)
    },
    Route(.get, "/v1/orders/{id}/history", .everyone(.read)) {
      try await HistoryRoutes(api: $0.api).order($0.request, $0.context)
    },
    Route(.get, "/v1/orders/{id}", .everyone(.read), direct: .order, query: "proof") {
      try await $0.api.order($0.request, $0.context)
    },
    Route(.get, "/v1/withdrawals", .everyone(.read), query: "from") { try await $0.api.withdrawals($0.request) },
    Route(.get, "/v1/withdrawals/{number}", .everyone(.read), query: "proof") {
      try await $0.api.withdrawal($0.request, $0.context)
    },
    Route(.get, "/v1/waiting-deposits", .everyone(.read), query: "account cursor limit") {
      try await $0.api.waitingDeposits($0.request)
    },
    Route(.get, "/v1/parameters", .everyone(.read)) { try await $0.api.parameters($0.request) },
    Route(.get, "/v1/listing-rules", .everyone(.read)) { try await $0.api.listingRules($0.request) },
    Route(.get, "/v1/oracle", .everyone(.read)) { try await $0.api.oracle($0.request) },
    Route(.get, "/v1/liquidations", .everyone(.read), query: "limit cursor") {
      try await $0.listener.liquidations.answer($0.request)
    },
    Route(.get, "/v1/validators", .everyone(.read)) { try await $0.api.validators($0.request) },
    Route(.get, "/v1/validators/refusal", .operators, query: "action signer impact") {
      try await $0.api.refusal($0.request)
    },
    Route(.get, "/v1/keys", .everyone(.read), query: "after from") { try await $0.api.keys($0.request) },
    Route(.get, "/v1/sealing", .everyone(.read), query: "proof") { try await $0.api.sealing($0.request) },
    Route(.get, "/v1/links", .everyone(.read)) { try await InterchainRoutes(api: $0.api).links($0.request) },
    Route(.get, "/v1/links/{id}", .everyone(.read), query: "account cursor") {
      try await InterchainRoutes(api: $0.api).link($0.request, $0.context)
    },
    Route(.get, "/v1/shards", .everyone(.read), query: "owner") {
      try await InterchainRoutes(api: $0.api).shards($0.request)
    },
    Route(.get, "/v1/shards/{id}", .everyone(.read), query: "owner") {
      try await InterchainRoutes(api: $0.api).shard($0.request, $0.context)
    },
    Route(.get, "/v1/private-books", .everyone(.read)) { try await PrivateBookRoutes(api: $0.api).list($0.request) },
    Route(.get, "/v1/private-books/{book}", .everyone(.read), query: "proof") {
      try await PrivateBookRoutes(api: $0.api).book($0.request, $0.context)
    },
    Route(.get, "/v1/private-books/{book}/seats/{seat}", .everyone(.read), query: "proof") {
      try await PrivateBookRoutes(api: $0.api).seat($0.request, $0.context)
    },
    Route(.get, "/v1/private-books/{book}/sheet", .everyone(.read), query: "proof") {
      try await PrivateBookRoutes(api: $0.api).sheet($0.request, $0.context)
    },
    Route(.get, "/v1/reliability", .everyone(.scan), query: "target window") {
      try await $0.api.reliability($0.request)
    },
    Route(.get, "/v1/tuning", .operators) { try await $0.api.tuning() },
    Route(.get, "/v1/reliability/{underlying}", .everyone(.read), query: "proof") {
      try await $0.api.chainReliability($0.request, $0.context)
    },
    Route(.get, "/v1/blocks", .everyone(.scan), query: "from limit") { call in
      try await offLoop { try RawBlocksRoute(api: call.api).answer(call.request) }
    },
    Route(.get, "/v1/blocks/{height}", .everyone(.read), query: "proof") {
      try await $0.api.block($0.request, $0.context)
    },
    Route(.get, "/v1/transactions/{hash}", .everyone(.read), query: "proof") {
      try await $0.api.transaction($0.request, $0.context)
    },
    Route(.get, "/v1/certificates/{height}", .everyone(.read), query: "proof votes") {
      try await $0.api.certificate($0.request, $0.context)
    },
    Route(.get, "/v1/events", .everyone(.scan), query: "from to account types tradesOf") { call in
      try await offLoop { try await call.api.events(call.request) }
    },
    Route(.get, "/v1/stream", .everyone(.stream), query: "topics instruments underlying expiry account from") {
      try await $0.api.stream($0.request, max: $0.listener.streamsMax)
    },
    Route(.get, "/v1/genesis", .everyone(.read), query: "proof") { try await $0.api.genesis($0.request) },
    Route(.post, "/v1/transactions", .everyone(.transaction), direct: .submit, query: "wait") {
      try await $0.api.submit($0.request, screen: $0.listener.screen)
    },
    Route(.post, "/v1/margin/what-if", .everyone(.read)) { try await $0.api.whatIf($0.request) },
    Route(.post, "/v1/records", .everyone(.read), query: "proof after") {
      try await RecordsRoute(api: $0.api).answer($0.request)
    },
    Route(.post, "/v1/risk/stress") { try await $0.listener.stress.answer($0.request) },
    Route(.get, "/v1/invitation") { try await InvitationRoute(api: $0.api).answer() },
    Route(.get, "/v1/oracle/feeds") { try await $0.api.feedList() },
    Route(.post, "/v1/oracle/lines") { try await $0.api.feed($0.request) },
    Route(.post, "/v1/duties") { try await DutiesRoute(api: $0.api).answer($0.request) },
    Route(.post, "/v1/test/observations", .testNetworkSocket) { try await $0.api.observe($0.request) },
    Route(.get, "/", .frontPage) {
      guard $0.listener.kind == .readOnly else { return AccountPageRoute.redirect }
      return try await $0.api.dashboard($0.listener.dashboard, stress: $0.listener.stress)
    },
    Route(.get, "/account", .accountPage, query: "address chain") {
      try await $0.listener.accountPage.answer($0.request)
    },
  ]
}
