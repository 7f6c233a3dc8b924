import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { execute } from '../../src/main/kit/run.ts'
import { QueueWatch } from '../../src/shared/capacity/falling-behind.ts'
import { CAUSES } from '../../src/shared/results/ending.ts'
import { startCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { entries } from '../support/entries.ts'
import { nodeOf, serveOf } from '../support/node-process.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import { BY_CAUSE, BY_WARNING, type Row } from './ending-rows.ts'

const folder = temporaryFolder()
const options = { dataDir: join(folder.path, 'data'), cwd: folder.path, env: { STAMPEDE_LANG: 'en' } }
let received = 0
const server = createServer(({ url }, response) => {
  const status = url === '/?unreliable' && ++received % 2 === 0 ? 500 : Number(url.slice(1)) || 200
  if (url !== '/hang') setTimeout(() => response.writeHead(status).end(), url === '/?slow' ? 700 : 0)
})
let refusing, serve, link

beforeAll(async () => {
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  refusing = await holdRefusingPort()
  serve = startCli(['serve', '--port', '0'], options)
  link = new URL((await serveOf(nodeOf('console', serve))).url)
  await runCommand(['run', writeTask({ task: BY_CAUSE['worse-than-baseline'].task }), '-o', 'fast.json'], options)
})
afterEach(() => void vi.restoreAllMocks())
afterAll(async () => {
  serve.child.kill()
  await serve.ended
  server.close()
  await refusing.release()
  folder.remove()
})

/** The symbols and the colour of each label: in the terminal, in Markdown, and on screens. */
function marksOf(label) {
  if (label === 'Passed') return ['✓', '✅', 'ok']
  if (label === 'Finished') return ['■', '⬜', 'plain']
  return /warnings|trustworthy/.test(label) ? ['▲', '⚠️', 'warn'] : ['✕', '❌', 'bad']
}

function writeTask({ path = '/', task, script }: Partial<Row>) {
  const url = `http://127.0.0.1:${path === 'refused' ? `${refusing.port}/` : `${server.address().port}${path}`}`
  const file = join(folder.path, script === undefined ? 'task.json' : 'script.js')
  const fields = { name: 'task', request: { url }, load: { connections: 20, requests: 20 }, thresholds: ['p95<60s'] }
  writeFileSync(
    file,
    script === undefined
      ? JSON.stringify({ ...fields, ...task }).replaceAll('URL', url)
      : `import http from 'k6/http'\nimport exec from 'k6/execution'\nconst url = '${url}'\n${script}`,
  )
  return file
}

const read = (name) => readFileSync(join(folder.path, name), 'utf8')
const printed = async (...args) => (await runCommand(args, options)).stdout

async function api(command, input = {}) {
  const headers = { authorization: `Bearer ${link.searchParams.get('token')}`, 'content-type': 'application/json' }
  return (await fetch(`${link.origin}/api/${command}`, { method: 'POST', headers, body: JSON.stringify(input) })).json()
}

function expectOutputs({ label, junit, says, verdict }: Row, ending, { terminal, json, md, html, xml }) {
  const [mark, emoji, tone] = marksOf(label)
  const banner = /<section class="verdict[^]*?<\/section>/.exec(html)[0]
  expect(JSON.parse(json)).toMatchObject({ verdict, ending })
  expect(terminal).toContain(` ${mark} ${label.toUpperCase()}   `)
  expect(md).toMatch(new RegExp(`^### ${emoji} .*: ${label}\n`))
  expect(banner).toMatch(new RegExp(`^<section class="verdict ${tone}".* ${label}</h2>`))
  const withoutChecks = xml.replaceAll(/^.* name="check: .*$/gm, '')
  const notPassed = [...withoutChecks.matchAll(/<(error|failure|skipped)(?: type="(.*?)")?/g)]
  expect(notPassed.map((found) => found.slice(1).join(' ').trim())).toEqual(junit)
  for (const text of [terminal, json, md, banner, xml]) expect(text).toMatch(says)
}

/** Checks everything that shows a run after its command has ended. */
async function expectStored(row: Row, ending, id) {
  const [mark, , tone] = marksOf(row.label)
  const [json, md, html, xml] = await Promise.all(
    ['json', 'md', 'html', 'junit'].map((format) => printed('report', id, '--format', format)),
  )
  expectOutputs(row, ending, { terminal: await printed('history', id), json, md, html, xml })
  const { outcome } = JSON.parse(json).ending
  expect(await api('run.summary', { id })).toMatchObject({ ending })
  expect(await api('run.get', { id })).toMatchObject({ tone, run: { ending } })
  expect(await api('run.list', { outcome, limit: 1 })).toMatchObject([{ id }])
  // These lists have a search instead of its levels.
  if (ending.cause === 'fell-behind') return
  expect((await printed('history', '--limit', '1'))[0]).toBe(mark)
  expect((await api('task.list')).flatMap(({ recent }) => recent)).toContainEqual(
    expect.objectContaining({ runId: id, outcome }),
  )
}

async function expectEverywhere(row: Row, ending) {
  row.fault?.()
  const file = writeTask(row)
  const allowSaturated = row.isStrict !== true
  const outputs = ['json', 'md', 'html', 'xml'].flatMap((type) => ['-o', `result.${type}`])
  const flags = [...outputs, ...(row.flags ?? [])]
  const { code, stdout, stderr } = await runCommand(['run', file, '-Q', ...flags], {
    ...options,
    env: { ...options.env, STAMPEDE_ALLOW_SATURATED: String(allowSaturated) },
    fromSource: 'fault' in row,
  })
  expect(code, stdout + stderr).toBe(row.code)
  const [json, md, html, xml] = ['json', 'md', 'html', 'xml'].map((type) => read(`result.${type}`))
  expectOutputs(row, ending, { terminal: stdout, json, md, html, xml })
  await expectStored(row, ending, JSON.parse(json).run.id)
  if (row.flags !== undefined) return
  const result = await execute(file, { allowSaturated }, new AbortController().signal, entries).catch((error) => error)
  expect(result).toMatchObject(row.rejects === undefined ? { verdict: row.verdict, ending } : { code: row.rejects })
}

test.each(Object.keys(CAUSES).filter((cause) => cause !== 'fell-behind'))(
  'a run that ends with %s is shown alike everywhere',
  (cause) => expectEverywhere(BY_CAUSE[cause], { cause }),
)

test('a level of a search that the target falls behind has failed everywhere, although its thresholds are met', async () => {
  vi.spyOn(QueueWatch.prototype, 'behind').mockReturnValue({ fromMs: 20, toMs: 1500 })
  const file = writeTask({ task: { load: { users: 1, duration: '1m' } } })
  const flags = ['--ceiling', '1', '--hold', '1s', '--json']
  const { stdout } = await runCommand(['capacity', file, ...flags], { ...options, fromSource: true })
  await expectStored(
    { label: 'Failed', verdict: 'failed', junit: ['failure run'], says: /falls behind: response times rise from 20/ },
    { outcome: 'failed', cause: 'fell-behind' },
    JSON.parse(stdout).holds.at(-1).runId,
  )
})

test.each(Object.keys(BY_WARNING))('a run with the warning %s is amber everywhere, and ends with 0', (name) =>
  expectEverywhere(BY_WARNING[name], {
    outcome: 'passed-with-warnings',
    cause: 'thresholds-met',
    warnings: [{ kind: name.split(' ')[0] }],
  }),
)

test('a failed teardown() does not hide a failed threshold', () => {
  const script = BY_CAUSE['teardown-error'].script.replace('<60000', '>60000')
  return expectEverywhere(
    { ...BY_CAUSE['teardown-error'], script, junit: ['failure script', 'failure threshold'], says: /the threshold is/ },
    { cause: 'teardown-error', causeOfLoad: 'threshold-failed', warnings: [{ kind: 'earlier-failure' }] },
  )
})

test('a run whose process was killed is aborted everywhere', async () => {
  const killed = startCli(['run', writeTask({ task: { load: { rate: 20, duration: '2m' } } }), '--ndjson'], options)
  await killed.waitForOutput(/"atMs":2000/)
  killed.child.kill('SIGKILL')
  await killed.ended
  const [{ id }] = JSON.parse(await printed('history', '--limit', '1', '--json'))
  await expectStored(BY_CAUSE.aborted, { cause: 'aborted' }, id)
})

test.skipIf(!existsSync('/dev/full')).each([
  [5, 'no-thresholds'],
  [99, 'threshold-failed'],
])('if a file cannot be written, the exit code is %i after %s', async (code, cause) => {
  const ended = await runCommand(['run', writeTask(BY_CAUSE[cause]), '-o', 'md=/dev/full'], options)
  expect([ended.code, ended.stderr]).toEqual([code, expect.stringContaining('cannot write /dev/full')])
})

test('the manual lists every cause with its exit code', () => {
  const rows = readFileSync(new URL('../../docs/reference/endings.md', import.meta.url), 'utf8').split('\n')
  for (const [cause, { code, label }] of Object.entries(BY_CAUSE))
    expect(
      rows.find((row) => row.startsWith(`| \`${cause}\` |`)),
      cause,
    ).toContain(`| ${label} | ${code} |`)
})
