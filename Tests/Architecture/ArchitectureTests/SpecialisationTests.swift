import Foundation
import TestSupport
import Testing

/// The engine relies on the compiler to specialise each part's list of tables in the module that seals a block. The compiler
/// exports no code that names a type of a module which any file imports with `package`. One such import in `Trading` is enough
/// to slow quotes by a tenth.
@Suite struct SpecialisationTests {
  @Test func noPartOfTheEngineHasAPackageImport() {
    let files = PackageRoot.swiftFiles(under: "Sources/Market")
    #expect(!files.isEmpty)
    for file in files {
      // The lists are specialised despite the imports of `Pricing`.
      let imports = file.text.split(separator: "\n").filter { $0.hasPrefix("package import ") }
      #expect(imports.allSatisfy { $0 == "package import Pricing" }, "\(file.path): use `public import`")
    }
  }
}
