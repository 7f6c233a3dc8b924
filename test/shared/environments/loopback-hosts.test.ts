import { expect, test } from 'vitest'
import { loopbackHosts } from '../../../src/shared/environments/loopback-hosts.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { specOf } from '../../contract/fixtures.ts'
import { executed } from '../../support/prepared.ts'

const NAMES: Record<string, string[]> = { 'shop.test': ['127.0.1.1', '::1'], 'both.test': ['127.0.0.1', '10.0.0.7'] }
const found = (spec: TaskSpec) => loopbackHosts(spec, async (host) => NAMES[host] ?? Promise.reject(new Error(host)))
const load = { users: 1, duration: '1s' }
const hostsOf = async (fields: object) => (await found(await executed({ load, ...fields }))).hosts

test.each([
  'http://localhost/',
  'http://LOCALHOST./',
  'http://app.localhost/',
  'http://127.8.9.10/',
  'http://127.1/',
  'http://2130706433/',
  'http://0.0.0.0:8080/',
  'http://[::1]/',
  'http://[::]/',
  'http://[::ffff:127.0.0.1]/',
  'ws://localhost/',
  'tcp://127.1:7/',
  'tcp://[::1]:7/',
  'http://shop.test/',
])('%s is on the machine that sends', async (url) => {
  const spec = specOf()
  expect(await found({ ...spec, request: { ...spec.request, url } })).toMatchObject({
    hosts: [expect.any(String)],
    isCertain: true,
  })
})

test.each(['http://10.0.0.7/', 'http://[fd00::1]/', 'http://both.test/', 'http://unknown.test/'])(
  '%s is not',
  async (url) => expect(await hostsOf({ request: { url } })).toEqual([]),
)

test('every scenario counts, but not the setup', async () => {
  const [near, far] = [{ request: { url: 'http://localhost/' } }, { request: { url: 'http://10.0.0.7/' } }]
  const scenarios = { a: { ...far, load }, b: { ...near, load } }
  expect((await found(await executed({ scenarios }))).hosts).toEqual(['localhost'])
  expect(
    await hostsOf({
      steps: [
        { ...near, name: 'a', once: 'setup' },
        { ...far, name: 'b' },
      ],
    }),
  ).toEqual([])
  expect(
    await hostsOf({
      steps: [
        { ...near, name: 'a', once: 'user' },
        { ...far, name: 'b' },
      ],
    }),
  ).toEqual(['localhost'])
})

test('what counts is where the connections go', async () => {
  const via = (url: string, transport: object) => hostsOf({ request: { url }, transport })
  expect(await via('http://shop.example/', { resolve: ['shop.example:80:127.0.0.1'] })).toEqual(['127.0.0.1'])
  expect(await via('http://localhost/', { connectTo: ['localhost:80:10.0.0.7:80'] })).toEqual([])
  expect(await via('http://10.0.0.7/', { proxy: 'http://127.0.0.1:3128' })).toEqual(['127.0.0.1'])
  expect(await via('http://localhost/', { proxy: 'http://10.0.0.7:3128' })).toEqual([])
})

test('of a script, only the addresses in its text are known', async () => {
  const of = (code: string, env = {}) => found(specOf({ script: { file: 'a.js', modules: { 'a.js': code }, env } }))
  const withDefault = "http.get(__ENV.BASE || 'http://localhost:3000')"
  expect(await of(withDefault)).toEqual({ hosts: ['localhost'], isCertain: true })
  expect((await of(withDefault, { BASE: 'http://10.0.0.7' })).hosts).toEqual([])
  expect(await of("['http://localhost', 'http://10.0.0.7']")).toEqual({ hosts: ['localhost'], isCertain: false })
})
