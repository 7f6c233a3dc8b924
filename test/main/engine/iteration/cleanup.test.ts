import { describe, expect, it } from 'vitest'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { ALL, LIMITS, runUsers, simulateUsers, step, type Seen } from '../../../support/simulated-users.ts'

const post = (name: string, more: object = {}, query = '') => {
  const { request, ...rest } = step(name, more, query)
  return { ...rest, request: { ...request, method: 'POST' } }
}
const create = (name = 'create', value = 'id', more: object = {}) =>
  post(name, { extract: { [value]: '$.id' }, ...more })
const remove = (name = 'delete', value = 'id', more: object = {}) =>
  post(name, { cleanup: true, ...more }, `&id={{step.${value}}}`)
const login = step('login', { once: 'user', extract: { token: '$.token' } })
const logout = step('logout', { once: 'leave' })
const auth = { type: 'bearer', token: '{{step.token}}' }
const once = { users: 1, iterations: 1 }
const items = [create(), step('read', { thinkTime: '1m' }), remove()]

/** A target whose steps named `create…` add a record, and `delete…` remove one. @param fails null breaks the connection. */
function target(fails: (seen: Seen, count: number) => number | null | undefined | false = () => false) {
  const [records, counts] = [new Set<string>(), new Map<string, number>()]
  let lastId = 0
  const answer = (seen: Seen) => {
    counts.set(seen.step, (counts.get(seen.step) ?? 0) + 1)
    const status = fails(seen, counts.get(seen.step)!)
    if (status === null || status) return status === null ? null : { status }
    if (seen.step.startsWith('delete')) return { status: records.delete(idOf(seen)) ? 200 : 404 }
    if (!seen.step.startsWith('create')) return { body: `{"token":"t${seen.at}","id":"other","ids":["a","b","c"]}` }
    records.add(String(++lastId))
    return { body: `{"id":${lastId}}` }
  }
  return { records, answer }
}

const idOf = ({ text }: Seen): string => /&id=(\w*)/.exec(text)?.[1] ?? ''
const story = (seen: Seen[]): string => seen.map((one) => one.step + idOf(one)).join(' ')
const missedIn = ({ aggregate }: Awaited<ReturnType<typeof runUsers>>): number =>
  aggregate.figures.sent().missedCleanups ?? 0

/** One iteration, in which the `nth` request of a step fails. */
async function failing(name: string, task: object, nth = 1, status: number | null = 500) {
  const run = await runUsers(
    { load: once, ...task },
    target((one, count) => one.step === name && count === nth && status).answer,
  )
  return [story(run.seen), missedIn(run)]
}

describe('after a failure', () => {
  it.each([
    { users: 5, duration: '6s' },
    { rate: 10, duration: '6s' },
    { rate: 10, users: 20, duration: '6s' },
  ])('no record stays: %j', async (load) => {
    const { records, answer } = target(({ step: name }, count) => name === 'read' && count % 5 === 0 && 500)
    const run = await runUsers({ load, steps: [create(), step('read', { thinkTime: '500ms' }), remove()] }, answer)
    expect([records.size, missedIn(run), run.of('create').length, run.of('delete').length]).toEqual([0, 0, 60, 60])
    expect(run.aggregate.ledger()).toMatchObject({ completed: 60, failed: 12 })
  })

  it.each(['stop', 'next-iteration', 'stop-user'])(
    'the steps follow at once, and before the logout: %s',
    async (onFailure) => {
      const steps = [login, create(), step('read', { onFailure, thinkTime: '1m' }), remove(), logout]
      const { seen } = await runUsers({ load: once, steps }, target(({ step: name }) => name === 'read' && 500).answer)
      expect([story(seen), seen[3]!.at - seen[2]!.at]).toEqual(['login create read delete1 logout', 10])
    },
  )

  const family = [
    create('createP', 'p'),
    step('read'),
    create('createC', 'c'),
    step('change'),
    remove('deleteC', 'c'),
    remove('deleteP', 'p'),
  ]
  it.each([
    ['createP', 'createP', 0],
    ['read', 'createP read deleteP1', 0],
    ['createC', 'createP read createC deleteP1', 0],
    ['change', 'createP read createC change deleteC2 deleteP1', 0],
    ['deleteC', 'createP read createC change deleteC2 deleteP1', 1],
  ])('of %s, only those with values run', async (name, ...expected) => {
    expect(await failing(name, { steps: family })).toEqual(expected)
    expect(
      await failing(name, { steps: family, flow: [{ transaction: 'all', do: family.map((one) => one.name) }] }),
    ).toEqual(expected)
  })

  it('of a check, the extracted id counts', async () => {
    expect(await failing('', { steps: [create('create', 'id', { checks: ['status == 201'] }), remove()] })).toEqual([
      'create delete1',
      0,
    ])
  })

  it.each([
    ['the record that was in the way', '$.id', { status: 409, body: '{"id":7}' }, 0],
    ['the default of a failed request', '$.id or "7"', { status: 500 }, 0],
    ['the default of a request without a response', '$.id or "7"', null, 1],
  ])('%s is not removed', async (_, id, answer, missed) => {
    const run = await runUsers({ load: once, steps: [post('create', { extract: { id } }), remove()] }, () => answer)
    expect([story(run.seen), missedIn(run)]).toEqual(['create', missed])
  })

  it('a record whose id was not found counts as missed', async () => {
    expect(await failing('', { steps: [post('create', { extract: { id: '$.key' } }), remove()] })).toEqual([
      'create',
      1,
    ])
  })

  it('so does one whose id a later step has lost', async () => {
    const steps = [create(), step('read', { extract: { id: '$.id' } }), remove()]
    expect(await failing('read', { steps })).toEqual(['create read', 1])
  })

  it('a session that each iteration opens is removed', async () => {
    const steps = [create('login'), step('read'), remove('logout')]
    expect(await failing('read', { steps })).toEqual(['login read logoutother', 0])
  })

  it('a creation without a response counts as missed', async () => {
    expect(await failing('create', { steps: items }, 1, null)).toEqual(['create', 1])
  })

  it('a step without its values is skipped in its place, without an error', async () => {
    const steps = [create('create', 'id', { onFailure: 'continue' }), remove(), step('last')]
    const run = await runUsers({ load: once, steps }, target(({ step: name }) => name === 'create' && 500).answer)
    expect([story(run.seen), run.aggregate.ledger().failed]).toEqual(['create last', 0])
  })

  it('a value is not used if a skipped step was to replace it', async () => {
    const two = [create('createA'), step('read'), remove('deleteA'), create('createB'), remove('deleteB')]
    expect(await failing('read', { steps: two })).toEqual(['createA read deleteA1', 0])
    const listed = [step('list', { extract: { id: '$.id' } }), step('read'), create(), remove()]
    expect(await failing('read', { steps: listed })).toEqual(['list read', 1])
    const kept = [create(), step('read'), step('again', { extract: { id: '$.id or keep' } }), remove()]
    expect(await failing('read', { steps: kept })).toEqual(['create read delete1', 0])
  })

  it('a header may have an older value', async () => {
    const { request, ...rest } = remove()
    const steps = [
      post('create', { extract: { id: '$.id', etag: '$.id' } }),
      step('read'),
      step('change', { extract: { etag: '$.id' } }),
      { ...rest, request: { ...request, headers: { 'if-match': '{{step.etag}}' } } },
    ]
    expect(await failing('read', { steps })).toEqual(['create read delete1', 0])
  })

  it('the user still waits out the remaining pauses', async () => {
    const steps = [create(), step('read'), remove('delete', 'id', { thinkTime: '1s' })]
    const { of } = await runUsers(
      { load: { users: 1, iterations: 2 }, steps },
      target(({ step: name }) => name === 'read' && 500).answer,
    )
    expect(of('create').map(({ at }) => at)).toEqual([0, 1030])
  })
})

describe('in a flow', () => {
  const steps = [create(), step('read'), remove()]
  const list = step('list', { extract: { ids: '$.ids' } })

  it('nothing runs from a branch that was not taken', async () => {
    const branch = (name: string) => [
      create(`create${name}`),
      step(`read${name}`),
      remove(`delete${name}`),
      post(`reset${name}`, { cleanup: true }),
    ]
    const branches = [branch('A'), branch('B')]
    const flow = [{ choose: branches.map((one) => ({ do: one.map(({ name }) => name) })) }]
    const { seen } = await runUsers(
      { load: { users: 1, iterations: 20 }, steps: branches.flat(), flow },
      target((one) => one.step.startsWith('read') && 500).answer,
    )
    expect(story(seen).replace(/create(.) read\1 delete\1\d+ reset\1 ?/g, '$1')).toMatch(/^(?=.*A)(?=.*B)[AB]{20}$/)
    expect(await failing('first', { steps: [step('first'), ...branches.flat()], flow: ['first', ...flow] })).toEqual([
      'first',
      0,
    ])
  })

  it.each([
    ['read', 'create read delete1 create read delete2'],
    ['create', 'create read delete1 create'],
  ])('a loop ends with the round in which %s fails', async (name, expected) => {
    expect(await failing(name, { steps, flow: [{ repeat: 5, do: ['create', 'read', 'delete'] }] }, 2)).toEqual([
      expected,
      0,
    ])
  })

  it('the value of the last round is not used again', async () => {
    const flow = ['list', { forEach: 'step.ids', as: 'one', do: ['read', 'create', 'delete'] }]
    expect(await failing('read', { steps: [list, ...steps], flow }, 2)).toEqual(['list read create delete1 read', 0])
  })

  it('nor that of the last iteration', async () => {
    const flow = ['read', { set: 'own', value: 'x{{seq}}' }, 'delete']
    const task = { load: { users: 1, iterations: 2 }, steps: [step('read'), remove('delete', 'own')], flow }
    expect((await failing('read', task, 2))[0]).toBe('read deletex1 read')
  })

  it.each([
    ['create', 3, 'create read create read create delete1 delete2', 0],
    ['read', 2, 'create read create read delete1 delete2', 0],
    ['delete', 1, 'create read create read create read delete1 delete2 delete3', 1],
  ])('a collected list is removed after a failure of %s', async (name, nth, ...expected) => {
    const flow = [
      { set: 'ids', value: '[]' },
      { repeat: 3, do: ['create', 'read', { append: 'step.ids', value: '{{step.id}}' }] },
      { forEach: 'step.ids', as: 'one', do: ['delete'] },
    ]
    expect(await failing(name, { steps: [create(), step('read'), remove('delete', 'one')], flow }, nth)).toEqual(
      expected,
    )
  })

  it('a condition counts only if its value is known', async () => {
    const flow = ['create', 'read', { if: 'step.id exists', do: ['delete'] }]
    expect(await failing('read', { steps, flow })).toEqual(['create read delete1', 0])
    const owned = [list, step('owner', { extract: { owner: '$.id' } }), remove('delete', 'one')]
    const guarded = [
      'list',
      { forEach: 'step.ids', as: 'one', do: ['owner', { if: 'step.owner != "admin"', do: ['delete'] }] },
    ]
    expect((await failing('owner', { steps: owned, flow: guarded }))[0]).toBe('list owner')
  })

  describe('a block whose condition needs a skipped step', () => {
    const state = step('state', { extract: { state: '$.id' } })

    it('counts its cleanup as missed', async () => {
      const flow = ['create', 'read', 'state', { if: 'step.state != "paid"', do: ['delete'] }]
      expect(await failing('read', { steps: [state, ...steps], flow })).toEqual(['create read', 1])
      expect(await failing('read', { steps: [state, ...steps], flow: [...flow, 'delete'] })).toEqual([
        'create read delete1',
        0,
      ])
    })

    it.each([
      { if: 'step.state exists', do: ['create'] },
      { while: 'step.state == "other"', limit: 1, do: ['create'] },
    ])('does not leave the id that it was to replace: %j', async (block) => {
      const all = [step('list', { extract: { id: '$.id' } }), state, ...steps]
      const flow = ['list', 'read', 'state', block, 'delete']
      expect(await failing('read', { steps: all, flow })).toEqual(['list read', 1])
    })
  })

  it('the id in a refusal is not collected', async () => {
    const flow = [
      { set: 'ids', value: '[]' },
      { repeat: 2, do: ['create', { append: 'step.ids', value: '{{step.id}}' }] },
      { forEach: 'step.ids', as: 'one', do: ['delete'] },
    ]
    let count = 0
    const { seen } = await runUsers({ load: once, steps: [create(), remove('delete', 'one')], flow }, () => ({
      status: ++count === 2 ? 409 : 200,
      body: `{"id":${count}}`,
    }))
    expect(story(seen)).toBe('create create delete1')
  })

  it('the id of the login is not used for a record that was not created', async () => {
    const { request, ...rest } = post('delete', { cleanup: true })
    const byPath = { ...rest, request: { ...request, url: request.url.replace('?', '/{{step.id}}?') } }
    const all = [{ ...login, extract: { id: '$.id' } }, step('read'), create(), byPath]
    const flow = ['read', { if: 'step.id == "none"', do: ['create'] }, 'delete']
    expect(await failing('', { steps: all, flow })).toEqual(['login read', 0])
    expect((await failing('read', { steps: all, flow: ['create', 'read', 'delete'] }))[0]).toBe('login create read 1')
  })

  it('a loop at its limit is followed by the cleanup', async () => {
    const flow = ['create', { until: 'step.id == 0', limit: 2, do: ['read'] }, 'delete']
    expect(await failing('', { steps, flow })).toEqual(['create read read delete1', 0])
  })

  it('parallel steps are awaited, and skipped one by one', async () => {
    const both = (onFailure: string) => [
      create('createA', 'a', { onFailure }),
      create('createB', 'b'),
      remove('deleteA', 'a'),
      remove('deleteB', 'b'),
    ]
    const flow = [{ parallel: ['createA', 'createB'] }, { parallel: ['deleteA', 'deleteB'] }]
    for (const onFailure of ['stop', 'continue'])
      expect(await failing('createA', { steps: both(onFailure), flow })).toEqual(['createA createB deleteB1', 0])
  })

  it('a step may use a value that only some paths extract', async () => {
    expect(
      await failing('', {
        steps: [create(), step('read', { extract: { none: '$.none or keep' } }), remove()],
        flow: ['read', { if: 'step.none exists', do: ['create'] }, 'delete'],
      }),
    ).toEqual(['read', 0])
  })
})

describe('with relogin', () => {
  const task = { auth, relogin: { status: 401 }, steps: [login, create(), step('read'), remove()] }
  const storyWith = async (fails: Parameters<typeof target>[0], more = {}) => {
    const run = await runUsers({ load: once, ...task, ...more }, target(fails).answer)
    return [story(run.seen), missedIn(run)]
  }

  it('an expired login is renewed', async () => {
    const fails = ({ step: name }: Seen, count: number) =>
      name === 'read' ? 500 : name === 'delete' && count === 1 && 401
    expect(await storyWith(fails)).toEqual(['login create read delete1 login delete1', 0])
    expect(await storyWith(({ step: name }) => name === 'read' && 500, { relogin: { after: '25ms' } })).toEqual([
      'login create read login delete1',
      0,
    ])
  })

  it('a failed login is tried once more', async () => {
    const failsAt =
      (...logins: number[]) =>
      ({ step: name }: Seen, count: number) =>
        name === 'read' ? 401 : name === 'login' && logins.includes(count) && 500
    expect(await storyWith(failsAt(2))).toEqual(['login create read login login delete1', 0])
    expect(await storyWith(failsAt(2, 3))).toEqual(['login create read login login', 1])
  })
})

describe('after a stop', () => {
  const load = { users: 5, duration: '1h' }
  async function stopped(task: object, msOf: (step: string) => number = () => 10) {
    const { records, answer } = target()
    const run = await simulateUsers({ load, ...task }, answer, () => msOf(run.seen.at(-1)!.step))
    ;(await run.addNode()).stop(1000, 5000)
    run.finish()
    return { ...run, left: records.size, missed: missedIn(run) }
  }

  it('users end their pause, clean up and log out', async () => {
    const { seen, left, missed, aggregate, samples } = await stopped({ steps: [login, ...items, logout] })
    expect([left, missed, samples.length]).toEqual([0, 0, 7])
    expect(story(seen.filter(({ user }) => user === 1))).toBe('login create read delete1 logout')
    expect(aggregate.ledger()).toMatchObject({ started: 5, cancelled: 5 })
  })

  it('a creation is awaited, and a read is not', async () => {
    const slowCreate = await stopped({ steps: items }, (name) => (name === 'create' ? 15_000 : 10))
    expect([slowCreate.left, slowCreate.missed, slowCreate.of('read').length]).toEqual([0, 0, 0])
    const slowRead = await stopped({ steps: items }, (name) => (name === 'read' ? 500_000 : 10))
    expect([slowRead.left, slowRead.missed, slowRead.samples.length]).toEqual([0, 0, 7])
  })

  it.each([
    ['create', 21],
    ['delete', 36],
  ])('a %s that hangs counts as missed, in bounded time', async (hanging, seconds) => {
    const { missed, samples } = await stopped({ steps: items }, (name) => (name === hanging ? 500_000 : 10))
    expect([missed, samples.length]).toEqual([5, seconds])
  })

  it('a crowd cleans up in waves', async () => {
    const { of, left } = await stopped({ load: { ...load, users: 200 }, steps: items })
    const waves = [...Map.groupBy(of('delete'), ({ at }) => at).values()].map(({ length }) => length)
    expect([left, Math.max(...waves)]).toEqual([0, 20])
  })
})

it.each([
  { load: { users: 5, duration: '2s', cutOff: true }, steps: items },
  {
    load: { users: 5, duration: '2s' },
    steps: items,
    flow: ['create', { pause: '1500ms' }, { pauseUntil: '1s', every: '5s' }, 'read', 'delete'],
  },
  {
    load: { users: 5, duration: '2s' },
    rateLimits: { slow: { rate: '1/s' } },
    steps: [create(), remove('delete', 'id', { rateLimit: 'slow' })],
  },
])('the end of the load leaves no record (%#)', async (task) => {
  const { records, answer } = target()
  const run = await runUsers(task, answer)
  expect([records.size, missedIn(run), run.of('delete').length]).toEqual([0, 0, run.of('create').length])
  expect(run.of('delete').at(-1)!.at).toBeLessThan(2200)
})

it.each([
  { load: { users: 2, duration: '20s' }, steps: [login, ...items, logout] },
  { load: { users: 2, rate: 1, duration: '20s' }, steps: [login, ...items] },
])('a user that moves cleans up first (%#)', async (task) => {
  const { records, answer } = target()
  const run = await simulateUsers(task, answer)
  ;(await run.addNode([{ from: 0, to: 0.5 }])).setShare([], 5000, LIMITS)
  ;(await run.addNode([{ from: 0.5, to: 1 }])).setShare(ALL, 5000, LIMITS)
  run.finish()
  expect([records.size, missedIn(run), run.of('delete').length]).toEqual([0, 0, run.of('create').length])
})

it('what the warm-up leaves behind counts', async () => {
  const load = { users: 1, warmup: '2s', duration: '1s' }
  const steps = [create(), remove('delete', 'id', { thinkTime: '500ms' })]
  expect((await failing('delete', { load, steps }))[1]).toBe(1)
})

it.each([
  [{ steps: [step('read'), post('delete', { cleanup: true, once: 'leave' })] }, /no part of each iteration/],
  [{ steps: [step('read'), post('delete', { cleanup: true })], stepOrder: 'weighted' }, /only one step/],
])('is refused where there is no iteration to clean up after (%#)', (task, message) => {
  expect(parseTaskSpec({ load: once, ...task })).toMatchObject({
    problems: [{ path: 'steps[1].cleanup', message: expect.stringMatching(message) }],
  })
})
