import Testing

/// The example that verifies proofs in Python, with PyNaCl.
enum PythonVerifier {
  static let path = Package.path("docs/examples/verify.py")
  static let hasPyNaCl = Program.runTool(["python3", "-c", "import nacl.signing"]).code == 0
}

extension Trait where Self == ConditionTrait {
  static var needsPyNaCl: ConditionTrait {
    .enabled(if: PythonVerifier.hasPyNaCl, "PyNaCl is not installed")
  }
}
