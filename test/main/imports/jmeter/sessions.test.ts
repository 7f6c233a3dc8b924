import { describe, expect, it } from 'vitest'
import { skippedOf } from '../imported.ts'
import { element, group, headers, http, importGroup, importPlan, plan } from './plan-text.ts'

const [a, b] = [http('A', 'GET /a'), http('B', 'GET /b')]
const cookies = element('CookieManager', 'Cookies', { 'CookieManager.controlledByThreadGroup': true })
const timer = (calcMode: number): string => element('ConstantThroughputTimer', 'Rate', { throughput: 240, calcMode })

describe('the users of a JMeter plan', () => {
  it('get new connections and cookies in each iteration unless they stay the same', async () => {
    const same = plan({}, group({ loops: 2 }, cookies, a, b))
    expect((await importPlan(same)).spec.cookies).toBe('user')
    const { spec } = await importPlan(
      same.replace('</ThreadGroup>', '<boolProp name="ThreadGroup.same_user_on_next_iteration">false</boolProp>$&'),
    )
    expect([spec.cookies, spec.transport.connectionScope]).toEqual([undefined, 'iteration'])
  })

  it('keep their cookies under a throughput timer', async () => {
    const { spec } = await importPlan(plan({}, group({ users: 3, loops: 9 }, cookies, timer(2), a)))
    expect(spec).toMatchObject({ load: { connections: 3 }, cookies: 'user' })
  })

  it.each([element('HTTPSamplerProxy', 'B'), http('B', 'GET /', {}, headers({ Connection: 'close' }))])(
    'close their connections if all requests say so (%#)',
    async (closing) => {
      expect((await importGroup(closing)).spec.transport.keepAlive).toBe(false)
      expect(skippedOf(await importGroup(a, closing))).toEqual({ 'Connection: close (Users / B)': 'only-some' })
    },
  )

  it('use HTTP/1.1, and wait for a response longer than for a connection', async () => {
    const { spec } = await importGroup(
      http('A', 'GET /', { 'HTTPSampler.protocol': 'https', 'HTTPSampler.connect_timeout': 50 }),
    )
    expect(spec.transport).toMatchObject({ protocol: 'http1', timeout: (await importGroup(a)).spec.transport.timeout })
  })

  it.each([{ users: '${__P(admins,0)}' }, { loops: 0 }])('send nothing with %o', async (size) => {
    const result = await importPlan(plan({}, group({ ...size, name: 'Admins' }, a), group({}, b)))
    expect(result.spec.scenarios).toBeUndefined()
    expect(skippedOf(result)).toEqual({ Admins: 'no-users' })
  })

  it('of a setup are a scenario if there are several, and are reported if only some requests have cookies', async () => {
    const setup = element('SetupThreadGroup', 'Setup', { 'ThreadGroup.num_threads': 5 }, a)
    const result = await importPlan(plan({}, setup, group({}, http('C', 'GET /c', {}, cookies), b)))
    expect(skippedOf(result)).toEqual({ 'C / Cookies': 'one-jar' })
    expect(result.spec.scenarios).toMatchObject({
      Setup: { load: { connections: 5 } },
      Users: { load: { after: ['Setup'] } },
    })
  })
})
