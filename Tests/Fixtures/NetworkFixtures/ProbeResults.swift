// What a devnet's validators have recorded of their probes.

import Foundation
import Glibc
import Primitives
import Reliability
import Testing

extension Devnet {
  static var wallSecond: UnixSecond { UnixSecond(Date().timeIntervalSince1970) }

  func probeFile(_ node: Int) -> String { home(node) + "/probes" }

  /// Reads the saved results of each validator, also while it is stopped. The nodes must be running when this is called.
  func probeReader() throws -> @Sendable (Int) -> ProbeLog {
    let chain = try #require(Digest(hex: chain))
    let formats = try api(0).get("/v1/validators").json["validators"].list.map {
      ProbeFileFormat(chain: chain, validator: try #require(PublicKey(hex: $0["publicKey"].text)))
    }
    return { [self] node in
      let bytes = Array(FileManager.default.contents(atPath: probeFile(node)) ?? Data())
      return (try? formats[node].decode(bytes)) ?? ProbeLog()
    }
  }

  /// Stops these nodes' processes while `body` runs.
  func whilePaused<Result>(_ nodes: [Int], _ body: () throws -> Result) rethrows -> Result {
    let pids = nodes.compactMap { pid($0) }
    for pid in pids { kill(pid, SIGSTOP) }
    defer { for pid in pids { kill(pid, SIGCONT) } }
    return try body()
  }
}

extension ProbeLog {
  /// Whether a probe after this second was final within a second.
  func hasSuccess(after second: UnixSecond) -> Bool {
    (window(second + 1..<Self.lastSecond).share(within: Duration64.second)?.within ?? 0) > 0
  }
}
