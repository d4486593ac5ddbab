// The offer file: what is written reads back, and nothing else changes what a client signs.

import BlockSimulator
import BookWallet
import Clearing
import Client
import FuzzTargets
import Platform
import Primitives
import Sodium
import TestSupport
import Testing
import ZeroKnowledge

@Suite struct OfferFileTests {
  private let desk: Desk
  private let offer: Offer
  private let text: String

  init() throws {
    desk = try Desk()
    let legs = desk.buying(1_500).legs + desk.buying(-250, desk.future, at: 100_000).legs
    offer = try desk.offer(PrivateTrade(legs: legs, withdrawal: 1_250_000))
    text = JSONText.render(offer.document(terms: desk.terms))
  }

  private func read(_ bytes: [UInt8]) throws -> Offer { try Offer(file: bytes, name: "offer.json", terms: desk.terms) }

  @Test func aFileReadsBackAfterAnEditorHasSavedIt() throws {
    let signed = try desk.sign(offer)
    #expect(try read(Array(JSONText.render(signed.document(terms: desk.terms), pretty: false).utf8)) == signed)
    #expect(try read(Array(("\u{feff}" + text.replacing("\n", with: "\r\n")).utf8)) == offer)
    #expect(try read([0xff, 0xfe] + text.utf8.flatMap { [$0, 0] }) == offer)
    #expect(try read(Array(text.replacing("\"1.500\"", with: "1.5").utf8)) == offer)
  }

  @Test func aRefusalNamesTheFault() {
    let cases = [
      ("\"version\" : 1", "\"version\" : 2, \"more\" : 1", "has version 2"),
      ("\"withdrawal\"", "\"withdraw\"", "withdraw"),
      (offer.chain.hex, Digest.zero.hex, "another network"), ("\"1.500\"", "\"1,500\"", "quantity must be"),
      ("\"1.250000\"", "\"1.2500001\"", "withdrawal must be"), ("BTC-", "XYZ-", "not an instrument"),
      (offer.seed.hex, "00", "blindingSeed must be"), ("\"book\" : 0", "\"book\" : 256", "book"),
      (text, "", "not an offer"),
    ]
    for (old, new, reason) in cases {
      let message = failure { try read(Array(text.replacing(old, with: new).utf8)) }
      #expect(message.hasPrefix("offer.json is") && message.contains(reason), "\(message)")
    }
  }

  @Test func `ZK-3 A mutated file is refused, or is the same state`() throws {
    let extremes = ["0", "-1", "9223372036854775807", "-9223372036854.775808", "4611686018427387903", "1e999", "null"]
    let numbers = text.ranges(of: /-?[0-9][0-9.]*/).filter { text[$0].count < 16 }
    var files = numbers.flatMap { range in extremes.map { Array(text.replacingCharacters(range, $0).utf8) } }
    var random = SeededRandom(seed: 35)
    files += (0..<TestVolume.choose(quick: 2_000, full: 100_000)).map {
      FuzzTarget.mutated(Array(text.utf8), $0, &random)
    }
    let (state, original) = (try desk.state(), offer.state())
    var (readable, accepted) = (0, 0)
    for file in files {
      guard let other = try? read(file) else { continue }
      readable += 1
      #expect(try read(Array(JSONText.render(other.document(terms: desk.terms)).utf8)) == other)
      guard (try? desk.client.review(other, client: desk.keys[0].publicKey, state: state)) != nil else { continue }
      accepted += 1
      #expect(other.state() == original && other.trade == offer.trade)
    }
    // Both outcomes must occur. Their ratio depends on the volume, because only the random mutations grow with it.
    #expect(accepted > 0 && readable - accepted >= 20)
  }
}

extension String {
  fileprivate func replacingCharacters(_ range: Range<Index>, _ new: String) -> String {
    self[..<range.lowerBound] + new + self[range.upperBound...]
  }
}
