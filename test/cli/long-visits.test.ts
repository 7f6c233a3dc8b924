import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, test } from 'vitest'
import { responsesIn } from '../../src/shared/results/counting/series/second-counts.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startNginx } from '../support/nginx.ts'

const [folder, nginx] = [temporaryFolder(), await startNginx()]
afterAll(async () => {
  await nginx.stop()
  folder.remove()
})

const steps = ['1100ms', '2s', undefined].map((thinkTime, i) => ({
  name: `page ${i}`,
  request: { url: nginx.url },
  thinkTime,
}))
const visit = (rate: number): object => ({ load: { rate, duration: '1s' }, steps })
// Unlike a rate, users do not make up for a stall. So their run has to outlast one.
const script = `import http from 'k6/http'
  import { sleep } from 'k6'
  export const options = { vus: 4, duration: '4s' }
  export default function () {
    for (const seconds of [2.1, 2, 0]) { http.get('${nginx.url}'); sleep(seconds) }
  }`

test.concurrent.for([
  ['steps.json', JSON.stringify(visit(4))],
  ['scenarios.json', JSON.stringify({ scenarios: { browse: visit(2), buy: visit(2) } })],
  ['script.js', script],
] as const)(
  'all requests of visits that are longer than the run are in its charts: %s',
  async ([name, text], { expect }) => {
    const file = join(folder.path, name)
    writeFileSync(file, text)
    const { points, ledger } = summaryOf(
      await runCli(['run', file, '--json', '-Q', '-o', `html=${file}.html`], { dataDir: `${file}.data` }),
    )
    expect(points.map(({ atMs }) => atMs)).toEqual(points.map((_, i) => (i + 1) * 1000))
    // Four visits, unless a busy machine lets the run end before all have started.
    expect(ledger.started).toBeGreaterThan(0)
    expect(points.reduce((sum, point) => sum + responsesIn(point), 0)).toBe(3 * ledger.started)
    expect(points.filter(({ requests }) => requests === undefined)).toEqual([])
    const report = readFileSync(`${file}.html`, 'utf8')
    expect(report).toMatch(/class="line p50" d="M[^M"]+"/)
    expect(report).toContain('data-chart="requests"')
  },
)
