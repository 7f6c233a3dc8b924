import { METHOD, NOTES, TITLES } from './methods.ts'
import type { GroupName, Options } from './options.ts'
import { markdownTable } from './report.ts'
import type { Row } from './row.ts'

/** The pages in docs/internals that `--publish` writes, each with the arguments that measure it. */
export const PUBLISHED: Record<string, { title: string; args: string }> = {
  benchmarks: { title: 'Benchmarks', args: '--bare' },
  'benchmarks-workloads': {
    title: 'WebSockets and small runs',
    args: 'k6 small --workloads kept,shop,websocket,bundle,scenarios --cases requests',
  },
  'benchmarks-users': { title: 'Many users and held connections', args: 'users held --users 15000 --seconds 6' },
  'benchmarks-electron': {
    title: 'On the Node of the desktop app',
    args: 'k6 --electron --workloads tiny,handshakes,http2 --rounds 2',
  },
  'benchmarks-fleet': { title: 'Monitors, a thousand workers and long runs', args: 'monitors fleet long' },
}

/** Rows of one group, in the order measured. */
export interface GroupResult {
  group: GroupName
  rows: Row[]
}

export interface Page {
  title: string
  command: string
  options: Options
  machine: readonly [string, string][]
  /** Otherwise it links to the page that has the method. */
  hasMethod: boolean
}

export function markdownOf(results: readonly GroupResult[], page: Page): string {
  const notesOf = (group: GroupName): string[] => (group in NOTES ? ['', ...NOTES[group]!(page.options)] : [])
  return [
    `# ${page.title}`,
    '',
    `Measured and written by \`${page.command}\`${page.hasMethod ? '' : ', with [this method](benchmarks.md#method)'}.`,
    '',
    ...page.machine.map(([name, value]) => `- ${name}: ${value}`),
    ...(page.hasMethod ? ['', '## Method', '', ...METHOD] : []),
    ...results.flatMap(({ group, rows }) => ['', `## ${TITLES[group]}`, ...notesOf(group), ...tablesOf(rows)]),
    '',
  ].join('\n')
}

function tablesOf(rows: readonly Row[]): string[] {
  return [...Map.groupBy(rows, ({ table }) => table)].flatMap(([table, own]) => [
    ...(table === undefined ? [] : ['', `### ${table}`]),
    '',
    ...markdownTable(own),
  ])
}
