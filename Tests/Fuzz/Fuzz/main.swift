// Runs one target under libFuzzer; built only by `deploy/dev/compile.sh fuzz`.
//
//   Fuzz list [texts]              the names of the targets, or of those in TextFuzzTargets
//   Fuzz seeds NAME DIRECTORY      writes the seeds there
//   Fuzz NAME [libFuzzer options]

import FuzzTargets
import Glibc
import TextFuzzTargets

let texts = FuzzTarget.readers + FuzzTarget.replies + [.request, .serviceRequest]
let targets = FuzzTarget.all + texts

/// libFuzzer's entry, for programs with a `main` of their own.
@_silgen_name("LLVMFuzzerRunDriver")
func runDriver(
  _ count: UnsafeMutablePointer<Int32>,
  _ arguments: UnsafeMutablePointer<UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>>,
  _ one: @convention(c) (UnsafePointer<UInt8>?, Int) -> Int32
) -> Int32

/// Set once, before the driver runs.
nonisolated(unsafe) var chosen: FuzzTarget?

/// A debug build also links libFuzzer's own `main`, which needs this name.
@_cdecl("LLVMFuzzerTestOneInput")
public func runChosen(_ bytes: UnsafePointer<UInt8>?, _ length: Int) -> Int32 {
  chosen?.run(Array(UnsafeBufferPointer(start: bytes, count: length)))
  return 0
}

func write(seeds: [[UInt8]], to directory: String) {
  mkdir(directory, 0o755)
  for (number, seed) in seeds.enumerated() {
    guard let file = fopen("\(directory)/seed-\(number)", "w") else { exit(1) }
    fwrite(seed, 1, seed.count, file)
    fclose(file)
  }
}

let words = CommandLine.arguments.dropFirst()
switch words.first {
case "list": for target in words.last == "texts" ? texts : targets { print(target.name) }
case "seeds" where words.count == 3:
  guard let target = targets.first(where: { $0.name == CommandLine.arguments[2] }) else { exit(64) }
  write(seeds: target.seeds(), to: CommandLine.arguments[3])
default:
  chosen = targets.first { $0.name == words.first }
  guard chosen != nil else {
    print("usage: Fuzz list [texts] | seeds NAME DIRECTORY | NAME [options of libFuzzer]")
    exit(64)
  }
  // The driver sees its own options only.
  var arguments = CommandLine.unsafeArgv + 1
  var count = CommandLine.argc - 1
  exit(runDriver(&count, &arguments, runChosen))
}
