import { expect, it } from 'vitest'
import type { ResolvedEnvironment } from '../../../src/shared/environments/environment.ts'
import { withStartWarnings } from '../../../src/shared/results/verdict/start-warnings.ts'
import { newRun } from '../../../src/shared/results/views/run-view.ts'
import { preparationOf, type PreparedTask } from '../../../src/shared/task/running/prepared-task.ts'
import { prepared } from '../../support/prepared.ts'

const OF_ROW = 'https://{{s.host}}:{{s.port}}/a'
const [HOME, STAGING] = ['https://shop.test', 'https://staging.test']

function placed(steps: (string | object)[], environment: Omit<ResolvedEnvironment, 'name'> | null) {
  const task = {
    load: { users: 1, iterations: 1 },
    data: { s: { csv: 's.csv', content: 'host,port\nshop.test,443\n' } },
    steps: steps.map((one) => (typeof one === 'string' ? { request: { url: one } } : one)),
  }
  return prepared(task, environment && { name: 'e', ...environment })
}

const urlsOf = ({ spec }: PreparedTask): string[] => spec.steps!.map(({ request }) => request.url)

/** What makes the result amber if the run has reached these servers. */
function warningsAfter(task: PreparedTask, ...servers: string[]): string[] {
  const run = { servers, environment: 'e' }
  return withStartWarnings({ warnings: [] } as never, preparationOf(task), run as never).warnings.map(
    ({ text }) => text,
  )
}

it('a target replaces only the values that are the main server, and listed servers take precedence', async () => {
  const task = await placed([HOME, OF_ROW, OF_ROW], { target: STAGING, servers: { 'eu.test': 'https://eu.test' } })
  expect(urlsOf(task)).toEqual([STAGING, OF_ROW, OF_ROW])
  expect(task.spec.steps![1]!.servers).toEqual({
    'http://eu.test': 'https://eu.test',
    'http://shop.test': STAGING,
    [HOME]: STAGING,
  })
  expect(task.warnings).toMatchObject([{ message: expect.stringMatching(/only these: shop\.test → staging\.test\.$/) }])
  expect(warningsAfter(task, STAGING, 'https://eu.test')).toEqual([])
  expect(warningsAfter(task, STAGING, 'https://us.test')).toEqual([
    'Requests went to https://us.test, which the environment "e" does not mention.',
  ])
})

it('a login that is the only written server is the main one', async () => {
  const login = { once: 'user', request: { url: `${HOME}/login` }, extract: { host: '$.host' } }
  const task = await placed([login, 'https://{{step.host}}/a'], { target: STAGING })
  expect(urlsOf(task)).toEqual([`${STAGING}/login`, 'https://{{step.host}}/a'])
  expect(warningsAfter(task, STAGING, 'https://shard.test')).toHaveLength(1)
})

it('a target alone is refused if all servers come from values, with advice that works', async () => {
  await expect(placed([OF_ROW], { target: STAGING })).rejects.toMatchObject({
    message: expect.stringContaining('https://{{s.host}}:{{s.port}} comes from a value'),
    hint: expect.stringContaining('under servers'),
  })
  for (const target of [{}, { target: 'https://other.test' }]) {
    const task = await placed([OF_ROW], { ...target, servers: { [HOME]: STAGING } })
    expect(task.spec.steps![0]).toMatchObject({ request: { url: OF_ROW }, servers: { [HOME]: STAGING } })
    expect(warningsAfter(task, STAGING)).toEqual([])
  }
})

it('says before the start that no value is replaced', async () => {
  const task = await placed(['{{env.TARGET}}/', OF_ROW], { target: STAGING })
  expect(task.warnings).toMatchObject([{ message: expect.stringContaining('replaces none of its values') }])
  expect(warningsAfter(task, STAGING, HOME)).toHaveLength(1)
})

it('a port from a value follows its written host, unless that address is listed', async () => {
  const environment = { target: `${STAGING}:8443`, servers: { 'shop.test:9000': 'https://admin.test' } }
  const task = await placed([HOME, `${HOME}:{{s.port}}/a`], environment)
  expect(task.spec.steps![1]).toMatchObject({
    request: { url: `${STAGING}:{{s.port}}/a` },
    servers: { [STAGING]: `${STAGING}:8443`, [`${STAGING}:9000`]: 'https://admin.test' },
  })
  expect(warningsAfter(task, `${STAGING}:7000`, 'https://admin.test')).toEqual([])
})

it('an environment can set the rest of such a host', async () => {
  const task = await placed(['https://{{s.host}}.{{vars.site}}/'], { target: STAGING, variables: { site: 'qa.test' } })
  expect([task.warnings, warningsAfter(task, 'https://eu.qa.test')]).toEqual([[], []])
  expect(warningsAfter(task, 'https://eu.qa-test')).toHaveLength(1)
})

it('a target is not dropped because the environment sets a port, or a part of the host that the flag overrides', async () => {
  const refusal = { message: expect.stringContaining('comes from a value') }
  const ofPort = placed(['https://{{s.host}}:{{vars.port}}/'], { target: STAGING, variables: { port: '443' } })
  await expect(ofPort).rejects.toMatchObject(refusal)
  const flagged = { target: STAGING, hasTargetFlag: true, variables: { site: 'qa.test' } }
  await expect(placed(['https://{{s.host}}.{{vars.site}}/'], flagged)).rejects.toMatchObject(refusal)
})

it('is amber if values could lead to a login server that the environment does not mention', async () => {
  const login = { once: 'user', request: { url: `${HOME}/login` } }
  expect(warningsAfter(await placed([login, '{{env.TARGET}}/', OF_ROW], { target: STAGING }), STAGING)).toHaveLength(1)
})

it('a run lists no template among its servers', async () => {
  const task = await placed([HOME, OF_ROW], null)
  const preparation = { ...preparationOf(task), runId: 'r' }
  expect(newRun({ id: 't', spec: task.spec, preparation }, 'r', 0).servers).toEqual([HOME])
})
