// Preloaded into Stampede, which then takes the threads that it would take on eight cores. A run that is pinned to one
// core always gets one thread, which would hide what the others cost.
const fs = process.getBuiltinModule('node:fs')

const { readFileSync } = fs
fs.readFileSync = (path, ...options) => {
  const content = readFileSync(path, ...options)
  return path === '/proc/self/status' ? String(content).replace(/^(Cpus_allowed_list:\s*).*/m, '$10-7') : content
}
process.getBuiltinModule('node:module').syncBuiltinESMExports()
