import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { ResolvedEnvironment } from '../../../src/shared/environments/environment.ts'
import { constantText } from '../../../src/main/engine/request/variables.ts'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { NO_FLAGS } from '../../../src/main/task-files/sources/run-flags.ts'
import { readTarget } from '../../../src/main/task-files/sources/task-source.ts'
import { entries } from '../../support/entries.ts'
import { element, group, plan } from '../imports/jmeter/plan-text.ts'
import { defined, get } from '../imports/jmeter/thread-elements.ts'

async function prepared(
  environment: Partial<ResolvedEnvironment>,
  env: string[] = [],
  { more = '', isSaved = false } = {},
) {
  const folder = mkdtempSync(join(tmpdir(), 'plan-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'plan.jmx')
  writeFileSync(file, plan({}, group({ users: '${__P(threads,1)}' }, get('/${__P(tenant,a)}'), more)))
  writeFileSync(
    join(folder, 'zone.groovy'),
    'for (i in 1..2) vars.put("z", props.getProperty("zone", "north") + vars.get("z"))',
  )
  const flags = { ...NO_FLAGS, env, server: 'http://127.0.0.1:8080' }
  const written = await readTarget(file, { ...flags, variables: isSaved ? undefined : environment.variables })
  if (isSaved) written.fields = JSON.parse(JSON.stringify(written.fields)) as object
  return prepareRun(written, { environment: { name: 'staging', ...environment }, flags, process: entries.process })
}

test('an environment sets the properties of a JMeter plan, and --env overrides it', async () => {
  const { spec } = await prepared({ variables: { threads: '3', tenant: 'b' } }, ['threads=5'])
  expect(spec).toMatchObject({ load: { connections: 5 }, env: { tenant: 'b' } })
})

test('an environment that only sets the load has an effect', async () => {
  const { spec, warnings } = await prepared({ variables: { threads: '3' } })
  expect(spec.load).toMatchObject({ connections: 3 })
  expect(warnings.filter(({ changesResult }) => changesResult)).toEqual([])
})

test('a secret replaces the default of its property, or is refused', async () => {
  const withSecrets = (secretValues: object) => prepared({ secrets: Object.keys(secretValues), secretValues })
  const { spec } = await withSecrets({ tenant: 'hidden-value' })
  expect(constantText(spec.request.url, spec)).toBe('http://127.0.0.1:8080/hidden-value')
  await expect(withSecrets({ threads: '4' })).rejects.toThrow('The secret threads')
})

const SCRIPT =
  element('JSR223PreProcessor', 'Zone', { filename: 'zone.groovy', scriptLanguage: 'groovy' }) + get('/${z}')

test.each([
  ['a script file', SCRIPT],
  ['a user defined variable', defined({ z: '${__P(zone,north)}' }) + get('/${z}')],
  ['another function', get('/${__urlencode(${__P(zone,north)})}')],
  [
    'a condition',
    element('IfController', 'If', { 'IfController.condition': '"${__P(zone,north)}" == "south"' }, get('/south')),
  ],
])('a property that only %s reads gets its value, and a saved import is refused', async (_, more) => {
  const variables = { zone: 'south', threads: '3', tenant: 'b', other: 'x' }
  const direct = await prepared({ variables }, [], { more })
  expect(JSON.stringify(direct.spec)).toContain(more === SCRIPT ? '"props.zone":"{{env.zone}}"' : 'south')
  await expect(prepared({ variables }, [], { more, isSaved: true })).rejects.toMatchObject({
    problems: ['threads', 'zone'].map((name) => ({ message: expect.stringContaining(`The variable ${name} `) })),
  })
})

test('a saved import is refused if --env does not reach the number of threads', async () => {
  const run = (isSaved: boolean) => prepared({}, ['threads=3', 'tenant=b'], { isSaved })
  await run(false)
  await expect(run(true)).rejects.toThrow('The variable threads of this run does not reach')
})
