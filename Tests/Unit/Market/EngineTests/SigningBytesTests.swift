// A signature's verdict must not depend on whether its message was encoded again or cut from the received bytes.

import Clearing
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct SigningBytesTests {
  @Test func `Every one-byte change that still decodes has the signing bytes of its value`() {
    let instrument: InstrumentID = InstrumentID(raw: 77)
    let plain: PlaceOrder = PlaceOrder(instrument: instrument, side: .buy, quantity: 1, price: 1)
    var full: PlaceOrder = plain
    (full.timeInForce, full.goodTill, full.display) = (.gtt, 1, 1)
    (full.clientID, full.label, full.postOnly, full.slides) = (1, 1, true, true)
    let actions: [Action] = [
      .place(plain), .place(full), .cancel(.order(1)), .cancel(.label(1)), .cancel(.all), .cancel(.side(.buy)),
      .cancel(.expiry(1, 1)), .amend(AmendOrder(order: .client(1), quantity: 1, price: 1)), .lease(span: 1),
    ]
    var (decoded, mismatches): (Int, Int) = (0, 0)
    for action in actions {
      let original: [UInt8] = Transaction(chain: .zero, signer: .zero, nonce: 1, expiry: 1, actions: [action]).wireBytes
      // From the end of the expiry to the start of the signature: the bytes outside it are copied as they are.
      for place in 112...(original.count - 64) {
        for value in UInt8.min...UInt8.max {
          var bytes: [UInt8] = original
          bytes[place] = value
          guard let transaction = try? WireReader.decode(Transaction.self, from: bytes) else { continue }
          decoded += 1
          if transaction.signingBytes(decodedFrom: bytes) != transaction.signingBytes { mismatches += 1 }
        }
      }
    }
    #expect(decoded > 10_000 && mismatches == 0)
  }
}
