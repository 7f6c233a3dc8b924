import { describe, expect, test } from 'vitest'
import { tryForScreen } from '../../../../src/main/app/lifecycle/try-for-screen.ts'
import { tryTask } from '../../../../src/main/app/lifecycle/try-task.ts'
import type { TryEvent } from '../../../../src/shared/contract/try-event.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { entries } from '../../../support/entries.ts'
import { startSite } from '../../../support/site.ts'
import { prepared } from '../../../support/prepared.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { giversOf } from '../../../../src/shared/task/steps/with-others.ts'

const ACCESS_TOKEN = 'token-of-the-client'

/** Starts a site, and returns the two ways to try a task. Each step asks for its own name. */
async function site(statuses: Record<string, number> = {}) {
  const asked: string[] = []
  const url = await startSite(({ path }) => {
    asked.push(path.slice(1))
    const json = { id: 'a7', access_token: ACCESS_TOKEN }
    return { status: statuses[path.split('/')[1]!] ?? 200, headers: { location: '/form' }, json }
  })
  const specOf = (task: object) => requireTaskSpec({ load: { connections: 1, requests: 1 }, ...task })
  return {
    url,
    asked,
    step: (name: string, more: object = {}, path = '') => ({
      name,
      request: { url: `${url}/${name}${path}` },
      ...more,
    }),
    onScreen: async (task: object) => tryForScreen(await prepared(specOf(task)), entries.process, []),
    inTerminal: async (task: object) => {
      const events: TryEvent[] = []
      const options = { entry: entries.process, allowedHosts: [], showsTokens: false, warn: () => {} }
      const ok = await tryTask(await prepared(specOf(task)), { ...options, listener: (event) => events.push(event) })
      return { ok, text: JSON.stringify(events) }
    },
  }
}

const account = ({ step }: Awaited<ReturnType<typeof site>>) => [
  step('order'),
  step('login', { once: 'user' }),
  step('create', { once: 'setup', extract: { id: '$.id' } }),
  step('delete', { once: 'teardown' }, '/{{step.id}}'),
]

test.each([
  ['nothing', ['create', 'login', 'order', 'delete/a7']],
  ['create', ['create']],
  ['login', ['create', 'login', 'delete/a7']],
  ['delete', ['create', 'login', 'order', 'delete/a7']],
])('if %s fails, "Try once" sends and shows %j', async (failing, asked) => {
  const shop = await site({ [failing]: 500 })
  const { ok, steps } = await shop.onScreen({ steps: account(shop) })
  expect([ok, shop.asked]).toEqual([failing === 'nothing', asked])
  expect(steps).toMatchObject(asked.map((path) => ({ url: `${shop.url}/${path}`, ok: !path.startsWith(failing) })))
})

test('the setup and the teardown do not show the access token', async () => {
  const shop = await site()
  const auth = { type: 'oauth2', tokenUrl: `${shop.url}/token`, clientId: 'id', clientSecret: 'secret' }
  const result = await shop.onScreen({ auth, steps: account(shop) })
  expect(result.steps).toHaveLength(4)
  expect(JSON.stringify(result)).not.toContain(ACCESS_TOKEN)
})

test('the result of a single request has no steps', async () => {
  const { url, onScreen } = await site()
  const result = await onScreen({ request: { url } })
  expect(result).toMatchObject({ ok: true, status: 200, lane: { lane: 'http1' }, sent: { method: 'GET' } })
  expect(result).not.toHaveProperty('steps')
})

describe('the verdict is that of a run', () => {
  test.each([
    ['continue', true],
    ['fail-at-end', false],
  ])('for a failed step with onFailure: %s', async (onFailure, ok) => {
    const { step, onScreen, inTerminal } = await site({ bad: 500 })
    const task = { steps: [step('bad', { onFailure }), step('good')] }
    expect([await onScreen(task), await inTerminal(task)]).toMatchObject([{ ok }, { ok }])
  })

  test.each([
    [200, '$.id'],
    [500, '$.id'],
    [200, '$.missing'],
  ])('at the limit of a loop whose step may fail (%i, %s)', async (poll, state) => {
    const { step, onScreen, inTerminal } = await site({ poll })
    const task = {
      steps: [step('poll', { extract: { state }, onFailure: 'continue' })],
      flow: [{ until: 'step.state == "done"', limit: 3, do: ['poll'] }],
    }
    expect(await inTerminal(task)).toEqual({ ok: false, text: expect.stringContaining('loop.limitUntil') })
    expect((await onScreen(task)).ok).toBe(false)
  })

  test('for a loop that fails before the first request', async () => {
    const shop = await site()
    const task = { steps: account(shop).toSpliced(1, 1), flow: [{ forEach: 'step.id', as: 'item', do: ['order'] }] }
    await expect(shop.onScreen(task)).rejects.toThrow('step.id is not a list')
    expect(shop.asked).toEqual(['create', 'delete/a7'])
    expect((await shop.inTerminal(task)).ok).toBe(false)
  })

  test('for a redirect that asks for a new login', async () => {
    const { step, onScreen, asked } = await site({ order: 302 })
    const steps = [step('login', { once: 'user' }), step('order')]
    const { ok } = await onScreen({ steps, relogin: { status: 302 }, transport: { follow: true } })
    expect([ok, asked]).toEqual([false, ['login', 'order', 'login', 'order']])
  })
})

test('a try begins with the scenario that fills a queue, and a taker alone says why it stops', async () => {
  const { step, asked, onScreen, inTerminal } = await site()
  const load = { users: 1, iterations: 1 }
  const clerks = { load, steps: [step('ship', {}, '/{{step.t}}')], flow: [{ take: 'q', as: 't', wait: '10m' }, 'ship'] }
  const customers = {
    load,
    steps: [step('order', { extract: { token: '$.access_token' } })],
    flow: [{ pauseUntil: '1h' }, 'order', { put: 'q', value: '{{step.token}}' }],
  }
  const both = await inTerminal({ load: undefined, scenarios: { clerks, customers } })
  expect([both.ok, asked]).toEqual([true, ['order', `ship/${ACCESS_TOKEN}`]])
  expect(both.text).not.toContain(ACCESS_TOKEN)
  const task = await prepared(requireTaskSpec({ scenarios: { clerks, customers } }))
  const scenarios = workloadsIn(task.spec)
  const shown = await tryForScreen(
    { ...task, spec: scenarios[0].spec },
    entries.process,
    [],
    giversOf(scenarios, 'clerks'),
  )
  expect(shown).toMatchObject({ ok: true, steps: [{ name: 'ship' }] })
  expect(giversOf(scenarios, 'customers')).toEqual([])
  expect(await onScreen(clerks)).toMatchObject({ steps: [], emptyQueue: 'q' })
  expect((await inTerminal(clerks)).text).toContain('queue.tryEmpty')
})
