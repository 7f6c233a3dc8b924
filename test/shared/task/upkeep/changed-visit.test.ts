import { expect, test } from 'vitest'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { logInOnce } from '../../../../src/shared/task/upkeep/login-once.ts'
import { mergeRecording, transactionChanges } from '../../../../src/shared/task/upkeep/merge-recording.ts'
import type { Merged } from '../../../../src/shared/task/upkeep/merge-types.ts'
import { edited, recording, SITE, stepNamed, type Clicks, type Sent } from './recordings.ts'

const call = (line: string): Sent[] => [{ line, sends: { headers: { authorization: 'Bearer {{step.token}}' } } }]
const form = { user: '{{users.name}}', password: '{{users.password}}' }
const WORK = { Search: call('GET /search'), Save: call('POST /notes') }
const visit = (work: Clicks = WORK, fields = {}): TaskSpec =>
  recording(
    {
      In: [{ line: 'POST /login', sends: { form }, extract: { token: '$.token' } }],
      ...work,
      Out: call('POST /logout'),
    },
    fields,
  )
const { task } = logInOnce(visit(WORK, { load: { users: 1, duration: '1m' } }))!
const moved = (recorded: TaskSpec): TaskSpec =>
  edited(recorded, ['/login', '/session'], ['/logout', '/signout'], ['$.token', '$.access'], ['"user":', '"email":'])
const sent = ({ task: { steps } }: Merged): string =>
  steps!.map(({ request, once = '' }) => `${request.url.replace(SITE, '')} ${once}`.trim()).join()
const warnings = ({ notes }: Merged): string => notes.flatMap(({ text, isWarning }) => (isWarning ? [text] : [])).join()

test('a login and a logout that run once follow to other paths, with their thresholds and the name of the token', () => {
  const thresholds = ['"POST /login": p95<1s']
  const merged = mergeRecording({ ...task, thresholds }, moved(visit()), { as: 'version' })
  expect(sent(merged)).toBe('/session user,/search,/notes,/signout leave')
  expect(merged.task.thresholds).toEqual(thresholds)
  expect(merged.task.steps![0]).toMatchObject({
    extract: { token: '$.access' },
    request: { form: { email: form.user } },
  })
})

test('a login and a logout of another kind run once too', () => {
  const recorded = edited(
    moved(visit()),
    [`${SITE}/session`, 'https://id.example/session'],
    [`${SITE}/signout`, 'https://id.example/signout'],
  )
  expect(sent(mergeRecording(task, recorded, { as: 'version' }))).toBe(
    'https://id.example/session user,/search,/notes,https://id.example/signout leave',
  )
})

test('further steps that need another login bring it once, with a warning', () => {
  const merged = mergeRecording(task, moved(visit({ Stats: call('GET /stats') })), { as: 'steps' })
  expect(sent(merged)).toBe('/login user,/session user,/search,/notes,/stats,/logout leave')
  expect(warnings(merged)).toContain('logs in with POST /session')
})

test.each(['steps', 'version'] as const)('new steps send the token that the task renews: %s', (as) => {
  const renew = {
    name: 'renew',
    request: { method: 'POST', url: `${SITE}/renew`, headers: {} },
    extract: { token: '$.next' },
  }
  const own = edited({ ...task, steps: task.steps!.toSpliced(1, 0, renew), flow: ['renew', ...task.flow!] })
  const merged = mergeRecording(own, visit({ ...WORK, Stats: call('GET /stats') }), { as })
  expect(stepNamed(merged.task, 'GET /stats').request.headers).toEqual({ authorization: 'Bearer {{step.token}}' })
})

test('a choice by name means the transaction of the task, also if a new one has that name', () => {
  const changes = transactionChanges(task, visit({ Search: WORK.Search, Save: call('PUT /folders'), Add: WORK.Save }))
  expect(changes.slice(2, 4).map(({ id, state }) => `${id} ${state}`)).toEqual(['Save 2 new', 'Save same'])
})

test('another order is named', () => {
  const merged = mergeRecording(task, visit({ Save: WORK.Save, Search: WORK.Search }), { as: 'version' })
  expect(warnings(merged)).toContain('its order: Search, Save. The recording has another: Save, Search.')
})

test('a scenario with a rate that takes the accounts of other users gets a warning', () => {
  expect(warnings(mergeRecording(task, visit(), { as: 'scenario', name: 'Readers' }))).toContain(
    'uses all rows of users',
  )
})
