// Which client a request counts as.

import Networking
import Testing

private func address(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

@Suite struct AddressTests {
  @Test(arguments: [
    "", "localhost", "1.2.3", "1.2.3.256", "1.2.3.4:5", "[::1]", "::1%lo", ":::", "1.2.3.4\0x", " 1.2.3.4",
  ])
  func onlyNumericAddressesAreRead(text: String) { #expect(IPAddress(text) == nil) }

  @Test func aClientIsAnIPv4AddressOrAnIPv6Prefix() throws {
    #expect(try address("::ffff:192.0.2.1").client == address("192.0.2.1").client)
    #expect(try address("192.0.2.1").client != address("192.0.2.2").client)
    #expect(try address("2001:db8:0:1::1").client == address("2001:db8:0:1:ffff:ffff:ffff:ffff").client)
    #expect(try address("2001:db8:0:1::1").client != address("2001:db8:0:2::1").client)
    #expect(try address("::1").client != .unspecified)
  }

  @Test(arguments: [
    ("10.0.0.0/8", "10.255.0.1", true), ("10.0.0.0/8", "11.0.0.0", false), ("10.1.2.3", "10.1.2.3", true),
    ("10.1.2.3", "10.1.2.2", false), ("0.0.0.0/0", "203.0.113.9", true), ("0.0.0.0/0", "2001:db8::1", false),
    ("fd00::/8", "fdab::1", true), ("fd00::/8", "fe80::1", false), ("::/0", "2001:db8::1", true),
    ("127.0.0.1", "::ffff:127.0.0.1", true),
  ])
  func networksContainTheirAddresses(network: String, text: String, isInside: Bool) throws {
    #expect(try #require(IPNetwork(network)).contains(address(text)) == isInside)
  }

  @Test(arguments: ["", "/", "/8", "10.0.0.0/", "10.0.0.0/33", "::/129", "10.0.0.0/-1", "10.0.0.0/8/8", "proxy"])
  func malformedNetworksAreRefused(text: String) { #expect(IPNetwork(text) == nil) }

  @Test(arguments: [
    ("192.0.2.7", ["198.51.100.1"], "192.0.2.7"), ("10.0.0.1", [], "10.0.0.1"),
    ("10.0.0.1", ["198.51.100.1"], "198.51.100.1"), ("10.0.0.1", ["203.0.113.9, 198.51.100.1"], "198.51.100.1"),
    ("10.0.0.1", ["203.0.113.9", "198.51.100.1 ,10.0.0.2"], "198.51.100.1"),
    ("10.0.0.1", ["10.0.0.3, 198.51.100.1"], "198.51.100.1"), ("10.0.0.1", ["198.51.100.1, unknown"], "10.0.0.1"),
    ("10.0.0.1", ["198.51.100.1,"], "10.0.0.1"), ("10.0.0.1", ["198.51.100.1:4711"], "198.51.100.1"),
    ("10.0.0.1", ["[2001:db8::1]:4711"], "2001:db8::1"), ("10.0.0.1", ["2001:db8::1"], "2001:db8::1"),
  ])
  func onlyTrustedProxiesNameTheOrigin(peer: String, fields: [String], origin: String) throws {
    let proxies = TrustedProxies([try #require(IPNetwork("10.0.0.0/24"))])
    #expect(try proxies.origin(peer: address(peer), forwardedFor: fields) == address(origin))
  }
}
