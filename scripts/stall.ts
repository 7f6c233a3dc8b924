// `npm run stall -- [--every 30] [--for 3] -- COMMAND …` runs a command, and keeps stopping one of its processes for
// some seconds, as a busy machine may. Tests must pass anyway. Only for Linux.
import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'

interface Running {
  pid: number
  parent: number
  state: string
}

function allProcesses(): Running[] {
  return readdirSync('/proc').flatMap((name) => {
    const [state = '', parent] = ofProcess(Number(name), 'stat')
      .replace(/^.*\) /s, '')
      .split(' ')
    return parent === undefined ? [] : [{ pid: Number(name), parent: Number(parent), state }]
  })
}

/** Empty if the process has ended. */
function ofProcess(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8')
  } catch {
    return ''
  }
}

/** A process and its descendants. */
function treeOf(root: number, all: readonly Running[]): Running[] {
  const children = all.filter(({ parent }) => parent === root)
  return [...all.filter(({ pid }) => pid === root), ...children.flatMap(({ pid }) => treeOf(pid, all))]
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch {
    // It has ended meanwhile.
  }
}

const { values, positionals } = parseArgs({
  options: { every: { type: 'string', default: '30' }, for: { type: 'string', default: '3' } },
  allowPositionals: true,
})
const [everyMs, forMs] = [1000 * Number(values.every), 1000 * Number(values.for)]
const [command, ...args] = positionals
if (command === undefined || !(forMs > 0 && everyMs > forMs)) {
  console.error('Usage: npm run stall -- [--every SECONDS] [--for FEWER_SECONDS] -- COMMAND …')
  process.exit(2)
}

const child = spawn(command, args, { stdio: 'inherit' })
let stopped: Running | null = null
let stops = 0
const resume = (): void => {
  if (stopped === null) return
  signal(stopped.pid, 'SIGCONT')
  // It stops itself with its child, and expects a shell to continue it.
  if (ofProcess(stopped.parent, 'comm') === 'script\n') signal(stopped.parent, 'SIGCONT')
  stopped = null
}
setInterval(() => {
  // A test may have stopped a process itself, which must stay so.
  const candidates = treeOf(child.pid!, allProcesses()).filter(({ state }) => !'TZ'.includes(state))
  if (candidates.length === 0) return
  stopped = candidates[randomInt(candidates.length)]!
  const words = ofProcess(stopped.pid, 'cmdline')
    .split(/[\0 ]/)
    .filter((word) => word !== '' && !word.startsWith('-'))
  const name = words.slice(0, 3).map((word) => word.split('/').at(-1))
  console.error(`[stall] ${new Date().toISOString().slice(11, 19)} stopping ${stopped.pid}: ${name.join(' ')}`)
  signal(stopped.pid, 'SIGSTOP')
  stops++
  setTimeout(resume, forMs)
}, everyMs)
process.once('exit', resume)
for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => (resume(), child.kill(name)))
child.once('error', (error) => {
  console.error(`${command} cannot be started: ${error.message}`)
  process.exit(2)
})
child.once('exit', (code) => {
  console.error(stops === 0 ? '[stall] The command has ended before the first stop.' : `[stall] stops: ${stops}`)
  process.exit(stops === 0 ? code || 2 : (code ?? 1))
})
