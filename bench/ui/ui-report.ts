import { writeFile } from 'node:fs/promises'
import { availableParallelism, cpus, release, totalmem } from 'node:os'
import { markdownTable } from '../report.ts'
import type { Row } from '../row.ts'
import { browserVersion } from './gallery-page.ts'

/** Writes docs/benchmarks-ui.md. */
export async function writeUiReport(file: string, rows: readonly Row[], command: string): Promise<void> {
  const machine = [
    `${availableParallelism()} × ${cpus()[0]?.model.trim() ?? 'unknown'}, ${Math.round(totalmem() / 2 ** 30)} GiB, Linux ${release()}, no graphics card`,
    `${await browserVersion()}, Node ${process.versions.node}`,
    `${new Date().toISOString().slice(0, 10)}`,
  ]
  await writeFile(
    file,
    [
      '# What the screens cost',
      '',
      `Written by \`${command}\`. Do not edit: run it again.`,
      '',
      ...machine.map((line) => `- ${line}`),
      '',
      ...markdownTable(rows),
      '',
      ...METHOD,
      '',
    ].join('\n'),
  )
}

const METHOD = [
  'How to read it: the real screens receive simulated events of a run once a second, in the same format as from the',
  'server. The events of two and a half minutes are sent first, so that the code is compiled before it is measured. CPU',
  `is the use of the page's process, minus its use without events. Idle use is that of Stampede and the browser`,
  'together, minus a browser with an empty page. Without a graphics card, the CPU time for drawing is included.',
]
