import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const [folder, staging, silent] = [temporaryFolder(), await startCountingTarget(), await holdRefusingPort()]
afterAll(async () => {
  await Promise.all([staging.stop(), silent.release()])
  folder.remove()
})

const project = join(folder.path, 'project')
const SHOP = `http://127.0.0.1:${silent.port}`
const FILES = {
  'stampede.environments.yaml': `
schema: stampede.environments/1
environments:
  staging: { target: '${staging.url}', variables: { region: eu, COUNT: 3 }, secrets: [PIN] }
  other: { target: '${staging.url}', variables: { region: us, PIN: none } }`,
  'tests/task.yaml': `
name: shop
request: { url: '${SHOP}/?{{vars.region}}-{{env.PIN}}' }
scenarios: { a: { load: { connections: 1, requests: 1 } }, b: { load: { connections: 1, requests: 1 } } }`,
  'tests/base.yaml': `{ load: { connections: 1, requests: 1 }, vars: { base: '${SHOP}' }, request: { url: '{{vars.base}}/?base' } }`,
  'tests/script.js': `
import http from 'k6/http'
export const options = { iterations: Number(__ENV.COUNT || 1) }
export default () => { http.get('${SHOP}/?script-' + __ENV.region) }`,
}
mkdirSync(join(project, 'tests'), { recursive: true })
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(project, name), text)

const stampede = (line: string, env = {}, cwd = folder.path): ReturnType<typeof runCommand> =>
  runCommand(line.split(' '), { dataDir: join(folder.path, 'data'), cwd, env })
const RUN = 'run project/tests/task.yaml --json --environment'

test('--environment is found above the task file, and its runs are kept apart', async () => {
  const first = await stampede(`${RUN} staging`, { PIN: 'correct-horse' })
  const { run } = summaryOf(first)
  expect([run.environment, await staging.count('eu-correct-horse')]).toEqual(['staging', 2])
  expect((await stampede(`${RUN} other --baseline ${run.id}`)).stderr).toContain('was in the environment "staging"')
  expect((await stampede(`${RUN} other --baseline last`)).stderr).toContain('no earlier run')
  const { stdout } = await stampede('history --json --environment staging')
  expect(JSON.parse(stdout)).toMatchObject([{ id: run.id, environment: 'staging' }])
  expect(stdout + first.stdout + first.stderr).not.toContain('correct-horse')
})

test('an unknown name and a missing secret are refused, and flags override the environment', async () => {
  expect((await stampede(`${RUN} stagin`)).stderr).toContain('staging, other')
  expect((await stampede(`${RUN} staging`)).stderr).toContain('The secret PIN')
  await stampede('try project/tests/task.yaml --scenario a --environment staging --var region=asia --env PIN=flag')
  expect(await staging.count('asia-flag')).toBe(1)
})

test('--var sets the server of a URL', async () => {
  await stampede(`try project/tests/base.yaml --var base=${staging.url}`)
  expect(await staging.count('base')).toBe(1)
})

test('a script gets the server and the variables, also in its options, and a stored one stays as it is', async () => {
  await stampede('try project/tests/script.js --environment other')
  expect(await staging.count('script-us')).toBe(1)
  const { spec } = JSON.parse((await stampede('task create project/tests/script.js --json')).stdout) as { spec: object }
  const started = await stampede('task start script.js --json --environment staging', {}, project)
  expect([summaryOf(started).run.environment, await staging.count('script-eu')]).toEqual(['staging', 3])
  expect(JSON.parse((await stampede('task show script.js --json')).stdout)).toHaveProperty('spec', spec)
})
