import Foundation

/// The links and heading anchors of a Markdown page. Fenced and inline code has neither.
struct MarkdownPage {
  /// Link and image targets within the repository, such as `spec/operations/http.md#browsers` or `#limits`.
  private(set) var relativeLinks: [String] = []
  private(set) var anchors: Set<String> = []

  init(_ text: String) {
    var isInFence: Bool = false
    for line in text.split(separator: "\n") {
      if line.drop(while: \.isWhitespace).hasPrefix("```") {
        isInFence.toggle()
      } else if !isInFence {
        read(line)
      }
    }
  }

  private mutating func read(_ line: Substring) {
    if let heading = line.wholeMatch(of: /#{1,6} +(.+)/) { addAnchor(for: heading.1) }
    guard line.contains("](") else { return }
    let prose: String = String(line).replacing(/`[^`]*`/, with: "")
    let targets: [String] = prose.matches(of: /\]\(([^)\s]+)\)/).map { String($0.1) }
    relativeLinks += targets.filter { !$0.contains(":") }
  }

  /// GitHub's rule: lower case, no punctuation, hyphens for spaces, and a counter on repeated headings.
  private mutating func addAnchor(for heading: Substring) {
    let words: String = heading.lowercased().filter { $0.isLetter || $0.isNumber || " -_".contains($0) }
    let stem: String = words.replacingOccurrences(of: " ", with: "-")
    var anchor: String = stem
    var repeats: Int = 0
    while !anchors.insert(anchor).inserted {
      repeats += 1
      anchor = "\(stem)-\(repeats)"
    }
  }
}
