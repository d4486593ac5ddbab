// A network whose links go through `LinkProxy`.

import Glibc
import LinkProxy
import Testing

extension Devnet {
  /// Starts four nodes, and restarts them with the proxy between them, after `prepare`. The caller stops both.
  static func behindProxy(prepare: (LinkProxy) -> Void = { _ in }) throws -> (devnet: Devnet, links: LinkProxy) {
    let devnet = try Devnet()
    var links: LinkProxy?
    do {
      let addresses = devnet.api(0).get("/v1/validators").json["validators"].list.map { $0["address"].text }
      let ports = addresses.compactMap { $0.split(separator: ":").last.flatMap { UInt16($0) } }
      links = ports.count == 4 ? LinkProxy(ports: ports) : nil
      let links = try #require(links, "\(addresses)")
      #expect(devnet.signal(SIGTERM, 0, 1, 2, 3))
      for node in 0..<4 { try devnet.configure(node, "\npeers = []", "\npeers = \(links.peers(of: node))") }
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
