// Which name servers a failed lookup blames on the sandbox. No lookup runs here.

import Networking
import Testing

@Suite struct NameServerTests {
  @Test(
    arguments: [
      ("search example\nnameserver 192.0.2.53\nnameserver\t169.254.77.53 # ours\n", "169.254.77.53"),
      ("nameserver FE80::53%eth0\r\n", "fe80::53"),
      ("# nameserver 169.254.77.53\nnameserver 127.0.0.53\nnameserver\n", nil),
    ] as [(String, String?)])
  func onlyALinkLocalOneIsNamed(resolvConf: String, server: String?) {
    #expect(HostLookup.linkLocalServer(in: resolvConf) == server)
  }
}
