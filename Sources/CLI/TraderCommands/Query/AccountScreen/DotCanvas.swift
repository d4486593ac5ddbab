// A drawing surface of Braille characters, each of which has two by four dots.

import Platform

struct DotCanvas {
  /// In dots.
  let width: Int
  let height: Int
  /// By row and column of characters.
  private var cells: [[(dots: UInt32, colour: Style.Colour?)]]

  /// The bit of each dot in Unicode's Braille patterns, by its row and column within the character.
  private static let bits: [[UInt32]] = [[0x01, 0x08], [0x02, 0x10], [0x04, 0x20], [0x40, 0x80]]
  private static let blankPattern: UInt32 = 0x2800

  init(columns: Int, rows: Int) {
    width = 2 * columns
    height = 4 * rows
    cells = Array(repeating: Array(repeating: (0, nil), count: columns), count: rows)
  }

  /// Counts from the top left, and ignores a dot outside. A character has the colour of its last dot.
  mutating func set(x: Int, y: Int, _ colour: Style.Colour) {
    guard (0..<width).contains(x), (0..<height).contains(y) else { return }
    cells[y / 4][x / 2].dots |= Self.bits[y % 4][x % 2]
    cells[y / 4][x / 2].colour = colour
  }

  func lines(_ style: Style) -> [String] {
    cells.map { row in
      row.map { (cell: (dots: UInt32, colour: Style.Colour?)) -> String in
        guard let colour = cell.colour, let pattern = Unicode.Scalar(Self.blankPattern + cell.dots) else { return " " }
        return style(colour, String(pattern))
      }.joined()
    }
  }
}
