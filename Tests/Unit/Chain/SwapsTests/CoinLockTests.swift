// SWAP-2: addresses, scripts and deadlines. `NetworkTests/SwapTests` spends these scripts on a real chain.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Primitives
import Sodium
import Testing

@Suite struct CoinLockTests {
  /// From BIP 173.
  private let keyAddress = "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4"

  @Test func `SHA-256 gives the digest of FIPS 180-4`() {
    #expect(SHA256.hash(Array("abc".utf8)).hex == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")
  }

  @Test func `An address is read in either case and written in lower case`() throws {
    let address = try #require(SegwitAddress(keyAddress.uppercased()))
    #expect(Hex.encode(address.program) == "751e76e8199196d454941c45d1b3a323f1433bd6")
    #expect(address.description == keyAddress)
  }

  @Test func `No address with a changed, missing or capitalised character is read`() {
    let bytes = Array(keyAddress.utf8)
    for place in bytes.indices {
      for other in Array("qp1bQ é".utf8) where other != bytes[place] {
        #expect(
          SegwitAddress(String(decoding: bytes[..<place] + [other] + bytes[(place + 1)...], as: UTF8.self)) == nil)
      }
      #expect(SegwitAddress(String(decoding: bytes[..<place], as: UTF8.self)) == nil)
    }
  }

  @Test func `SWAP-2 A refund time keeps its sign after 2038, and is never a height`() throws {
    let address = try #require(SegwitAddress(keyAddress))
    func script(_ time: Int64) -> String? {
      CoinLock(hash: .zero, claim: address, refund: address, refundTime: time).map { Hex.encode($0.script) }
    }
    #expect(script(0x7fff_ffff)?.contains("6704ffffff7fb175") == true)
    #expect(script(0x8000_0000)?.contains("67050000008000b175") == true)
    #expect(script(499_999_999) == nil && script(1 << 32) == nil)
  }

  @Test func `SWAP-2 Coins are locked for half of what remains`() throws {
    let network = SimulatedNetwork("a", clock: VirtualClock())
    let (payer, hours) = (network.traders[0], Duration64.hour)
    let action = SwapAction.lock(recipient: network.traders[1].account, hash: .zero, amount: 1, duration: 48 * hours)
    #expect(network.send(action.request, by: payer) == nil)
    let lock = try #require(network.interchain.swaps.locks(of: payer.account).first)
    let locked = network.house.timestamp
    #expect(lock.latestCoinRefund(at: locked + 8 * hours) == (locked + 28 * hours) / Duration64.second)
    #expect(lock.latestCoinRefund(at: locked + 48 * hours) == nil)
  }
}
