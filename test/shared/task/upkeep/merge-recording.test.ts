import { describe, expect, it } from 'vitest'
import { parseWrittenTask } from '../../../../src/shared/environments/written-task.ts'
import { executedParts } from '../../../../src/shared/task/scenarios/scenario-parts.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { Task, TaskSpec } from '../../../../src/shared/task/task.ts'
import { logInOnce } from '../../../../src/shared/task/upkeep/login-once.ts'
import { mergeRecording, placesIn, transactionChanges } from '../../../../src/shared/task/upkeep/merge-recording.ts'
import type { Merged, RecordedResponses } from '../../../../src/shared/task/upkeep/merge-types.ts'
import { transactionsIn } from '../../../../src/shared/task/steps/flow.ts'
import { edited, LOGIN, LOGOUT, newIssue, recording, SITE, stepNamed, VISIT, type Clicks } from './recordings.ts'

const USERS = { load: { users: 5, duration: '1m' } }
const SEVERITY = {
  ...LOGIN,
  ...newIssue({ severity: '{{draw.severity}}' }, ['body contains "{{draw.severity}}"']),
  ...LOGOUT,
}

const states = (task: TaskSpec, recorded: TaskSpec, responses?: RecordedResponses): string[] =>
  transactionChanges(task, recorded, undefined, responses).flatMap(({ id, state, details }) =>
    state === 'same' ? [] : [`${id} ${state}: ${details.map(({ text }) => text).join('; ')}`],
  )
const again = (task: TaskSpec, recorded: TaskSpec, choices = {}, responses?: RecordedResponses): Merged =>
  mergeRecording(task, recorded, { as: 'version', choices }, { responses })
const said = ({ notes }: Merged): string[] => notes.map(({ text }) => text)
const accounts = (...names: string[]): object => ({
  data: {
    users: {
      csv: 'users.csv',
      mode: 'user',
      reuse: true,
      content: `name,password\n${names.map((name) => `${name},x\n`).join('')}`,
    },
  },
})

describe('a second recording of an unchanged site', () => {
  const task = recording(VISIT, { ...USERS, draw: { title: 'Other words {{digits 10}}' } })
  const edits: Record<string, TaskSpec> = {
    'no edit': task,
    'renamed transactions and steps': edited(
      task,
      ['"Save"', '"Create"'],
      ['"Sign In"', '"In"'],
      ['"POST /issues"', '"write"'],
    ),
    'a login once per user': requireTaskSpec(logInOnce(task)!.task),
    'other names of values': edited(
      task,
      [/csrf(?=\}|":"input)/g, 'guard'],
      [/issue_id/g, 'n'],
      ['users.', 'people.'],
      ['"users":{', '"people":{'],
    ),
    'another server': edited(task, [SITE, 'https://test.example']),
    'a text of their own': edited(task, ['"title":"{{draw.title}}"', '"title":"Fixed {{draw.title}}"']),
    'another order, and blocks': edited({
      ...task,
      flow: [
        ...task.flow!.slice(0, 2),
        { repeat: 2, do: [{ if: 'step.token exists', do: task.flow!.slice(2, 4) }] },
        { transaction: 'Sign Out', do: [{ parallel: ['GET /login 2', 'GET /logout'] }] },
      ],
    }),
    'joined and split transactions': edited({
      ...task,
      flow: [
        { transaction: 'Log in', do: ['GET /login', 'POST /login', 'GET /issues'] },
        task.flow![2]!,
        { transaction: 'Write', do: ['POST /issues'] },
        { transaction: 'Read', do: ['GET /issues/{id}'] },
        task.flow![4]!,
      ],
    }),
  }

  it.each(Object.keys(edits))('is the same, and changes nothing, after %s', (name) => {
    expect(states(edits[name]!, recording(VISIT))).toEqual([])
    expect(again(edits[name]!, recording(VISIT)).task).toEqual(edits[name])
  })

  it('is the same with another item, other clicks first, and more polls', () => {
    const open = (id: string, polls: number): Clicks => ({
      [`Lamp ${id}`]: [{ line: `GET /items/${id}` }, ...Array.from({ length: polls }, () => ({ line: 'GET /news' }))],
    })
    const search = { Search: [{ line: 'GET /search?q=lamp' }] }
    const [old, now] = [recording({ ...open('3', 3), ...search }), recording({ ...search, ...open('5', 1) })]
    expect(states(old, now)).toEqual([])
    expect(states(now, old)).toEqual([])
    expect(transactionChanges(old, now)[0]!.otherValues.map(({ text }) => text)).toEqual([
      'GET /items/{id} has "3" in its address. The recording has "5"',
    ])
    expect(stepNamed(again(old, now, { 'Lamp 3': 'recorded' }).task, 'GET /items/{id}').request.url).toBe(
      `${SITE}/items/5`,
    )
  })
})

describe('the new version of a task', () => {
  it('takes a new field with its drawn value and its proof, and keeps all that the tester has set', () => {
    const task = edited(
      recording(VISIT, {
        ...USERS,
        ...accounts('a', 'b', 'c', 'd', 'e'),
        draw: { title: 'Mine {{digits 6}}' },
        thresholds: ['Save: p95<2s'],
      }),
      ['"thinkTime":"4s"', '"thinkTime":"5s-9s","after":"console.log(1)"'],
      ['"status == 303"]', '"status == 303","header server exists"]'],
    )
    expect(states(task, recording(SEVERITY))).toEqual(['Save changed: POST /issues sends a new field severity'])
    const merged = again(task, recording(SEVERITY))
    expect(merged.notes).toEqual([])
    expect(merged.task).toEqual(
      edited(
        { ...task, draw: { ...task.draw, severity: 'high{{digits 10}}' } },
        ['"title":"{{draw.title}}"', '"title":"{{draw.title}}","severity":"{{draw.severity}}"'],
        ['{{draw.title}}\\""', '{{draw.title}}\\"","body contains \\"{{draw.severity}}\\""'],
      ),
    )
    expect(again(task, recording(SEVERITY), { Save: 'old' }).task).toEqual(task)
  })

  it('follows a renamed field, and drops the proof of a removed one', () => {
    const task = recording(SEVERITY)
    const renamed = edited(
      recording(SEVERITY),
      ['"title":"{{', '"subject":"{{'],
      ['draw.title', 'draw.subject'],
      ['"title":"A', '"subject":"A'],
    )
    expect(states(task, renamed)).toEqual(['Save changed: POST /issues sends title under the name subject'])
    expect(stepNamed(again(task, renamed).task, 'POST /issues').request.form).toMatchObject({
      subject: '{{draw.title}}',
    })
    expect(said(again(task, recording(VISIT)))).toEqual([
      'The check body contains "{{draw.severity}}" of GET /issues/{id} is removed.',
    ])
  })

  it('merges JSON, queries, parts and headers field by field', () => {
    const calls = (body: string, query: string, parts: string[], headers: Record<string, string>): Clicks => ({
      Save: [
        { line: `PUT /api/notes?${query}`, sends: { body, headers } },
        { line: 'POST /upload', sends: { multipart: parts.map((part) => ({ name: part[0]!, value: part })) } },
      ],
    })
    const old = calls('{"note":{"n":{{int 1 5}},"tags":["a","b"],"old":1},"rows":[{"a":1},{"a":2}]}', 'v=1', ['a1'], {
      'X-Mine': '1',
    })
    const now = calls('{"note":{"n":3,"tags":["c"],"color":"red"},"rows":[{"a":7,"b":8}]}', 'v=2&w=3', ['a2', 'b2'], {
      'X-App': '2',
    })
    const [note, upload] = again(recording(old), recording(now)).task.steps!
    expect(note!.request).toEqual({
      method: 'PUT',
      url: `${SITE}/api/notes?v=1&w=3`,
      headers: { 'X-Mine': '1', 'X-App': '2' },
      body: '{"note":{"n":{{int 1 5}},"tags":["a","b"],"color":"red"},"rows":[{"a":1,"b":8},{"a":2,"b":8}]}',
    })
    expect(upload!.request.multipart!.map(({ value }) => value)).toEqual(['a1', 'b2'])
  })

  it('takes a changed query of GraphQL, and tells its operations apart', () => {
    const call = (name: string, query: string) => ({
      line: 'POST /graphql',
      sends: { body: JSON.stringify({ operationName: name, query }) },
    })
    const old = recording({ Home: [call('Me', 'query Me { id }'), call('List', 'query List { a }')] })
    const now = recording({ Home: [call('List', 'query List { a b }'), call('Me', 'query Me { id }')] })
    expect(states(old, now)).toEqual(['Home changed: POST /graphql 2 sends its content in another form'])
    expect(again(old, now).task.steps![1]!.request.body).toContain('{ a b }')
  })

  it('puts a new page of the login into the login, and sends new steps to the server of the task', () => {
    const task = edited(logInOnce(recording(VISIT, USERS))!.task, [SITE, 'https://test.example'])
    const terms = { Terms: [{ line: 'POST /terms', sends: { headers: { Origin: SITE } } }] }
    const { steps } = again(task, recording({ Tracker: LOGIN.Tracker!, ...terms, ...VISIT })).task
    expect(steps![1]).toMatchObject({
      once: 'user',
      request: { url: 'https://test.example/terms', headers: { Origin: 'https://test.example' } },
    })
  })

  it.each([SITE, `${SITE}/app`, 'https://test.example/other'])('keeps a variable for the server, here %s', (base) => {
    const task = { ...JSON.parse(JSON.stringify(recording(VISIT)).replaceAll(SITE, '{{vars.base}}')), vars: { base } }
    const now = recording({ ...SEVERITY, Help: [{ line: 'GET /help' }] }, {}, base === SITE ? SITE : `${SITE}/app`)
    const merged = mergeRecording(task, now, { as: 'version' }, { parse: parseWrittenTask })
    expect(merged.task.steps!.map(({ request }) => request.url).slice(-2)).toEqual([
      '{{vars.base}}/login',
      '{{vars.base}}/help',
    ])
    expect(merged.task.steps).toHaveLength(9)
  })

  it('lets a new step work on the item that the task has chosen at random, and pauses after it', () => {
    const list = { line: 'GET /items', extract: { item: 'body "/items/(\\d+)" random' } }
    const task = recording({ Items: [list], Item: [{ line: 'GET /items/{{step.item}}', thinkTime: '7s' }] })
    const now = recording({
      Items: [{ line: 'GET /items' }],
      'Lamp 5': [{ line: 'GET /items/5' }, { line: 'GET /items/5/stock' }],
    })
    expect(states(task, now)).toEqual(['Item changed: GET /items/{id}/stock is new'])
    expect(
      again(task, now).task.steps!.map(({ request, thinkTime }) => [request.url.slice(SITE.length), thinkTime]),
    ).toEqual([
      ['/items', undefined],
      ['/items/{{step.item}}', undefined],
      ['/items/{{step.item}}/stock', '7s'],
    ])
  })

  it('does not take one click for another because both lead to the same page', () => {
    const click = (name: string): Clicks => ({
      [name]: [{ line: `POST /${name}`, status: 303 }, { line: 'GET /issues' }],
    })
    const task = recording({ ...LOGIN, ...click('delete') }, { thresholds: ['delete: p95<1s'] })
    const now = recording({ ...LOGIN, ...click('archive') })
    expect(
      transactionChanges(task, now)
        .map(({ id, state, choice }) => `${id} ${state} ${choice}`)
        .slice(2),
    ).toEqual(['archive new new', 'delete gone old'])
    const merged = again(task, now, { delete: 'remove' })
    expect(merged.task.thresholds).toEqual([])
    expect(merged.notes).toMatchObject([
      { isWarning: true, text: 'The threshold delete: p95<1s is removed with what it measured.' },
    ])
  })

  it('keeps the checks and the threshold of a request that has moved', () => {
    const task = recording(VISIT, { thresholds: ['"POST /issues": p95<1s'] })
    const now = edited(
      recording(VISIT),
      ['8080/issues"', '8080/tickets"'],
      ['"GET","url":"http://127.0.0.1:8080/tickets', `"GET","url":"${SITE}/issues`],
    )
    expect(states(task, now)).toEqual(['Save changed: POST /issues goes to /tickets now'])
    expect(again(task, now).task).toEqual(
      edited(now, [/"thresholds":.*?\]/g, `"thresholds":${JSON.stringify(task.thresholds)}`]),
    )
  })

  it('keeps a step whose value another needs, without the transaction that was removed', () => {
    const merged = again(recording(VISIT, { thresholds: ['"New issue": p95<1s'] }), recording(VISIT), {
      'New issue': 'remove',
    })
    expect(merged.task.flow![2]).toBe('GET /issues/new')
    expect(said(merged)).toEqual([
      'The threshold "New issue": p95<1s is removed with what it measured.',
      'The task has the step GET /issues/new, because POST /issues needs its value csrf.',
    ])
  })

  it('follows a token to its new place, and stops extracting one that is no longer sent', () => {
    const moved = edited(recording(VISIT), ['input csrf', 'meta csrf-token'])
    expect(states(recording(VISIT), moved)).toEqual([
      'New issue changed: The response to GET /issues/new has csrf in another place',
    ])
    expect(again(recording(VISIT), moved).task).toEqual(moved)
    const without = edited(recording(VISIT), ['"csrf":"{{step.csrf}}",', ''], [',"extract":{"csrf":"input csrf"}', ''])
    expect(again(recording(VISIT), without).task).toEqual(without)
  })

  it('replaces a proposed check that the responses fail, but only warns of one of the tester', () => {
    const visit = (checks: string[]): TaskSpec => recording({ Save: [{ line: 'POST /save', checks }] })
    const task = visit(['body contains "Saved"', 'body contains "Lamp"'])
    const now = visit(['body contains "Stored"'])
    const responses = { holds: () => false, finds: () => null, textOf: () => null }
    expect(transactionChanges(task, now, undefined, responses)[0]).toMatchObject({
      details: [{ text: 'The response to POST /save no longer passes the check body contains "Saved"' }],
      otherValues: [{ isWarning: true }],
    })
    expect(again(task, now, {}, responses).task.steps![0]!.checks).toEqual([
      'status == 200',
      'body contains "Lamp"',
      'body contains "Stored"',
    ])
    expect(again(task, now, { Save: 'recorded' }, responses).task).toEqual(now)
  })

  it('sends a fixed text of the task in new steps too, and the drawn one if the recorded values are chosen', () => {
    const task = edited(recording(VISIT), ['"title":"{{draw.title}}"', '"title":"Fixed"'], ['{{draw.title}}', 'Fixed'])
    const now = recording({ ...LOGIN, ...newIssue(), Find: [{ line: 'GET /find?q={{draw.title}}' }], ...LOGOUT })
    expect(transactionChanges(task, now)[3]!.otherValues).toMatchObject([
      { text: 'POST /issues sends "Fixed" as title. The recording has a value that varies' },
    ])
    const filled = (choices: object, step: string): string => {
      const merged = again(task, now, choices).task
      return JSON.stringify(stepNamed(merged, step).request).replace(
        /\{\{draw\.(\w+)\}\}/,
        (_, name) => `${merged.draw![name]}`,
      )
    }
    expect(filled({}, 'GET /find')).toContain('q=Fixed')
    expect(filled({ Save: 'recorded' }, 'POST /issues')).toContain('A title {{digits 10}}')
  })

  it('shows no secret among the values that differ', () => {
    const visit = (key: string): TaskSpec =>
      recording({ A: [{ line: 'POST /a', sends: { form: { api_key: key }, headers: { Authorization: key } } }] })
    expect(JSON.stringify(transactionChanges(visit('first-key'), visit('second-key')))).not.toMatch(
      /(first|second)-key/,
    )
  })
})

describe('further steps', () => {
  const search = {
    Search: [
      { line: 'POST /search', sends: { form: { token: '{{step.token}}', by: '{{users.name}}', q: '{{draw.title}}' } } },
    ],
  }
  const recorded = recording(
    { ...LOGIN, ...search, ...LOGOUT },
    { ...accounts('eve'), draw: { title: 'lamp {{digits 10}}' } },
  )

  it('go before the logout, and use the login, the values and the accounts of the task', () => {
    const task = edited(recording(VISIT), [/token(?=\}|":"input)/g, 'guard'])
    const merged = mergeRecording(task, recorded, { as: 'steps' })
    expect(transactionsIn(merged.task.flow!)).toEqual(['Tracker', 'Sign In', 'New issue', 'Save', 'Search', 'Sign Out'])
    expect(stepNamed(merged.task, 'POST /search').request.form).toEqual({
      token: '{{step.guard}}',
      by: '{{users.name}}',
      q: '{{draw.title_2}}',
    })
    expect(merged.task.data).toEqual(task.data)
    expect(said(merged)).toEqual(['Left out, because the task logs in already: Tracker, Sign In, Sign Out.'])
  })

  it('go to the chosen place of a task that logs in once', () => {
    const { task } = logInOnce(recording(VISIT, USERS))!
    expect(placesIn(task)).toEqual(['New issue', 'Save'])
    const order = (after?: string | null): string[] =>
      transactionsIn(mergeRecording(task, recorded, { as: 'steps', ...(after !== undefined && { after }) }).task.flow!)
    expect([order(null), order('New issue'), order()].map((names) => names.indexOf('Search'))).toEqual([0, 1, 2])
    expect(() => order('Sav')).toThrow('no transaction or step "Sav"')
  })

  it('bring their login to a single request, which keeps its checks to itself', () => {
    const task = requireTaskSpec({ ...USERS, request: { url: `${SITE}/health` }, checks: ['body contains "up"'] })
    const merged = mergeRecording(task, recorded, { as: 'steps' }).task
    expect(merged.steps!.map(({ checks }) => checks![0]).slice(0, 2)).toEqual(['body contains "up"', 'status == 200'])
    expect([merged.checks, merged.steps!.length, Object.keys(merged.data!)]).toEqual([[], 7, ['users']])
  })
})

describe('a further scenario', () => {
  const task = recording(VISIT, {
    ...USERS,
    ...accounts(...'abcdefgh'),
    thresholds: ['p95<1s', 'Save: p95<2s', 'each transaction: p95<3s'],
    checks: ['body not contains "Oops"'],
  })
  const readers = (...names: string[]): Merged =>
    mergeRecording(
      task,
      recording(
        { ...LOGIN, ...newIssue() },
        { load: { users: 3, duration: '1m' }, ...accounts(...names), draw: { title: 'x' } },
      ),
      { as: 'scenario', name: 'Readers', firstName: 'Writers' },
    )

  it('leaves load, checks and thresholds with the former steps, and brings its own values', () => {
    const { scenarios, thresholds, checks, draw } = readers('a').task
    expect(scenarios!.Writers).toMatchObject({
      load: task.load,
      steps: task.steps,
      thresholds: ['p95<1s', 'Save: p95<2s'],
      checks: task.checks,
    })
    expect([thresholds, checks]).toEqual([['each transaction: p95<3s'], []])
    expect(stepNamed(scenarios!.Readers!, 'POST /issues').request.form!.title).toBe('{{draw.title_2}}')
    expect(draw).toEqual({ ...task.draw, title_2: 'x' })
  })

  it('does not repeat a threshold that the task has for each transaction', () => {
    const thresholds = ['each transaction: p95<3s', 'each transaction: max<9s', 'p95<1s']
    const merged = mergeRecording(task, { ...task, thresholds }, { as: 'scenario', name: 'Readers' })
    expect(merged.task.scenarios!.Readers!.thresholds).toEqual(thresholds.slice(1))
  })

  it('does not repeat it for a login either', () => {
    const loggedIn = logInOnce(task)!.task
    const merge = (first: TaskSpec): TaskSpec =>
      mergeRecording(first, loggedIn, { as: 'scenario', name: 'Readers' }).task
    const others = ['p95<1s', 'Save: p95<2s']
    for (const first of [task, loggedIn]) {
      expect(merge(first).thresholds).toEqual(['each transaction: p95<3s'])
      expect(merge(first).scenarios!.Readers!.thresholds).toEqual(others)
    }
  })

  it('shares the accounts of the task if it was recorded with one, and gets the rows after those of the others', () => {
    const spec = readers('c').task
    expect(spec.data).toEqual(task.data)
    expect(
      executedParts({ spec, id: 'a', runId: null } as Task).map((part) => part.task.spec.data!.users!.rowOffset),
    ).toEqual([0, 5])
  })

  it('keeps other accounts in a file of their own, without those that the task has', () => {
    const { data } = readers('admin', 'b', 'boss', 'chief').task
    expect(data!.users_2).toMatchObject({ csv: 'users-2.csv', rows: 3 })
    expect(said(readers('admin')).join()).toMatch(/own accounts or data, in users-2.csv.*3 /)
  })

  it('needs a free name, and a choice among several scenarios later', () => {
    const both = readers('a').task
    expect(() => mergeRecording(both, task, { as: 'scenario', name: 'readers' })).toThrow('already has a scenario')
    expect(() => again(both, task)).toThrow('Writers, Readers')
    const { scenarios } = mergeRecording(both, recording(SEVERITY), { as: 'version', scenario: 'Writers' }).task
    expect(stepNamed(scenarios!.Writers!, 'POST /issues').request.form).toHaveProperty('severity')
    expect(scenarios!.Readers).toEqual(both.scenarios!.Readers)
  })
})
