// Pieces of HTML and SVG. Every text that is not ours goes through `escaped`.

import Platform
import Primitives

/// Text as content or as the value of a quoted attribute, without characters that control or reorder text.
func escaped(_ text: String) -> String {
  // A page has thousands of cells, and nearly all are plain numbers and names.
  if text.utf8.allSatisfy(isPlain) { return text }
  var out = ""
  for scalar in printable(text).unicodeScalars {
    switch scalar {
    case "&": out += "&amp;"
    case "<": out += "&lt;"
    case ">": out += "&gt;"
    case "\"": out += "&quot;"
    case "'": out += "&#39;"
    default: out.unicodeScalars.append(scalar)
    }
  }
  return out
}

private func isPlain(_ byte: UInt8) -> Bool {
  switch byte {
  case UInt8(ascii: "&"), UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "\""), UInt8(ascii: "'"): false
  default: (0x20..<0x7f).contains(byte)
  }
}

enum HTML {
  struct Column {
    var title: String
    /// Of cells and heading: "n" for numbers.
    var style = ""

    static func number(_ title: String) -> Column { Column(title: title, style: "n") }
  }

  /// A headline figure, with its name above it and a note below.
  struct Tile {
    let name: String
    let figure: String
    let note: String

    init(_ name: String, _ figure: String, _ note: String) {
      self.name = name
      self.figure = figure
      self.note = note
    }
  }

  struct Cell {
    var html: String
    var style = ""

    init(_ text: String, _ style: String = "") {
      html = escaped(text)
      self.style = style
    }

    init(html: String, _ style: String = "") {
      self.html = html
      self.style = style
    }
  }

  static func table(_ columns: [Column], _ rows: [[Cell]], caption: String, style: String = "") -> String {
    var text = "<div class=scroll><table\(attribute(style))><caption>\(escaped(caption))</caption><thead><tr>"
    for column in columns {
      text += "<th scope=col\(attribute(column.style))>\(escaped(column.title))</th>"
    }
    text += "</tr></thead><tbody>"
    let openings = columns.map { "<td\(attribute($0.style))>" }
    for row in rows {
      text += "<tr>"
      for (place, cell) in zip(columns.indices, row) {
        let style = columns[place].style
        text +=
          cell.style.isEmpty
          ? openings[place] : "<td\(attribute(style.isEmpty ? cell.style : "\(style) \(cell.style)"))>"
        text += cell.html
        text += "</td>"
      }
      text += "</tr>"
    }
    return text + "</tbody></table></div>"
  }

  static func attribute(_ style: String) -> String { style.isEmpty ? "" : " class=\"\(style)\"" }

  static func section(_ id: String, _ title: String, _ body: String) -> String {
    "<section id=\(id) aria-labelledby=\(id)-h><h2 id=\(id)-h>\(escaped(title))</h2>\(body)</section>"
  }

  static func tiles(_ tiles: [Tile]) -> String {
    let boxes = tiles.map {
      "<div><span>\(escaped($0.name))</span><strong>\(escaped($0.figure))</strong><small>\(escaped($0.note))</small></div>"
    }
    return "<div id=tiles class=tiles>\(boxes.joined())</div>"
  }

  static func alerts(_ sentences: [String], id: String) -> String {
    let list = sentences.map { "<li>\(escaped($0))</li>" }.joined()
    return "<div id=\(id)>" + (list.isEmpty ? "" : "<ul class=warnings role=alert>\(list)</ul>") + "</div>"
  }

  static func nothing(_ text: String) -> String { "<p class=quiet>\(escaped(text))</p>" }

  /// The note on figures that were computed from an earlier state.
  static func outdated(since height: UInt64) -> String {
    "<p class=warn>This is from height \(height), before the last change.</p>"
  }

  // MARK: Numbers

  /// USD with two decimals and grouped thousands.
  static func usd(_ value: Int64) -> String {
    let cents = value / 10_000
    let rest = String(cents.magnitude % 100)
    let sign = cents < 0 ? "-" : ""
    return sign + HumanText.count(Int64(cents.magnitude / 100)) + "." + (rest.count < 2 ? "0" : "") + rest
  }

  static func contracts(_ value: Int64) -> String {
    HumanText.decimal(Decimal.format(value, scale: Decimal.quantityScale))
  }

  static func percent(_ millionths: Int64) -> String {
    let tenths = (millionths + 500) / 1000
    return "\(tenths / 10).\(tenths % 10)%"
  }

  /// A coordinate with two decimals.
  static func point(_ value: Double) -> String { "\((value * 100).rounded() / 100)" }
}
