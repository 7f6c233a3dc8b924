import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

const OUTPUTS = ['html', 'md', 'junit', 'json', 'k6']

test('the tests and requests of code reach all outputs from two threads, and its tokens reach none', async () => {
  const { url, seen } = await serve(({ path, headers }) =>
    JSON.stringify({ t: path === '/token' ? `Qz-${seen.length}-${'k7'.repeat(30)}` : headers.authorization }),
  )
  const before = `const { t } = (await pm.sendRequest('${url}token')).json()
    console.log('got', t)
    pm.environment.set('token', t)`
  const request = { url: `${url}me/{{step.token}}`, headers: { Authorization: 'Bearer {{step.token}}' } }
  const after = "pm.test('is mine', () => pm.expect(pm.response.json().t).to.equal('mine'))"
  const steps = [
    { name: 'Prepare', once: 'setup', before, request },
    { name: 'Login', before, request, after },
  ]
  const load = { users: 4, iterations: 12 }
  const buy = { load, steps, thresholds: ['"Login (code)": requests >= 12'] }
  const task = { name: 'shop', thresholds: ['failures < 1'], scenarios: { buy, look: { load, request: { url } } } }
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  writeFileSync(join(path, 'task.json'), JSON.stringify(task))
  const outputs = OUTPUTS.flatMap((format) => ['-o', `${format}=${format}.txt`])
  const flags = ['--threads', '2', '--request-log', 'log.jsonl', ...outputs]
  const { code, stdout, stderr } = await runCli(['run', 'task.json', ...flags], { dataDir: path, cwd: path })
  const read = (file: string): string => readFileSync(join(path, file), 'utf8')
  expect(code, stderr).toBe(99)

  const summary = JSON.parse(read('json.txt'))
  expect(summary.thresholds).toMatchObject([{ value: 12, ok: false }])
  expect(summary.scenarios[0].thresholds).toMatchObject([{ value: 12, ok: true }])
  expect(summary.checks).toContainEqual({ expression: 'buy: Login: is mine', passed: 0, failed: 12 })
  // The result leaves out the two requests of the setup.
  expect([summary.requests.sent + 2, read('log.jsonl').trim().split('\n').length]).toEqual([seen.length, seen.length])
  for (const text of [stdout, read('md.txt'), read('html.txt')]) {
    expect(text).toContain('Login: is mine')
    expect(text).toMatch(/Login \\?\(code\\?\)/)
  }
  const all = [stdout, stderr, read('log.jsonl'), ...OUTPUTS.map((format) => read(`${format}.txt`))].join('\n')
  expect(all).toContain('got •••')
  expect(all.match(/.{0,80}Qz-\d.{0,20}/g)).toBeNull()
})
