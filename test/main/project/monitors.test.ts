import { join } from 'node:path'
import { expect, test } from 'vitest'
import { guardTargets, nodeGuard } from '../../../src/main/api/target-guard.ts'
import { withMasks, withoutMasks } from '../../../src/main/project/task-secrets.ts'
import { prepareTarget } from '../../../src/main/app/single-run/prepare-target.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { entries } from '../../support/entries.ts'
import { openProject } from '../../support/project-folder.ts'
import { prepared } from '../../support/prepared.ts'

const url = 'http://db.test/metrics'
const auth = { type: 'bearer', token: 's3cret' } as const
const task = { load: { rate: 1, duration: '1s' }, request: { url: 'http://shop.test/' } }
const FILES = {
  'shop.json': JSON.stringify(task),
  'script.yaml': 'script: a.js\n',
  'a.js': "import http from 'k6/http'\nexport default () => http.get('http://shop.test/')\n",
}
const TASKS = ['shop.json', 'script.yaml']

test.each(TASKS)('%s gets monitors without their secrets, and can lose them again', async (path) => {
  const { get, save, read } = await openProject(FILES)
  const added = await save(await get(path), { monitors: [{ name: 'db', url, auth }], tracing: {} })
  const renamed = await save(added, { name: 'other' })
  expect(read(path)).toContain('{{env.MONITOR_TOKEN}}')
  expect(read(path)).not.toContain('s3cret')
  const { monitors: _, tracing, ...spec } = renamed.spec
  expect(tracing).toEqual({})
  const removed = await save({ ...renamed, spec }, {})
  expect([removed.spec.monitors, removed.spec.tracing]).toEqual([undefined, undefined])
})

test('a secret in the text of a file is masked, and stays with its server', () => {
  const written = { monitors: [url, { url, auth }] }
  const shown = JSON.stringify(withMasks(written))
  const saved = (text: string): string => JSON.stringify(withoutMasks(JSON.parse(text) as typeof written, written))
  expect(saved(shown)).toBe(JSON.stringify(written))
  expect(saved(shown.replaceAll('db.test', 'other.test'))).not.toContain('s3cret')
})

test.each([task, { script: 'a.js' }])(
  '--monitor adds and replaces monitors, and --target warns of those left behind',
  async (sends) => {
    const monitors = ['shop.test:9100/m', { name: 'db', url }, { name: 'cache', url }]
    const { root, dataDir } = await openProject({ ...FILES, 'a.json': JSON.stringify({ ...sends, monitors }) })
    const flags = {
      keepalive: true,
      color: false,
      dataDir,
      target: 'http://qa.test',
      monitor: ['db=b:1/m', 'http://c/m?a=b'],
    }
    const { spec, warnings } = await prepareTarget(join(root, 'a.json'), flags, entries)
    expect(spec.monitors!.map((one) => one.url)).toEqual(['http://qa.test:9100/m', 'http://b:1/m', 'http://c/m?a=b'])
    expect(warnings.filter(({ path }) => path === 'monitors').map(({ message }) => message)).toEqual([
      expect.stringContaining('"cache" is left out'),
    ])
  },
)

test('the public host of a monitor needs consent, but not that of the nodes that only send load', async () => {
  const resolve = async (host: string): Promise<string[]> => [host === 'db.example' ? '203.0.113.5' : '127.0.0.1']
  const spec = requireTaskSpec({ ...task, vars: { db: 'db.example' }, monitors: ['{{vars.db}}/metrics'] })
  await expect(guardTargets(resolve)(spec, [])).rejects.toThrow('reads metrics from db.example')
  await guardTargets(resolve)(spec, ['db.example'])
  await nodeGuard(async () => [], resolve)(spec)
})

test('a run of one scenario keeps the monitors and their thresholds', async () => {
  const fields = { monitors: [{ name: 'db', url }], thresholds: ['db: monitor.host.cpu.max<80%'] }
  const { root } = await openProject({ 'a.json': JSON.stringify({ scenarios: { a: task, b: task }, ...fields }) })
  const { spec } = await prepareTarget(join(root, 'a.json'), { keepalive: true, color: false, scenario: 'a' }, entries)
  expect(spec).toMatchObject(fields)
})

test('a saved task warns of a monitor that cannot follow it into an environment', async () => {
  const monitors = ['shop.test:9100/m', { name: 'db', url }]
  const { warnings } = await prepared({ ...task, monitors }, { name: 'qa', target: 'http://qa.test' })
  expect(warnings).toMatchObject([{ message: expect.stringContaining('"db" is left out'), changesResult: true }])
})
