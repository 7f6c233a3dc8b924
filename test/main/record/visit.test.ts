import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { Visit } from '../../../src/main/record/visit.ts'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { stepsIn } from '../../../src/shared/task/steps/flow.ts'
import { plannedTask } from '../../../src/shared/task/upkeep/test-plan.ts'
import { closing } from '../../support/closing.ts'
import { startNotesApp } from '../../support/notes-app.ts'
import { visitNotes } from '../../support/notes-visit.ts'
import { TIMEOUT } from '../../support/until.ts'

/** A visit to the notes app that has been recorded, and its events. */
async function recordedVisit() {
  const app = closing(await startNotesApp())
  const changed = vi.fn()
  const visit = new Visit('', { insecure: false, changed })
  visit.read(await visitNotes(app.url))
  return { app, visit, changed }
}

async function correlated(visit: Visit, input = {}) {
  visit.correlate(input)
  await vi.waitFor(() => expect(visit.view.state).not.toBe('correlating'), TIMEOUT)
  return visit.view
}

test('shows the recorded requests, and then their values', async () => {
  const { app, visit } = await recordedVisit()
  expect(visit.view).toMatchObject({ url: `${app.url}/login`, state: 'recorded', user: 'ada', sent: 0, isFull: false })
  expect(visit.view.requests).toHaveLength(8)
  expect(visit.view.requests[1]).toEqual({ method: 'POST', url: `${app.url}/login`, status: 302 })
  expect(visit.origins).toEqual([app.url])

  const { state, result, sent } = await correlated(visit, { user: { name: 'bob', password: 'builder 42&x' } })
  expect({ state, sent }).toEqual({ state: 'ready', sent: 8 })
  expect(result).toMatchObject({ steps: 8, leftOut: 0, different: [], users: ['ada', 'bob'] })
  expect(result!.review.map(({ name, origin, as, places }) => [name, origin, as, places.length])).toEqual([
    ['token', 'extracted', 'found', 2],
    ['user', 'user', 'found', 1],
    ['pass', 'password', 'found', 1],
    ['title', 'typed', 'found', 1],
    ['text', 'typed', 'found', 1],
    ['note_id', 'extracted', 'found', 3],
    ['x-csrf', 'extracted', 'found', 1],
    ['version', 'extracted', 'found', 1],
    ['text', 'typed', 'found', 1],
    ['at', 'time', 'found', 1],
  ])
  expect(JSON.stringify(visit.view)).not.toMatch(/lovelace|builder/)
})

test('applies the chosen source of each value, without sending anything again', async () => {
  const { app, visit } = await recordedVisit()
  const { result } = await correlated(visit)
  const sent = app.notes().length
  const idOf = (name: string) => result!.review.find((item) => item.name === name)!.id
  visit.choose(idOf('title'), 'data')
  visit.choose(idOf('text'), 'fixed')
  expect(visit.view.result!.review.map(({ as }) => as).filter((as) => as !== 'found')).toEqual(['data', 'fixed'])
  expect(app.notes()).toHaveLength(sent)

  const spec = visit.task()
  expect(spec.data!['users']).toMatchObject({
    columns: ['name', 'password', 'title'],
    secret: ['password'],
    content: 'name,password,title\nada,lovelace-1815,Of the {{day}}\n',
  })
  const ran = await executeOnce(spec, [])
  expect(ran.steps!.filter(({ ok }) => !ok)).toEqual([])
  expect(app.notes().at(-1)).toMatchObject({ user: 'ada', title: 'Of the {{day}}' })

  expect(() => visit.choose(idOf('pass'), 'fixed')).toThrow('The value of "pass" cannot be written in this way.')
  expect(() => visit.choose('99', 'fixed')).toThrow('The recording has no value "99".')
})

test('can send the requests again after a refused login', async () => {
  const { app, visit } = await recordedVisit()
  const refused = await correlated(visit, { user: { name: 'bob', password: 'guess' } })
  expect(refused).toMatchObject({
    state: 'recorded',
    problem: { message: 'The login as bob did not work a second time. Nothing else was sent.' },
  })
  expect(app.notes()).toHaveLength(1)
  expect(await correlated(visit)).toMatchObject({ state: 'ready', result: { users: ['ada'] } })
  expect(visit.view.problem).toBeUndefined()
})

test('a recording without requests cannot become a task', () => {
  const visit = new Visit('http://127.0.0.1/', { insecure: false, changed: () => undefined })
  visit.read({ log: { entries: [] } })
  expect(visit.view).toMatchObject({
    state: 'failed',
    problem: { message: 'The recording contains no request that a load test can send.' },
  })
  expect(() => visit.correlate({})).toThrow('The requests cannot be sent now.')
})

test('ends at the first page without a response', async () => {
  const { app, visit } = await recordedVisit()
  app.close()
  expect(await correlated(visit)).toMatchObject({
    state: 'recorded',
    sent: 0,
    problem: { message: `There was no response when GET ${app.url}/login was sent again.` },
  })
})

test('the review sets the accounts and switches checks off', async () => {
  const { visit } = await recordedVisit()
  expect(() => visit.setAccounts('eve,apple-1')).toThrow('not ready')
  const { result } = await correlated(visit)
  visit.setAccounts('eve,apple-1\nmax,apple-2')
  for (const { id } of result!.outline![1]!.checks) visit.switchCheck(id, false)
  expect(visit.task().steps![1]!.checks).toEqual(['status == 302'])
  expect(visit.task().data!['users']).toMatchObject({
    mode: 'user',
    content: 'name,password\neve,apple-1\nmax,apple-2\n',
  })
  expect(JSON.stringify(visit.view)).not.toContain('apple')
  expect(() => visit.switchCheck('99-0', false)).toThrow('no check')
  visit.setAccounts('')
  expect(visit.view.result!.users).toEqual(['ada'])
})

describe('dropping steps', () => {
  const droppedIn = (visit) => visit.view.result.outline.flatMap(({ isDropped }, i) => (isDropped ? [i + 1] : []))
  async function reviewed() {
    const recorded = await recordedVisit()
    await correlated(recorded.visit)
    return recorded
  }

  test('a step goes with those that need it, and comes back with those that it needs', async () => {
    const { app, visit } = await reviewed()
    const whole = visit.task()
    expect(visit.view.result.outline[1].beginsSession).toBe(true)
    expect(visit.view.result.outline[4].neededBy).toEqual({ steps: [6, 7, 8], values: ['note_id'] })
    visit.switchStep(5, false)
    expect(droppedIn(visit)).toEqual([5, 6, 7, 8])
    expect(visit.view.result.outline[5].droppedWith).toBe(5)
    expect(visit.view.result.review.map(({ name }) => name)).toEqual(['token', 'user', 'pass'])
    const saved = app.notes().length
    expect((await executeOnce(visit.task(), [])).steps.map(({ ok }) => ok)).toEqual([true, true, true, true])
    expect(app.notes()).toHaveLength(saved)
    visit.switchStep(8, true)
    expect(visit.task()).toEqual(whole)
  })

  test('a value that is sent as recorded needs no step, and choosing its source brings that back', async () => {
    const { visit } = await reviewed()
    const { id } = visit.view.result.review.find(({ name }) => name === 'version')
    visit.choose(id, 'fixed')
    visit.switchStep(7, false)
    expect(droppedIn(visit)).toEqual([7])
    visit.choose(id, 'found')
    expect(droppedIn(visit)).toEqual([])
  })

  test('whichever steps are dropped, the task is valid and has the steps and checks of the review', async () => {
    const { visit } = await reviewed()
    const switches = fc.array(fc.tuple(fc.integer({ min: 1, max: 8 }), fc.boolean()), { maxLength: 4 })
    await fc.assert(
      fc.asyncProperty(switches, async (all) => {
        for (const [step, isOn] of all)
          try {
            visit.switchStep(step, isOn)
          } catch (error) {
            expect(error.message).toContain('no step would remain')
          }
        const shown = visit.view.result.outline.filter(({ isDropped }) => !isDropped)
        const { steps, flow } = visit.task()
        expect(steps.map(({ name, checks }) => [name, checks.slice(1)])).toEqual(
          shown.map(({ name, checks }) => [name, checks.flatMap(({ check, isOn }) => (isOn ? [check] : []))]),
        )
        expect(stepsIn(flow)).toEqual(shown.map(({ name }) => name))
        expect(() =>
          plannedTask(visit.task(), { users: 3, duration: '1m', loginOnce: true }, visit.reloads),
        ).not.toThrow()
      }),
      { numRuns: 8, seed: 1 },
    )
  })

  test('the last step stays', async () => {
    const { visit } = await reviewed()
    for (const step of [8, 7, 6, 5, 4, 3, 2]) visit.switchStep(step, false)
    expect(() => visit.switchStep(1, false)).toThrow('no step would remain')
    expect(() => visit.switchStep(9, false)).toThrow('The recording has no step 9.')
    expect(visit.task().steps).toHaveLength(1)
  })
})

test('keeps the fields of the review one by one', async () => {
  const { visit } = await recordedVisit()
  visit.keepDraft({ plan: { name: 'Notes', users: '3' }, replaced: 'old' })
  visit.keepDraft({ plan: { users: 'many' } })
  expect((await correlated(visit)).draft).toEqual({ plan: { name: 'Notes', users: 'many' }, replaced: 'old' })
})
