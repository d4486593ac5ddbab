import Foundation

/// The links, heading anchors and fenced blocks of a Markdown page. Code has no links or headings.
struct MarkdownPage {
  struct Block {
    let language: String
    /// The last `##` heading before it, with its marks.
    let section: String
    /// The name in a runbook comment on the line before it.
    let runbook: String?
    /// Without indentation and empty lines.
    var lines: [String] = []
  }

  private(set) var blocks: [Block] = []
  /// Link and image targets within the repository, such as `spec/operations/http.md#browsers` or `#limits`.
  private(set) var relativeLinks: [String] = []
  private(set) var anchors: Set<String> = []

  init(_ text: String) {
    var isInFence: Bool = false
    var section: Substring = ""
    var previous: Substring = ""
    for line in text.split(separator: "\n") {
      defer { previous = line }
      let content = line.drop(while: \.isWhitespace)
      if content.hasPrefix("```") {
        isInFence.toggle()
        guard isInFence else { continue }
        let runbook = previous.wholeMatch(of: /<!-- runbook: (\S+) -->/).map { String($0.1) }
        blocks.append(Block(language: String(content.dropFirst(3)), section: String(section), runbook: runbook))
      } else if isInFence {
        blocks[blocks.count - 1].lines.append(String(content))
      } else {
        if line.hasPrefix("## ") { section = line }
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
