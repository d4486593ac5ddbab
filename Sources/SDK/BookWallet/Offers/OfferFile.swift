// The JSON file in which an offer travels between member and client.

import ClearingModel
public import Client
public import Platform
import Primitives
import ZeroKnowledge

extension Offer {
  public static let fileBytesMax: Int = 256 << 10

  /// Reads a file that `document` wrote. It checks only the form; the wallets check what the file says.
  public init(file bytes: [UInt8], name: String, terms: NetworkTerms) throws(CommandFailure) {
    let hint: String = "use the file as `novation private offer`, `sign` or `withdraw` wrote it"
    let file: OfferFile
    do {
      // A later version may have other keys, and its number is the better reason.
      let version: Int = try JSONText.read(OfferFile.Header.self, bytes).version
      guard version == OfferFile.version else {
        throw NodeError("it has version \(version), and this program reads version \(OfferFile.version)")
      }
      file = try JSONText.read(OfferFile.self, strictly: bytes)
    } catch {
      throw CommandFailure(.failed, "\(printable(name)) is not an offer: \(error)", hint: hint)
    }
    guard Digest(hex: file.chainId) == terms.chain else {
      throw CommandFailure(
        .failed, "\(printable(name)) is for another network", hint: "give --socket or --node for a node of that network"
      )
    }
    do {
      self = try file.offer(on: terms)
    } catch {
      throw CommandFailure(.failed, "\(printable(name)) is not an offer: \(error)", hint: hint)
    }
  }

  public func document(terms: NetworkTerms) -> JSONValue {
    func name(_ instrument: InstrumentID) -> JSONValue {
      .string(InstrumentName.format(instrument, underlyings: terms.underlyings))
    }
    func contracts(_ lots: Quantity) -> JSONValue { .string(Decimal.format(lots, scale: Decimal.quantityScale)) }
    func money(_ amount: some BinaryInteger) -> JSONValue { .string(WideAmount.plain(amount)) }
    let legs: [JSONValue] = trade.legs.map {
      ["instrument": name($0.instrument), "quantity": contracts($0.quantity), "price": money($0.price)]
    }
    let positions: [JSONValue] = zip(series, position.net).map { ["instrument": name($0), "quantity": contracts($1)] }
    return [
      "version": .integer(Int64(OfferFile.version)), "chainId": .string(chain.hex), "book": .integer(Int64(book)),
      "seat": .integer(Int64(seat)), "term": .integer(Int64(clamping: term)),
      "sequence": .integer(Int64(clamping: sequence)), "previous": .integer(Int64(clamping: previous)),
      "deadline": .string(ISO8601.format(deadline)), "legs": .array(legs), "withdrawal": money(trade.withdrawal),
      "withdrawn": money(withdrawn), "cash": money(position.cash), "positions": .array(positions),
      "blindingSeed": .string(seed.hex), "memberSignature": memberSignature.map { .string($0.hex) } ?? .null,
      "clientSignature": clientSignature.map { .string($0.hex) } ?? .null,
    ]
  }
}

private struct OfferFile: Decodable {
  struct Header: Decodable {
    var version: Int
  }

  struct Leg: Decodable {
    var instrument: String
    var quantity: JSONValue
    var price: JSONValue
  }

  struct Position: Decodable {
    var instrument: String
    var quantity: JSONValue
  }

  static let version: Int = 1

  var version: Int
  var chainId: String
  var book: BookID
  var seat: SeatNumber
  var term: UInt64
  var sequence: UInt64
  var previous: UInt64
  var deadline: String
  var legs: [Leg]
  var withdrawal: JSONValue
  var withdrawn: JSONValue
  var cash: JSONValue
  var positions: [Position]
  var blindingSeed: String
  var memberSignature: String?
  var clientSignature: String?

  func offer(on terms: NetworkTerms) throws -> Offer {
    guard max(legs.count, positions.count) <= BookProofLimits.series else {
      throw NodeError("it has more than \(BookProofLimits.series) legs or positions")
    }
    guard max(term, sequence, previous) < ordinalLimit else { throw NodeError("its term or sequence is too large") }
    guard let time: Timestamp = ISO8601.parse(deadline), time >= 0, time % Duration64.second == 0 else {
      throw NodeError("deadline must be a whole second, such as 2026-03-27T08:00:00Z")
    }
    guard let seed = Bytes32<BlindingSeedTag>(hex: blindingSeed) else {
      throw NodeError("blindingSeed must be 64 hexadecimal digits")
    }
    let trade: PrivateTrade = PrivateTrade(
      legs: try legs.map {
        PrivateTrade.Leg(
          instrument: try Self.instrument($0.instrument, terms), quantity: try Self.lots($0.quantity),
          price: try Self.money($0.price, "price"))
      }, withdrawal: try Self.money(withdrawal, "withdrawal"))
    let position: SeatPosition = SeatPosition(
      cash: Int128(try Self.money(cash, "cash")), net: try positions.map { try Self.lots($0.quantity) })
    return Offer(
      chain: terms.chain, book: book, seat: seat, term: term,
      series: try positions.map { try Self.instrument($0.instrument, terms) }, sequence: sequence, previous: previous,
      deadline: time, trade: trade, withdrawn: try Self.money(withdrawn, "withdrawn"), position: position, seed: seed,
      memberSignature: try Self.signature(memberSignature, "memberSignature"),
      clientSignature: try Self.signature(clientSignature, "clientSignature"))
  }

  private static func instrument(_ name: String, _ terms: NetworkTerms) throws -> InstrumentID {
    guard let id: InstrumentID = InstrumentName.parse(name, underlyings: terms.underlyings) else {
      throw NodeError("\"\(printable(String(name.prefix(60))))\" is not an instrument of this network")
    }
    return id
  }

  private static func money(_ value: JSONValue, _ key: String) throws -> Amount {
    guard let amount: Amount = value.decimalText.flatMap({ Decimal.parse($0, scale: Decimal.moneyScale) }) else {
      throw NodeError("\(key) must be USD with at most six decimals, such as \"1250.5\"")
    }
    return amount
  }

  private static func lots(_ value: JSONValue) throws -> Quantity {
    guard let lots: Quantity = value.decimalText.flatMap({ Decimal.parse($0, scale: Decimal.quantityScale) }),
      lots.magnitude < 2 * BookProofLimits.lots.magnitude
    else { throw NodeError("quantity must be contracts with at most three decimals, such as \"-1.5\"") }
    return lots
  }

  private static func signature(_ text: String?, _ key: String) throws -> Signature? {
    guard let text else { return nil }
    guard let signature: Signature = Hex.decode(text).flatMap({ Signature($0) }) else {
      throw NodeError("\(key) must be 128 hexadecimal digits")
    }
    return signature
  }
}
