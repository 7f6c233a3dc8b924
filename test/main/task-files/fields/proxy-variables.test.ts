import { expect, onTestFinished, test, vi } from 'vitest'
import { withProxy } from '../../../../src/main/task-files/fields/connection.ts'
import { NO_FLAGS } from '../../../../src/main/task-files/sources/run-flags.ts'
import { proxyTo } from '../../../../src/shared/task/request/allowed-hosts.ts'
import { serverOf } from '../../../../src/shared/task/request/url-host.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const PROXY = 'http://127.0.0.1:3128'
const PLAIN = ['http://a.test/', 'ws://a.test/', 'grpc://a.test:1/a.B/C', 'tcp://a.test:1']
const SECURE = ['https://a.test/', 'wss://a.test/', 'grpcs://a.test/a.B/C', 'tls://a.test:1']
const load = { users: 1, iterations: 1 }
const script = { file: 'a.js', modules: { 'a.js': 'export default function () {}' } }

function isProxied(url: string, task: object, env: Record<string, string>): boolean {
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const name of ['http_proxy', 'https_proxy', 'all_proxy', 'no_proxy']) vi.stubEnv(name, env[name] ?? '')
  const { transport } = withProxy(requireTaskSpec({ load, ...task }), { ...NO_FLAGS, proxy: 'env' })
  return proxyTo(transport, serverOf(new URL(url))) === PROXY
}

test.each<[Record<string, string>, string[]]>([
  [{ http_proxy: PROXY }, PLAIN],
  [{ https_proxy: PROXY }, SECURE],
  [{ all_proxy: PROXY }, [...PLAIN, ...SECURE]],
  [{ all_proxy: PROXY, no_proxy: 'a.test' }, []],
])('--proxy env with %j has one rule for requests, steps, redirects and scripts', (env, proxied) => {
  const tasks: ((url: string) => object)[] = [
    (url) => ({ request: { url } }),
    () => ({ steps: [PLAIN[0], SECURE[0]].map((url) => ({ name: url, request: { url } })) }),
    () => ({ request: { url: PLAIN[0] }, transport: { follow: true } }),
    () => ({ script }),
  ]
  for (const taskOf of tasks)
    expect([...PLAIN, ...SECURE].filter((url) => isProxied(url, taskOf(url), env))).toEqual(proxied)
})

test('a script is refused if the variables name two proxies', () => {
  const env = { http_proxy: PROXY, https_proxy: 'http://127.0.0.1:1' }
  expect(isProxied(PLAIN[0]!, { request: { url: PLAIN[0] } }, env)).toBe(true)
  expect(() => isProxied(PLAIN[0]!, { script }, env)).toThrow('Nothing was sent.')
})
