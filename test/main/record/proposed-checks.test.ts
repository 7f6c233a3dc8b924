import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { NO_ERROR_BOX } from '../../../src/main/record/proposed-checks.ts'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

const LONG = '<p>row</p>'.repeat(3000)
const passes = async (spec: TaskSpec) => (await executeOnce(spec, [])).steps!.every(({ ok }) => ok)

/** Records and replays one request, to which the site gives these answers in turn. */
async function recordSave(...answers: unknown[]) {
  const site = await startSite(() => {
    const answer = answers.shift()
    return typeof answer === 'string' ? { html: answer } : { json: answer }
  })
  const visitor = new Visitor()
  await visitor.send('POST', `${site}/save`, { form: { note: 'Milk' } })
  return correlateRecording(readRecording(visitor.har), { play: createPlayer() })
}

test.each([
  ['$.success == true', { message: LONG, success: true }, { success: false, error: 'denied' }],
  ['$.status == "ok"', { status: 'ok' }, { status: 'busy' }],
  ['$.code == 0', { code: 0 }, { code: 4001 }],
  ['$.errors[0] not exists', { data: { n: 1 }, errors: [] }, { data: null, errors: [{ message: 'No' }] }],
  ['$[*].errors not exists', [{ data: { n: 1 } }], [{ data: { n: 1 } }, { errors: [{ message: 'No' }] }]],
  ['body contains "class=\\"alert alert-success\\""', `${LONG}<p class="alert alert-success">`, LONG],
  [NO_ERROR_BOX, LONG, `${LONG}<p class="alert alert-danger">`],
])('a refusal with status 200 fails the proposed check %s', async (check, saved, refused) => {
  const { spec } = taskOf(await recordSave(saved, saved, saved, refused))
  expect(spec.steps![0]!.checks).toContain(check)
  expect([await passes(spec), await passes(spec)]).toEqual([true, false])
})

test('a check that is switched off stays in the review, but not in the task', async () => {
  const correlated = await recordSave({ ok: true }, { ok: true })
  const [check] = taskOf(correlated).outline[0]!.checks
  const { spec, outline } = taskOf(correlated, { checksOff: new Set([check!.id]) })
  expect(outline[0]!.checks).toEqual([{ ...check, isOn: false }])
  expect(spec.steps![0]!.checks).toEqual(['status == 200'])
})

test('proposes no sign that the replay lacks, and no field of a row', async () => {
  const rows = { text: LONG, rows: [{ success: true }] }
  expect(taskOf(await recordSave({ ...rows, status: 'ok' }, rows)).outline[0]!.checks).toEqual([])
})

test('a task does not pass if the site has already refused to save in the replay', async () => {
  const refused = { message: LONG, success: false }
  const { spec, outline, different } = taskOf(await recordSave({ message: LONG, success: true }, refused, refused))
  expect(different).toHaveLength(1)
  expect(outline[0]!.checks).toMatchObject([{ check: '$.success == true', failedInReplay: true }])
  expect(await passes(spec)).toBe(false)
})

test('pages between login and logout check that the user is still logged in', async () => {
  const site = await startSite(({ asked, path }) => {
    if (asked === 'POST /') return { to: '/home' }
    if (path === '/home') return { html: '<a href="/wiki?id=start&amp;do=logout">Leave</a>' }
    return { html: path === '/' ? '<input type="password">' : 'Text' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const form = { user: visitor.type('user', 'ada'), password: visitor.type('password', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form })
  for (const path of ['/home', '/print', '/wiki?do=logout']) await visitor.send('GET', `${site}${path}`)
  const { outline } = await playAsBob(visitor)
  expect(outline.map(({ checks }) => checks.find(({ kind }) => kind === 'loggedIn')?.check)).toEqual([
    undefined,
    undefined,
    'body contains "do=logout"',
    'body not matches "type=.?password"',
    undefined,
  ])
})
