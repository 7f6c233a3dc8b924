import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import type { Summary } from '../../src/shared/results/summary.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

interface Step {
  id?: string
  run?: string
  env?: Record<string, string>
}

const root = fileURLToPath(new URL('../../', import.meta.url))
const action = parse(readFileSync(join(root, 'action.yml'), 'utf8')) as { runs: { steps: Step[] } }
const work = temporaryFolder()
afterAll(() => work.remove())

/** Executes a step as GitHub does: expressions only occur in `env`, and outputs are written to a file. */
async function play(step: Step, values: Record<string, string>, more: NodeJS.ProcessEnv = {}) {
  const output = join(work.path, 'output')
  writeFileSync(output, '')
  const event = join(work.path, 'event.json')
  writeFileSync(event, JSON.stringify({ repository: { default_branch: 'main' } }))
  const given = Object.entries(step.env ?? {}).map(([name, text]) => [
    name,
    text.replace(/\$\{\{ (.*?) \}\}/g, (_, expression: string) => {
      expect(values, expression).toHaveProperty([expression])
      return values[expression]!
    }),
  ])
  const child = spawn('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', step.run!], {
    cwd: work.path,
    env: {
      ...process.env,
      GITHUB_ACTION_PATH: root,
      GITHUB_EVENT_PATH: event,
      GITHUB_REF: 'refs/heads/main',
      GITHUB_OUTPUT: output,
      GITHUB_STEP_SUMMARY: join(work.path, 'job.md'),
      RUNNER_TEMP: work.path,
      STAMPEDE_DATA_DIR: join(work.path, 'data'),
      ...more,
      ...(Object.fromEntries(given) as NodeJS.ProcessEnv),
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let printed = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (printed += String(text)))
  const [code] = (await once(child, 'close')) as [number]
  const outputs = readFileSync(output, 'utf8').trim().split('\n')
  return {
    code,
    printed,
    outputs: Object.fromEntries(outputs.map((line) => line.split(/=(.*)/s))) as NodeJS.Dict<string>,
  }
}

const stepWith = (text: string): Step => action.runs.steps.find(({ run }) => run?.includes(text) === true)!

test('the steps of the action run a task, write all results, and end with its exit code', async () => {
  const target = await startCountingTarget()
  const silent = await holdRefusingPort()
  onTestFinished(() => Promise.all([target.stop(), silent.release()]).then(() => undefined))
  const prepared = await play(stepWith('prepare.mjs'), { 'inputs.name': 'shop: orders' })
  expect(prepared.code, prepared.printed).toBe(0)
  const { folder = '', program = '', baseline } = prepared.outputs
  expect(baseline).toBe('stampede-baseline-shop-orders')
  expect(prepared.outputs['default-branch']).toBe('true')
  const command = join(program, 'node_modules', '.bin', 'stampede')
  mkdirSync(join(command, '..'), { recursive: true })
  writeFileSync(command, `#!/bin/sh\nexec "${process.execPath}" "${root}out/main/cli.js" "$@"\n`)
  chmodSync(command, 0o755)

  const name = 'a "b" $(touch made) `touch made` $HOME'
  const run = stepWith('stampede" run')
  const inputs = {
    'steps.prepare.outputs.program': program,
    'steps.prepare.outputs.folder': folder,
    'inputs.task': `${silent.url}orders`,
    'inputs.target': target.url,
    'inputs.tolerance': '10% and 50ms\n',
    'inputs.flags': `--iterations=5\n--name=${name}\n\n--threshold=requests>5\n`,
    "steps.prepare.outputs.default-branch != 'true' && inputs.fail-on || ''": 'worse',
  }
  const refused = await play(run, inputs)
  expect([refused.outputs['exit-code'], await target.count()], refused.printed).toEqual(['2', 0])
  expect(readFileSync(join(work.path, 'job.md'), 'utf8')).toContain('Run this workflow on the default branch')
  rmSync(join(work.path, 'job.md'))

  const ended = await play(run, {
    ...inputs,
    "steps.prepare.outputs.default-branch != 'true' && inputs.fail-on || ''": '',
  })
  expect([ended.code, ended.outputs['exit-code']], ended.printed).toEqual([0, '99'])
  expect(await target.count()).toBe(5)
  expect((JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) as Summary).run.name).toBe(name)
  expect(existsSync(join(work.path, 'made'))).toBe(false)
  expect(readdirSync(folder).sort()).toEqual(['junit.xml', 'report.html', 'result.json', 'summary.md'])
  expect(readFileSync(join(work.path, 'job.md'), 'utf8')).toBe(readFileSync(join(folder, 'summary.md'), 'utf8'))
  expect((await play(stepWith('exit "$CODE"'), { 'steps.run.outputs.exit-code': '99' })).code).toBe(99)
})

test('the action writes one comment on the pull request and updates it; without permission it only warns', async () => {
  const comments: { id: number; body: string }[] = Array.from({ length: 100 }, (_, id) => ({ id, body: 'Nice!' }))
  let isAllowed = true
  const api = createServer((request, response) => {
    let text = ''
    request.on('data', (chunk) => (text += String(chunk)))
    request.on('end', () => {
      const url = new URL(request.url!, 'http://api')
      const body = text === '' ? '' : (JSON.parse(text) as { body: string }).body
      response.statusCode = isAllowed && request.headers.authorization === 'Bearer token' ? 200 : 403
      if (request.method === 'POST' && url.pathname === '/repos/shop/web/issues/7/comments')
        comments.push({ id: comments.length, body })
      if (request.method === 'PATCH') comments[Number(url.pathname.split('/').at(-1))]!.body = body
      const from = 100 * (Number(url.searchParams.get('page')) - 1)
      response.end(JSON.stringify(request.method === 'GET' ? comments.slice(from, from + 100) : {}))
    })
  })
  await new Promise<void>((resolve) => api.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void api.close())
  const comment = async (summary: string) => {
    writeFileSync(join(work.path, 'summary.md'), summary)
    return play(
      stepWith('comment.ts'),
      {
        'inputs.token': 'token',
        'inputs.name': 'load-test',
        'github.event.pull_request.number': '7',
        'steps.prepare.outputs.folder': work.path,
      },
      { GITHUB_API_URL: `http://127.0.0.1:${(api.address() as AddressInfo).port}`, GITHUB_REPOSITORY: 'shop/web' },
    )
  }
  expect(await comment('first')).toMatchObject({ code: 0, printed: '' })
  expect(await comment('second')).toMatchObject({ code: 0, printed: '' })
  expect(comments.slice(100).map(({ body }) => body)).toEqual(['<!-- stampede: load-test -->\nsecond'])
  isAllowed = false
  expect(await comment('third')).toMatchObject({ code: 0, printed: expect.stringMatching(/^::warning::.*403/) })
})

test('tests with Chinese names have baselines of their own', async () => {
  const { outputs } = await play(stepWith('prepare.mjs'), { 'inputs.name': '登录' })
  expect(outputs.baseline).toBe('stampede-baseline-登录')
})
