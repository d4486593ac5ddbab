import Foundation
import TestSupport
import Testing

@Suite struct DocumentationTests {
  /// Every Markdown page, by its path from the package's root.
  private let pages: [String: MarkdownPage]

  init() throws {
    var paths: [String] = try FileManager.default.contentsOfDirectory(atPath: PackageRoot.directory)
    for folder in ["docs", "deploy"] {
      paths += try FileManager.default.subpathsOfDirectory(atPath: PackageRoot.path(folder)).map { "\(folder)/\($0)" }
    }
    var found: [String: MarkdownPage] = [:]
    for path in paths where path.hasSuffix(".md") {
      found[path] = MarkdownPage(try String(contentsOfFile: PackageRoot.path(path), encoding: .utf8))
    }
    pages = found
  }

  @Test func everyRelativeLinkAndAnchorResolves() {
    #expect(pages["docs/spec/market/clearing/README.md"] != nil)
    for (path, page) in pages {
      let broken: [String] = page.relativeLinks.filter { !resolves($0, from: path) }
      #expect(broken.isEmpty, "\(path) has broken links: \(broken)")
    }
  }

  @Test func everyPageIsInItsIndex() throws {
    for path in pages.keys where path.hasPrefix("docs/") {
      let index = index(of: path)
      let listed = try #require(pages[index]).relativeLinks.map { file(of: $0, from: index) }
      #expect(listed.contains(path), "\(index) does not link to \(path)")
    }
  }

  @Test func theIndexIsTheNearestReadme() {
    #expect(index(of: "docs/trading.md") == "README.md" && index(of: "docs/spec/README.md") == "README.md")
    #expect(index(of: "docs/spec/networks/links.md") == "docs/spec/README.md")
    #expect(index(of: "docs/spec/market/clearing/README.md") == "docs/spec/README.md")
    #expect(index(of: "docs/spec/market/clearing/margin.md") == "docs/spec/market/clearing/README.md")
  }

  @Test func brokenLinksAreNoticed() {
    let page: String = "docs/spec/operations/storage.md"
    #expect(resolves("../../recovery.md#full-disk", from: page) && resolves("#retention", from: page))
    #expect(!resolves("recovery.md", from: page))
    #expect(!resolves("../../recovery.md#retention", from: page) && !resolves("#full-disk", from: page))
  }

  @Test func codeHasNoLinksOrHeadings() {
    let page: MarkdownPage = MarkdownPage(
      """
      # P&L, `fees`
      ```sh
      # a comment [a](a.md)
      ```
      `[b](b.md)`, [c](c.md#d) and [e](https://example.org)
      ## P&L, fees
      """)
    #expect(page.relativeLinks == ["c.md#d"])
    #expect(page.anchors == ["pl-fees", "pl-fees-1"])
  }

  /// The nearest other README.md in the page's folder or above it.
  private func index(of path: String) -> String {
    let folders = path.split(separator: "/").dropLast()
    let candidates = folders.indices.map { folders[...$0].joined(separator: "/") + "/README.md" }
    return candidates.last { $0 != path && pages[$0] != nil } ?? "README.md"
  }

  private func resolves(_ link: String, from path: String) -> Bool {
    let target: String = file(of: link, from: path)
    guard FileManager.default.fileExists(atPath: PackageRoot.path(target)) else { return false }
    guard let mark = link.firstIndex(of: "#") else { return true }
    return pages[target]?.anchors.contains(String(link[mark...].dropFirst())) ?? false
  }

  /// The file that a link on the page at `path` names, as a path from the package's root.
  private func file(of link: String, from path: String) -> String {
    let relative: Substring = link.prefix { $0 != "#" }
    guard !relative.isEmpty else { return path }
    var parts: [Substring] = Array(path.split(separator: "/").dropLast())
    for part in relative.split(separator: "/") where part != "." {
      if part == "..", !parts.isEmpty { parts.removeLast() } else { parts.append(part) }
    }
    return parts.joined(separator: "/")
  }
}
