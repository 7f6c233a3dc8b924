import { parseArgs } from 'node:util'

export const GROUPS = [
  'k6',
  'users',
  'small',
  'places',
  'threads',
  'held',
  'answers',
  'tokens',
  'cpu',
  'open',
  'pace',
  'start',
  'idle',
  'record',
  'lag',
  'stall',
  'memory',
  'overhead',
  'monitors',
  'fleet',
  'long',
  'lanes',
  'scripts',
  'code',
  'release',
  'sizes',
] as const
export type GroupName = (typeof GROUPS)[number]

/** With {@link USUAL_WORKLOADS} and {@link USUAL_CASES}, these measure the figures of the README. */
const USUAL_GROUPS: readonly GroupName[] = ['k6', 'pace', 'stall', 'code']
const USUAL_CASES = 'signed,shop'

/** These groups run parts of the product from its sources, so `--electron` cannot apply to them. */
const GROUPS_OF_SOURCES: readonly GroupName[] = ['idle', 'record', 'overhead', 'fleet', 'lanes']

/** The parts of the group `k6` that it measures without `--workloads`. */
const USUAL_WORKLOADS = ['tiny', 'html', 'large', 'handshakes', 'http2', 'thinking', 'crowd', 'small'] as const
export const WORKLOADS = [
  ...USUAL_WORKLOADS,
  'kept',
  'shop',
  'websocket',
  'laptop',
  'resumed',
  'bundle',
  'scenarios',
] as const
export type WorkloadName = (typeof WORKLOADS)[number]

/** The parts of the other groups that have several. */
const CASES = {
  code: ['signed', 'signed-log', 'shop', 'shop-log', 'newman', 'pausing'],
  small: ['requests', 'few'],
  threads: ['loop', 'check', 'idle', 'heavy'],
} as const
export type CaseName<Group extends keyof typeof CASES> = (typeof CASES)[Group][number]

/** The forms in which the groups `k6` and `users` give their work to Stampede. */
const FORMS = ['task', 'task with code', 'script'] as const
export type Form = (typeof FORMS)[number]

/** The groups that run k6. */
export const GROUPS_WITH_K6: readonly GroupName[] = ['k6', 'users', 'small', 'threads', 'held', 'code']

export interface Options {
  /** In the order of {@link GROUPS}. */
  groups: GroupName[]
  workloads: WorkloadName[]
  forms: Form[]
  /** Null: all cases of the groups. */
  cases: string[] | null
  /** Length of the load in the groups `code`, `small` and `threads`, and after the ramp in `users`. Null: their own. */
  seconds: number | null
  /** The sizes of the group `users`. */
  users: number[]
  /** One or two short rounds, to check that everything works; the figures are not reliable. */
  quick: boolean
  /** Number of rounds of each repeated measurement. Null: each group has its own number. */
  rounds: number | null
  /** Measures memory over 10 minutes instead of one. */
  long: boolean
  /** Length of the runs of the groups `long` and `held`. Null: their own defaults. */
  minutes: number | null
  /** Also measures further tools, and installs those that Debian has. */
  peers: boolean
  /** The groups `k6` and `code` also measure a bare Node program, which shows the least that a workload can cost on Node. */
  bare: boolean
  /** Another built checkout, which the groups that compare tools or builds measure in the same rounds. */
  against: string | null
  /** Runs Stampede on the Node of Electron, as the desktop app does. */
  electron: boolean
  /** File for the tables. Null: .bench/benchmarks.md. */
  out: string | null
  /** Names of pages of the manual to measure anew, or `all`. */
  publish: string | null
}

export const HELP = `npm run bench -- [groups] [flags]
  groups    ${GROUPS.join(' ')}  or all
            (default: ${USUAL_GROUPS.join(' ')}, the figures of the README, in about 20 minutes)
  --quick   short rounds, to see that everything works
  --rounds N  rounds per measurement
  --long    memory over 10 minutes
  --minutes N  length of the runs of the groups long (default 6) and held (default 3)
  --peers   also measure hey, ab, h2load, siege, bombardier, vegeta; installs those that Debian has
  --bare    the groups k6 and code also measure a Node program that only sends and reads
  --against DIR  the groups k6, users, small, threads, code, cpu, long and release also measure another built checkout, in the same rounds
  --electron  runs Stampede on Electron's Node; not for ${GROUPS_OF_SOURCES.join(', ')}
  --out F   where the tables go (default: .bench/benchmarks.md)
  --publish all|A,B  measures these pages of docs/internals anew, each with its own groups and flags
  --workloads A,B  parts of the groups k6 and places: ${WORKLOADS.join(' ')}  (default: the first ${USUAL_WORKLOADS.length})
  --forms A,B  what Stampede runs in the groups k6 and users: ${FORMS.join(', ')}  (default: all)
  --users N,M  sizes of the group users (default: 1500,15000)
  --cases A,B  parts of other groups. ${Object.entries(CASES)
    .map(([group, names]) => `${group}: ${names.join(' ')}`)
    .join('; ')}
  --seconds N  length of the load in the groups code, small, threads and tokens, and after the ramp in users
Environment: K6, VEGETA, BOMBARDIER, GST (go-stress-testing), WRK2 name programs that are not on PATH;
SERVER_CORE, CLIENT_CORE (default 0 and 1) name the cores.`

/** Throws an error for unknown arguments. */
export function parseOptions(argv: readonly string[]): Options & { help: boolean } {
  const { values, positionals } = parseArgs({
    args: [...argv],
    allowPositionals: true,
    options: {
      quick: { type: 'boolean' },
      rounds: { type: 'string' },
      long: { type: 'boolean' },
      minutes: { type: 'string' },
      peers: { type: 'boolean' },
      bare: { type: 'boolean' },
      against: { type: 'string' },
      electron: { type: 'boolean' },
      out: { type: 'string' },
      publish: { type: 'string' },
      workloads: { type: 'string' },
      forms: { type: 'string' },
      users: { type: 'string', default: '1500,15000' },
      cases: { type: 'string' },
      seconds: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  })
  const named = positionals.filter((name) => name !== 'all')
  const unknown = named.find((name) => !(GROUPS as readonly string[]).includes(name))
  if (unknown !== undefined) throw new Error(`There is no group "${unknown}". Known: ${GROUPS.join(', ')}.`)
  if (positionals.includes('release') && values.against === undefined)
    throw new Error('The group "release" needs --against with the folder of another checkout.')
  const electron = values.electron === true
  const possible = GROUPS.filter((name) => !electron || !GROUPS_OF_SOURCES.includes(name))
  const refused = named.find((name) => !(possible as string[]).includes(name))
  if (refused !== undefined) throw new Error(`The group "${refused}" cannot run with --electron.`)
  const wanted: readonly string[] = positionals.length === 0 ? USUAL_GROUPS : positionals
  const groups = possible.filter((name) => wanted.includes('all') || wanted.includes(name))
  return {
    groups,
    quick: values.quick === true,
    rounds: countOf('rounds', values.rounds),
    minutes: countOf('minutes', values.minutes),
    long: values.long === true,
    peers: values.peers === true,
    bare: values.bare === true,
    against: values.against ?? null,
    electron,
    out: values.out ?? null,
    publish: values.publish ?? null,
    workloads: namesIn('workload', WORKLOADS, values.workloads) ?? [...USUAL_WORKLOADS],
    forms: namesIn('form', FORMS, values.forms) ?? [...FORMS],
    cases: parseCases(values.cases ?? (positionals.length === 0 ? USUAL_CASES : undefined), groups),
    seconds: countOf('seconds', values.seconds),
    users: values.users.split(',').map((count) => countOf('users', count)!),
    help: values.help === true,
  }
}

export function countOf(flag: string, text: string | undefined): number | null {
  if (text === undefined) return null
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${flag} must be a whole number above 0, not "${text}".`)
  return Number(text)
}

function namesIn<Name>(what: string, names: readonly Name[], list: string | undefined): Name[] | undefined {
  return list?.split(',').map((name) => {
    const known = names.find((one) => one === name)
    if (known === undefined) throw new Error(`There is no ${what} "${name}". Known: ${names.join(', ')}.`)
    return known
  })
}

function parseCases(list: string | undefined, groups: readonly string[]): string[] | null {
  if (list === undefined) return null
  const known: string[] = Object.entries(CASES).flatMap(([group, names]) => (groups.includes(group) ? names : []))
  const unknown = list.split(',').find((name) => !known.includes(name))
  if (unknown === undefined) return list.split(',')
  throw new Error(`These groups have no case "${unknown}". Known: ${known.join(', ') || 'none'}.`)
}

export function chosenCases<Group extends keyof typeof CASES>({ cases }: Options, group: Group): CaseName<Group>[] {
  const all: readonly CaseName<Group>[] = CASES[group]
  return all.filter((name) => cases?.includes(name) ?? true)
}

/** How long a load takes: the number from `--seconds`, otherwise `usual`, or `ifQuick` with `--quick`. */
export function secondsOf({ seconds, quick }: Options, usual: number, ifQuick: number): number {
  return seconds ?? (quick ? ifQuick : usual)
}

/** How many rounds to measure: the number from `--rounds`, otherwise `usual`, or `ifQuick` with `--quick`. */
export function roundCount({ rounds, quick }: Options, usual: number, ifQuick = 1): number {
  return rounds ?? (quick ? ifQuick : usual)
}

/** The command as the page of results shows it. Absolute paths differ between machines, so only their last part is kept. */
export function shownCommand(argv: readonly string[]): string {
  const words = argv.map((word) => word.replace(/^(--[\w-]+=)?\/.*?([^/]+)\/?$/, '$1../$2'))
  return words.length === 0 ? 'npm run bench' : `npm run bench -- ${words.join(' ')}`
}
