// A network whose links go through `LinkProxy`.

import DevTools
import Glibc
import PeerProxy
import Testing

extension Devnet {
  /// Starts four validators and at most one observer, and restarts them with the proxy between them, after `prepare`. Every
  /// node's configuration gets the `replacing` lines. The caller stops both.
  static func behindProxy(
    _ options: [String] = [], observers: Int = 0, replacing: [String: String] = [:],
    prepare: (LinkProxy) -> Void = { _ in }
  ) throws -> (devnet: Devnet, links: LinkProxy) {
    let devnet = try Devnet(["--observers", String(observers)] + options, nodes: 4 + observers)
    var links: LinkProxy?
    do {
      let addresses = devnet.api(0).get("/v1/validators").json["validators"].list.map { $0["address"].text }
      let ports = addresses.compactMap { $0.split(separator: ":").last.flatMap { UInt16($0) } }
      // Nobody dials the observer.
      links = ports.count == 4 ? LinkProxy(ports: ports + Array(repeating: 0, count: observers)) : nil
      let links = try #require(links, "\(addresses)")
      #expect(devnet.signal(SIGTERM, 0, 1, 2, 3))
      if observers > 0 { #expect(devnet.signal(SIGTERM, 4)) }
      for node in 0..<devnet.nodeCount {
        let peers = links.peers(of: node).filter { !$0.hasPrefix("4@") }
        try devnet.configure(node, "\npeers = []", "\npeers = \(peers)")
        for (old, new) in replacing { try devnet.configure(node, old, new) }
      }
      prepare(links)
      let up = devnet.run(["devnet", "up", "--dir", devnet.directory, "--detach", "--json"])
      try #require(up.code == 0, up.summary)
      return (devnet, links)
    } catch {
      devnet.tearDown()
      links?.stop()
      throw error
    }
  }
}
