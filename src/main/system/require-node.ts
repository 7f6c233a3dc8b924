// Ends the process with one line if Node is too old. The command and the library import this first, because their other
// modules may not even load there. The desktop app brings its own Node.
const REQUIRED = 26

if (Number.parseInt(process.versions.node) < REQUIRED && process.versions['electron'] === undefined) {
  process.stderr.write(`Stampede needs Node ${REQUIRED} or newer, but this is Node ${process.versions.node}.\n`)
  process.exit(3)
}
