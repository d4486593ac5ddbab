// The blocks of an export, from the heights, dates or times in --from and --to.

import Client
import CommandKit
import Platform
import Primitives
import Server

/// One end of an export. Digits alone are a height.
enum ExportBound: TypedArgument {
  case height(Height)
  case time(TypedTime)

  init(typed text: String) throws(TypedValueError) {
    if let height = Height(text) {
      self = .height(height)
    } else if text.allSatisfy(\.isNumber) || Int64(text) != nil {
      throw TypedValueError(text, "is not a height, date or time")
    } else {
      self = .time(try TypedTime(text))
    }
  }
}

struct ExportRange {
  /// Nil for the oldest and the newest block.
  private(set) var from: Height?
  private(set) var to: Height?
  /// Set if the dates hold no block: the last height before them.
  private(set) var emptyAfter: Height?

  init(from lower: ExportBound?, to upper: ExportBound?, api: NodeAPI, timeout: Duration) async throws {
    var dated: HeightDocument?
    switch lower {
    case .height(let height): from = height
    case .time(let time):
      dated = try await Self.search(time.time, api, timeout)
      from = dated.map(Self.height)
    case nil: break
    }
    switch upper {
    case .height(let height): to = height
    case .time(let time):
      dated = try await Self.search(time.end.saturatingAdding(1), api, timeout)
      to = dated.map { max(1, Self.height($0)) - 1 }
    case nil: break
    }
    guard let dated else { return }
    let first: Height = from ?? dated.first
    let last: Height = min(to ?? .max, dated.height)
    guard first > last else { return }
    emptyAfter = first - 1
    Terminal.error.show(
      "no block lies in that range; the ledger starts at \(printable(HumanText.time(dated.firstTime ?? ""))) "
        + "(block time, which a test network's market clock does not move)\n")
  }

  /// An export never has gaps, so a time before the oldest block of a pruned ledger is an error.
  private static func search(_ time: Timestamp, _ api: NodeAPI, _ timeout: Duration) async throws -> HeightDocument {
    let path = RequestPath("heights").with("time", ISO8601.format(time))
    let answer = try await api.read(HeightDocument.self, at: path, timeout: timeout)
    guard answer.mayBePruned else { return answer }
    throw CommandFailure(
      .failed,
      printable("this ledger starts at \(answer.firstTime ?? ""), height \(answer.first); earlier blocks were pruned"),
      hint: "start at height \(answer.first), or use a node with ledger.history = \"full\"")
  }

  /// The block that was found, or else the next one.
  private static func height(_ answer: HeightDocument) -> Height { answer.found ?? answer.height.saturatingAdding(1) }
}
