// The dashboard at `/` of the read-only listener: one page, made at most once a second for all who look.

import Hummingbird
import Node
import Platform
import Primitives

extension APIServer {
  func dashboard(_ cache: SecondCache<DashboardPage>, stress: StressRoute) async throws -> Response {
    let page = try await cache.value {
      let status = try await status()
      let finality = metrics.finalityCounts
      return DashboardPage(
        try await host.readLocal { [host, info] replica in
          DashboardData(host, &replica, info: info, status: status, finality: finality)
        }, reliability: try await reliabilityReport(ReliabilityQuery(deadlines: ReliabilityCurve.deadlines)),
        stress: try await stress.recent(), history: DashboardPrices.History(info.configuration),
        hasAccountPage: info.configuration.api.accountPage == .on)
    }
    return HTML.response(page: page.render)
  }
}
