// What `bench signatures` prints.

import Benchmarks
import DevTools
package import Platform

package struct SignatureReport: BenchResult {
  private let signatures: SignatureSpeed
  private let coin: CoinSpeed

  /// Takes a few seconds.
  package init(validators: Int) throws(CommandFailure) {
    signatures = try SignatureSpeed.measure()
    coin = try CoinSpeed.measure(nodes: validators)
  }

  package func render(style: Style) -> String {
    var lines = [("known", signatures.knownKeysPerSecond), ("unknown", signatures.unknownKeysPerSecond)].map {
      keys, rate in
      let factor = DevnetStatusDocument.milliseconds(rate / signatures.libsodiumPerSecond)
      return BenchReport.Line(
        "verifications/s in batches of \(SignatureSpeed.batchSize), \(keys) keys (x libsodium)",
        "\(HumanText.count(Int64(rate.rounded()))) (\(factor))")
    }
    let election = DevnetStatusDocument.milliseconds(coin.electionMicroseconds / 1_000)
    lines.append(BenchReport.Line("coin of one election among \(coin.validators), per node", "\(election) ms"))
    return BenchReport.Line.table(lines).render(style: style)
  }
}
