/// Sorts by numbers of 64 bits: many are sorted digit by digit, which takes a tenth of the work of comparing them.
enum WordSort {
  private struct Item {
    var word: UInt64
    var place: Int
  }

  /// The places of `words` in ascending order of these. `precedes` says which of two places with equal words comes first.
  static func places(_ words: [UInt64], _ precedes: (Int, Int) -> Bool) -> [Int] {
    var items = words.indices.map { Item(word: words[$0], place: $0) }
    if items.count < 64 { items.sort { $0.word < $1.word } } else { sortByDigits(&items) }
    var places = items.map(\.place)
    var start = 0
    for end in items.indices.dropFirst() where items[end].word != items[start].word {
      if end - start > 1 { places[start..<end].sort(by: precedes) }
      start = end
    }
    if items.count - start > 1 { places[start...].sort(by: precedes) }
    return places
  }

  /// From the lowest digit, a byte, to the highest; those that all have in common are left out.
  private static func sortByDigits(_ items: inout [Item]) {
    let first = items[0].word
    let differing = items.reduce(0) { $0 | ($1.word ^ first) }
    var sorted = items
    var starts = [Int](repeating: 0, count: 257)
    for shift in stride(from: 0, to: 64, by: 8) as StrideTo<UInt64> where differing >> shift & 0xff != 0 {
      // As buffers: an array would ask for each item whether it is shared.
      starts.withUnsafeMutableBufferPointer { starts in
        sorted.withUnsafeMutableBufferPointer { sorted in
          for digit in starts.indices { starts[digit] = 0 }
          for item in items { starts[Int(item.word >> shift & 0xff) + 1] += 1 }
          for digit in 1..<256 { starts[digit] += starts[digit - 1] }
          for item in items {
            let digit = Int(item.word >> shift & 0xff)
            sorted[starts[digit]] = item
            starts[digit] += 1
          }
        }
      }
      swap(&items, &sorted)
    }
  }
}
