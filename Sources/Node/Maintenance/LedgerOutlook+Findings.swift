// What `doctor` reports about the ledger's growth.

import Node

extension LedgerOutlook {
  var findings: [Finding] {
    let found: [Finding] = concerns.map {
      Finding(check: "growth", state: .warning, detail: $0.detail, advice: $0.advice)
    }
    return found.contains { $0.detail == forecast.shortage }
      ? found : found + [Finding(check: "growth", state: .fine, detail: forecast.summary)]
  }
}
