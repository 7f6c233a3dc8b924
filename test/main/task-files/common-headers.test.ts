import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { scrubberOf } from '../../../src/main/engine/request/scrubber.ts'
import { splitSecrets } from '../../../src/main/project/task-secrets.ts'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { NO_FLAGS } from '../../../src/main/task-files/sources/run-flags.ts'
import { taskYaml } from '../../../src/shared/task-text/task-yaml.ts'
import { taskCommand } from '../../../src/shared/task/commands/task-command.ts'
import { toCurl } from '../../../src/shared/task/commands/to-curl.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { archivedSpec, shareableSpec } from '../../../src/shared/task/secrets/mask-spec.ts'
import { entries } from '../../support/entries.ts'
import { executed } from '../../support/prepared.ts'

const load = { users: 1, iterations: 1 }
const url = 'http://127.0.0.1:1/'
const request = { url }

it('prefers the flag to the step, the step to the scenario, and that to the task', async () => {
  const steps = [{ request: { url, headers: { c: 'step', d: 'step' } } }]
  const scenarios = {
    one: { load, steps, headers: { B: 'scenario', C: 'scenario' } },
    two: { load, request: { url: 'tcp://127.0.0.1:1' } },
  }
  const fields = { headers: { a: 1, b: 'task' }, scenarios }
  const { spec, saved } = await prepareRun(
    { fields },
    { process: entries.process, flags: { ...NO_FLAGS, header: ['D: flag'] } },
  )
  expect(spec.scenarios!['one']!.steps![0]!.request.headers).toEqual({ a: '1', B: 'scenario', c: 'step', D: 'flag' })
  expect(spec.scenarios!['two']!.request!.headers).toEqual({})
  expect(saved.headers).toEqual({ a: '1', b: 'task' })
  expect(requireTaskSpec(parse(taskYaml(saved)))).toEqual(saved)
})

it('leaves out the token before the login and with an own auth, and the type of a form', async () => {
  const headers = { Authorization: 'Bearer {{step.token}}', 'Content-Type': 'application/json' }
  const steps = [
    { once: 'user', request: { url, form: { a: 1 } }, extract: { token: '$.token' } },
    { request },
    { request, auth: 'none' },
  ]
  const spec = await executed(requireTaskSpec({ load, headers, steps }))
  expect(spec.steps!.map((step) => step.request.headers)).toEqual([{}, headers, { 'Content-Type': 'application/json' }])
})

it('reports a wrong header once, where it is written', () => {
  const one = { load, steps: [{ request }, { request }], headers: { 'x-b': '{{vars.no}}' } }
  expect(parseTaskSpec({ headers: { a: '{{step.no}}' }, scenarios: { one } })).toMatchObject({
    problems: [{ path: 'headers.a' }, { path: expect.stringMatching(/^scenarios.one.headers.*x-b/) }],
  })
})

it('takes values from an environment', async () => {
  const task = { load, request: { url: '{{vars.site}}/a' }, headers: { a: '{{vars.key}}' } }
  const spec = await executed(task, {
    name: 'test',
    variables: { site: url },
    secrets: ['key'],
    secretValues: { key: 'k' },
  })
  expect(spec).toMatchObject({ request: { headers: { a: '{{env.key}}' } }, env: { key: 'k' } })
})

it('keeps secrets out of reports, results and project files', async () => {
  const headers = { 'X-Api-Key': 'hidden-value' }
  const spec = requireTaskSpec({ headers, scenarios: { one: { load, request, headers } } })
  const shown = [
    shareableSpec(spec),
    archivedSpec(spec),
    splitSecrets({ ...spec }).task,
    scrubberOf(await executed(spec))('hidden-value'),
  ]
  expect(JSON.stringify(shown)).not.toContain('hidden')
})

it.each([toCurl, taskCommand])('is part of a copied command', (command) => {
  expect(command(requireTaskSpec({ load, request, headers: { a: 'b' } }))).toContain("-H 'a: b'")
})
