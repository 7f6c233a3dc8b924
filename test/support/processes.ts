import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'

interface Listed {
  pid: number
  parent: number
  state: string
  command: string
}

/** A process that has ended may be listed as a zombie (Z) until its parent has noticed. */
export function isRunning(pid: number): boolean {
  return processes().some((one) => one.pid === pid && !one.state.startsWith('Z'))
}

/** Ids of the processes that `parent` has started, and whose command line contains `word`. */
export function childProcesses(parent: number, word: string): number[] {
  return processes()
    .filter((one) => one.parent === parent && one.command.includes(word))
    .map(({ pid }) => pid)
}

/** A small Linux has no `ps`. */
function processes(): Listed[] {
  const lines =
    process.platform === 'linux'
      ? readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? lineFromProc(name) : []))
      : execFileSync('ps', ['-Ao', 'pid=,stat=,ppid=,command='], { encoding: 'utf8' }).trim().split('\n')
  return lines.map((line) => {
    const [pid, state = '', parent, ...words] = line.trim().split(/\s+/)
    return { pid: Number(pid), parent: Number(parent), state, command: words.join(' ') }
  })
}

function lineFromProc(pid: string): string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    const [state, parent] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return [`${pid} ${state} ${parent} ${readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')}`]
  } catch {
    // It has ended meanwhile.
    return []
  }
}
