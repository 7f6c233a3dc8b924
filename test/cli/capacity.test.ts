import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { CapacityView } from '../../src/shared/results/capacity.ts'
import { serve } from '../support/answering-server.ts'
import { startCli } from '../support/cli.ts'
import { PATIENT } from '../support/entries.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { startNginx, type Nginx } from '../support/nginx.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import { startSlotServer } from '../support/slot-server.ts'

const folder = temporaryFolder()
let folders = 0
/** Each test has its own history. */
const newOptions = (): { dataDir: string } => ({ dataDir: join(folder.path, String(++folders)) })
let nginx: Nginx

beforeAll(async () => {
  nginx = await startNginx()
})
afterAll(async () => {
  await nginx.stop()
  folder.remove()
})

const BRIEF = ['--hold', '1s']
/** A short stall of the target would make a level of one second miss the usual `rate >= 95%`. */
const ANY_RATE = ['--threshold', 'rate>=0%']

function scenariosFile(pacing: string): string {
  const path = join(folder.path, `${++folders}.json`)
  const steps = [{ name: 'list', request: { url: `${nginx.url}?token=hunter2` } }]
  const [a, b] = [4, 2].map((users) => ({ load: { users, duration: '1m' }, pacing, steps }))
  writeFileSync(path, JSON.stringify({ name: 'shop', scenarios: { a, b }, thresholds: ['p95<5s'] }))
  return path
}

describe('stampede sweep', () => {
  test('tests each load of a language model, counts all its requests and tokens, and keeps its table for reports and the history', async () => {
    const options = newOptions()
    const usage = { prompt_tokens: 7, completion_tokens: 2 }
    const events = [
      { choices: [{ delta: { content: 'a' } }] },
      { choices: [{ delta: { content: 'b' }, finish_reason: 'stop' }], usage },
    ]
    const answer = events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join('')
    const target = await serve(answer, { 'content-type': 'text/event-stream' })
    const [md, json] = ['md', 'json'].map((ending) => join(folder.path, `sweep.${ending}`))
    const flags = ['--stream', 'sse', '--rate', '100,150', '-l', 'p95<1m', '-o', md, '-o', json, ...ANY_RATE, ...BRIEF]
    const { stdout, code } = await runCommand(['sweep', target.url, '--timeout', PATIENT, ...flags], options)
    expect(stdout).toMatch(/Load +100 req\/s +150 req\/s\n[^]* p95<60s +✓[^]*\nThe target bears at least 150 req\/s/)
    expect(code).toBe(0)
    const view = JSON.parse(readFileSync(json, 'utf8')) as CapacityView
    const requests = target.seen.length
    expect(view).toMatchObject({
      levels: [100, 150],
      holds: [100, 150].map((rate) => ({ rate, model: { promptLength: 7, answerLength: 2 } })),
      total: { requests, tokens: 2 * requests, promptTokens: 7 * requests },
    })
    expect(readFileSync(md, 'utf8')).toContain('| Load | 100 req/s | 150 req/s |')
    expect((await runCommand(['report', json, '--format', 'md'], options)).stdout).toBe(readFileSync(md, 'utf8'))
    expect((await runCommand(['history'], options)).stdout).toContain('sweep, 2 levels')
  })

  test('divides its users among scenarios, and exits with 99 if the lowest load fails', async () => {
    const flags = ['--users', '3,6', '-l', 'min>1m', '--json', ...BRIEF]
    const { stdout, code } = await runCommand(['sweep', scenariosFile('100ms'), ...flags], newOptions())
    expect(JSON.parse(stdout).holds).toMatchObject([3, 6].map((rate) => ({ rate, outcome: 'failed' })))
    expect(code).toBe(99)
  })

  test.each([
    ['run --users 1,2,4,8', 'stampede sweep TARGET --users 1,2,4,8'],
    ['capacity --rate 100,200,400', 'stampede sweep TARGET --rate 100,200,400'],
    ['sweep --users 4,2', 'from the lowest to the highest'],
    ['sweep', 'needs a list of loads'],
  ])('refuses %s', async (line, text) => {
    const { stderr, code } = await runCommand([...line.split(' '), nginx.url], newOptions())
    expect([code, stderr]).toEqual([2, expect.stringContaining(text)])
  })
})

describe('stampede capacity', () => {
  test('exits with 0 and the highest rate tried when the target held every rate up to the ceiling', async () => {
    const options = newOptions()
    const ended = await runCommand(
      [
        'capacity',
        `${nginx.url}?token=hunter2`,
        '-r',
        '100',
        '--ceiling',
        '150',
        '--json',
        '--baseline',
        'last',
        ...ANY_RATE,
        ...BRIEF,
      ],
      options,
    )
    const view = JSON.parse(ended.stdout) as CapacityView
    expect(view).toMatchObject({ status: 'finished', bounds: { holds: 150, failsAt: null, limitedBy: 'ceiling' } })
    expect(view.holds.map(({ rate, outcome }) => [rate, outcome])).toEqual([
      [100, 'held'],
      [150, 'held'],
    ])
    expect(ended.stdout).not.toContain('hunter2')
    expect(ended.stderr).toMatch(/warning: --baseline: No effect[^]*✓ 100 req\/s/)
    expect(ended.code).toBe(0)
    const history = JSON.parse((await runCommand(['history', '--json'], options)).stdout) as { id: string }[]
    expect(history.map(({ id }) => id).sort()).toEqual(view.holds.map(({ runId }) => runId).sort())

    const [id, file] = [view.id.slice(-8), join(folder.path, 'search.json')]
    const printed = async (...args: string[]): Promise<string> => (await runCommand(args, options)).stdout
    expect(await printed('history')).toMatch(new RegExp(`^↗ ${id} .* at least 150 req/s  capacity, 2 levels .*\n$`))
    expect(await printed('history', id)).toMatch(
      /^The thresholds hold[^]* 100 req\/s  p95 .*\n.* 150 req\/s  p95 .*\n$/,
    )
    expect(await printed('report', id, '--format', 'md', '-o', '-', '-o', `json=${file}`)).toContain(
      '| 150 req/s | ✅ Passed |',
    )
    const lower = { ...view, bounds: { holds: 50, failsAt: 52, limitedBy: 'target' } }
    writeFileSync(`${file}.json`, JSON.stringify(lower))
    const worse = await runCommand(['compare', file, `${file}.json`, '--fail-on', 'worse'], options)
    expect([worse.code, worse.stdout]).toEqual([99, expect.stringContaining('at least 150 req/s → 50 req/s')])
    expect((await runCommand(['compare', id, history[0]!.id], options)).code).toBe(2)
  })

  test("writes the log of a script where k6's flags say", async () => {
    const [script, log] = [join(folder.path, 'logs.js'), join(folder.path, 'console.log')]
    writeFileSync(
      script,
      `import http from 'k6/http'\nexport default () => console.log(http.get('${nginx.url}').status)`,
    )
    await runCommand(['capacity', script, '-r', '5', '--ceiling', '5', '--console-output', log, ...BRIEF], newOptions())
    expect(readFileSync(log, 'utf8')).toContain('level=info msg=200')
  })

  test('exits with 99 when the thresholds fail at every rate', async () => {
    const options = newOptions()
    const ended = await runCommand(['capacity', `${nginx.url}busy`, '-r', '1', ...BRIEF], options)
    // On a busy machine, a note on other programs follows.
    expect(ended.stdout.split('\n')[0]).toBe('No rate meets the thresholds, down to 1 req/s.')
    expect(ended.code).toBe(99)
  })

  test('exits with 4 when the target refuses connections, and with 2 for an invalid rate', async () => {
    const options = newOptions()
    const silent = await holdRefusingPort()
    expect(await runCommand(['capacity', silent.url, '-r', '5', ...BRIEF], options)).toMatchObject({
      code: 4,
      stdout: expect.stringContaining('ECONNREFUSED'),
    })
    await silent.release()
    expect(await runCommand(['capacity', nginx.url, '--ceiling', 'high'], options)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--ceiling'),
    })
  })

  test('starts scenarios at --users, and writes the result as a report and as JSON, without secrets', async () => {
    const [html, json] = [join(folder.path, 'users.html'), join(folder.path, 'users.out')]
    const flags = ['--by', 'users', '--users', '12', '--ceiling', '12', '-o', html, '-o', `json=${json}`, '-o', 'a.csv']
    const ended = await runCommand(['capacity', scenariosFile('100ms'), ...flags, '-Q', ...BRIEF], newOptions())
    expect(ended).toMatchObject({ code: 0, stderr: expect.stringMatching(/^warning: --out csv: No effect.*\n$/) })
    for (const text of [ended.stdout, readFileSync(html, 'utf8'), readFileSync(json, 'utf8')]) {
      expect(text).toMatch(/12 users .*2 times the planned load/)
      expect(text).not.toContain('hunter2')
    }
    expect(readFileSync(html, 'utf8')).toContain('Each user repeats a visit with about 0.1 s of pauses')
  })

  test.for([
    ['--explain', 0, /starts at 6 users, and adds users.*\n.*at least 20s .*p95<5s, errors<1%/],
    ['--explain --no-color', 0, /--no-color = true {2}\(flag\)[^]*--no-keepalive = false {2}\(default\)/],
    ['--explain --by rate --ceiling 900/h', 0, /starts at 600 iter\/h.*\nIt goes up to 900 iter\/h/],
    ['--by people', 2, /--by.*users or rate/],
    ['--ceiling 600/h', 2, /--ceiling.*not a number of users/],
    ['--hold 2h', 2, /--hold/],
    ['-o missing/a.html', 2, /cannot be written/],
  ] as const)('answers %s before it sends anything', async ([flags, code, text]) => {
    const ended = await runCommand(['capacity', scenariosFile('36s'), ...flags.split(' ')], newOptions())
    expect([ended.code, ended.stdout + ended.stderr]).toEqual([code, expect.stringMatching(text)])
  })

  test('after Ctrl-C, lets users leave their pauses, executes the teardown, and writes the report', async () => {
    using server = await startSlotServer(9, 0)
    const [file, html] = [join(folder.path, 'stopped.json'), join(folder.path, 'stopped.html')]
    const steps = [
      { name: 'list', request: { url: `${server.url}/list` }, thinkTime: '10m' },
      { name: 'clean', once: 'teardown', request: { url: `${server.url}/clean` } },
    ]
    writeFileSync(file, JSON.stringify({ name: 'slow', load: { users: 600, duration: '1h' }, steps }))
    const search = startCli(['capacity', file, '--by', 'users', '-o', html], newOptions())
    await search.waitForOutput(/whole search takes about .*\n.*Letting 600 users settle. About .* left for this level/)
    search.child.kill('SIGINT')
    expect([(await search.ended).code, server.seen.at(-1)]).toEqual([130, '/clean'])
    expect(readFileSync(html, 'utf8')).toContain('Stopped before')
  })

  test('exits with 130 after Ctrl-C and prints the highest rate held so far', async () => {
    const options = newOptions()
    const search = startCli(['capacity', nginx.url, '-r', '50', ...BRIEF], options)
    await search.waitForOutput(/✓ 50 req\/s/)
    search.child.kill('SIGINT')
    const { code, stdout, stderr } = await search.ended
    expect(code).toBe(130)
    // A level of one second is brief only if it would have gone on for more responses.
    const lastPassed = stderr.match(/✓ .*/g).at(-1)
    expect(stdout).toMatch(
      lastPassed.includes('Brief')
        ? /^Stopped. \d+ req\/s met the thresholds so far.\n.* measured only briefly.*\n$/
        : /^Stopped. \d+ req\/s met the thresholds so far.\n$/,
    )
  })
})
