// The actions of private books. Each is a tag, the book's number and its fields in order.

public import ClearingModel
public import Primitives
public import Wire
public import ZeroKnowledge

public enum BookAction: Hashable, Sendable {
  /// ZK-1. `series` are those of the first term.
  /// - Sender: listing authority
  /// - Fields: member (32), list of instruments (8); sheet age, silence, notice, claim period, spacing and reserve (8
  ///   each)
  case create(BookID, member: AccountID, series: [InstrumentID], terms: BookTerms)
  /// ZK-2.
  /// - Sender: member
  /// - Fields: client (32)
  case admit(BookID, client: PublicKey)
  /// ZK-2.
  /// - Sender: the seat's client
  /// - Fields: seat (4), amount (8)
  case deposit(BookID, seat: SeatNumber, amount: Amount)
  /// ZK-4.
  /// - Sender: member
  /// - Fields: amount (8)
  case fund(BookID, amount: Amount)
  /// ZK-4.
  /// - Sender: member
  /// - Fields: transfer
  case hedge(BookID, PoolTransfer)
  /// ZK-5. `nextSeries` is empty unless the book's term has settled (ZK-12).
  /// - Sender: member
  /// - Fields: list of the next term's instruments (8), empty unless the term has settled
  case sheet(BookID, nextSeries: [InstrumentID])
  /// ZK-8.
  /// - Sender: member
  /// - Fields: sheet number (8), index (1), number of parts (1), counted bytes
  case submit(BookID, BatchPart)
  /// ZK-10.
  /// - Sender: member
  /// - Fields: seat (4), opening, transfer
  case open(BookID, seat: SeatNumber, PublishedOpening, PoolTransfer)
  /// ZK-11.
  /// - Sender: the seat's client
  /// - Fields: seat (4)
  case notice(BookID, seat: SeatNumber)
  /// ZK-14.
  /// - Sender: anybody
  /// - Fields: seat (4), opening
  case claim(BookID, seat: SeatNumber, PublishedOpening)

  public var request: PortRequest { PortRequest(.book, body: wireBytes) }

  public var book: BookID {
    switch self {
    case .create(let book, _, _, _), .admit(let book, _), .deposit(let book, _, _), .fund(let book, _),
      .hedge(let book, _), .sheet(let book, _), .submit(let book, _), .open(let book, _, _, _), .notice(let book, _),
      .claim(let book, _, _):
      book
    }
  }
}

extension BookAction: WireCodable {
  private enum Tag: UInt8, WireByte { case create, admit, deposit, fund, hedge, sheet, submit, open, notice, claim }

  private var tag: Tag {
    switch self {
    case .create: .create
    case .admit: .admit
    case .deposit: .deposit
    case .fund: .fund
    case .hedge: .hedge
    case .sheet: .sheet
    case .submit: .submit
    case .open: .open
    case .notice: .notice
    case .claim: .claim
    }
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(tag)
    writer.write(book)
    switch self {
    case .create(_, let member, let series, let terms):
      writer.write(member)
      writer.write(series)
      writer.write(terms)
    case .admit(_, let client): writer.write(client)
    case .deposit(_, let seat, let amount):
      writer.write(seat)
      writer.write(amount)
    case .fund(_, let amount): writer.write(amount)
    case .hedge(_, let transfer): writer.write(transfer)
    case .sheet(_, let series): writer.write(series)
    case .submit(_, let part): writer.write(part)
    case .open(_, let seat, let opening, let transfer):
      writer.write(seat)
      writer.write(opening)
      writer.write(transfer)
    case .notice(_, let seat): writer.write(seat)
    case .claim(_, let seat, let opening):
      writer.write(seat)
      writer.write(opening)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let tag: Tag = try Tag(from: &reader)
    let book: BookID = try reader.read()
    switch tag {
    case .create:
      self = .create(
        book, member: try reader.readBytes32(), series: try reader.readArray(limit: BookLimits.series),
        terms: try BookTerms(from: &reader))
    case .admit: self = .admit(book, client: try reader.readBytes32())
    case .deposit: self = .deposit(book, seat: try reader.read(), amount: try reader.read())
    case .fund: self = .fund(book, amount: try reader.read())
    case .hedge: self = .hedge(book, try PoolTransfer(from: &reader))
    case .sheet: self = .sheet(book, nextSeries: try reader.readArray(limit: BookLimits.series))
    case .submit: self = .submit(book, try BatchPart(from: &reader))
    case .open:
      self = .open(book, seat: try reader.read(), try PublishedOpening(from: &reader), try PoolTransfer(from: &reader))
    case .notice: self = .notice(book, seat: try reader.read())
    case .claim: self = .claim(book, seat: try reader.read(), try PublishedOpening(from: &reader))
    }
  }
}
