// The laboratory's executable. It is in no release, and no validator needs it.

import ArgumentParser
import CommandKit
import Glibc
import LabCommands
import Platform
import Primitives

@main
enum Program {
  static func main() async {
    // It also raises the limit of open files, which the loads need.
    Hardening.apply()
    // A simulation checks every invariant, and a measurement must not pay for that.
    Assertions.areEnabled =
      CommandLine.arguments.dropFirst().first == "simulate" || getenv("NOVATION_ASSERTIONS") != nil
    await CommandRunner.run(Laboratory.self)
  }
}
