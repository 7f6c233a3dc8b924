import { describe, expect, it } from 'vitest'
import { parseCondition, formatCondition } from '../../../../src/shared/task/expressions/condition.ts'
import { longestIterationMs } from '../../../../src/shared/task/steps/steps.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://shop.test/' }
const steps = [
  { name: 'login', request, extract: { role: '$.role' } },
  { name: 'browse', request, thinkTime: '1s-2s' },
  { name: 'order', request, extract: { id: '$.id' } },
  { name: 'pay', request: { url: 'http://shop.test/orders/{{step.id}}' } },
]
const task = (flow: unknown, more: object = {}): unknown => ({
  load: { rate: 1, duration: '10s' },
  steps,
  flow,
  ...more,
})

/** The problems by path, each with its hint. */
function problemsOf(input: unknown): Record<string, string> {
  const parsed = parseTaskSpec(input)
  return Object.fromEntries(
    parsed.ok ? [] : parsed.problems.map(({ path, message, hint }) => [path, `${message} ${hint}`]),
  )
}

describe('the flow of a task', () => {
  it('has a canonical form, which parses to itself', () => {
    const parsed = parseTaskSpec(
      task([
        ' login ',
        { repeat: '2 - 5', do: ['browse'] },
        { repeat: '3-3', do: ['browse'] },
        {
          if: "{{step.role}} equals 'admin'",
          do: ['order', 'pay'],
          else: [{ choose: [{ weight: '3', do: [] }, { do: ['browse'] }] }],
        },
      ]),
    )
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
    expect(parsed.value.flow).toEqual([
      'login',
      { repeat: '2-5', do: ['browse'] },
      { repeat: 3, do: ['browse'] },
      {
        if: 'step.role == "admin"',
        do: ['order', 'pay'],
        else: [{ choose: [{ weight: 3, do: [] }, { do: ['browse'] }] }],
      },
    ])
    expect(parseTaskSpec(parsed.value)).toMatchObject({ ok: true, value: parsed.value })
  })

  it.each<[string, unknown, Record<string, string>]>([
    [
      'an unknown step among parallel ones',
      ['login', { parallel: ['browse', 'ordr'] }],
      { 'flow[1].parallel[1]': 'There is no step named "ordr". Did you mean "order"?' },
    ],
    [
      'a block among parallel steps',
      ['login', { parallel: ['browse', { repeat: 2, do: ['order'] }] }],
      {
        'flow[1].parallel[1]':
          'an object is not the name of a step. Write only step names, for example parallel: [css, logo].',
      },
    ],
    [
      'an unknown step',
      ['login', { repeat: 2, do: ['brwse'] }],
      { 'flow[1].do[0]': 'There is no step named "brwse". Did you mean "browse"?' },
    ],
    [
      'a step that is never executed',
      ['login', 'order', 'pay'],
      { 'steps[1]': 'The flow never executes the step "browse". Add its name to flow, or remove the step.' },
    ],
    [
      'a text',
      'login',
      {
        flow: '"login" is not a list of steps and blocks. For example, write flow: [login, { repeat: 3, do: [browse] }].',
      },
    ],
    [
      'an unknown block',
      [{ repeats: 2, do: ['login'] }],
      { 'flow[0]': '"repeats" is not a valid block. Did you mean "repeat"?' },
    ],
    [
      'an unknown field',
      [{ repeat: 2, does: ['login'] }],
      {
        'flow[0].does': 'repeat has no "does". Did you mean "do"?',
        'flow[0].do': 'flow[0].do is missing. Write a list, for example [browse].',
      },
    ],
    [
      'two kinds in one block',
      [{ repeat: 2, if: 'step.role exists', do: ['login'] }],
      { 'flow[0]': 'A block cannot have both repeat and if. Put one block into the other, under do.' },
    ],
    [
      'too many repetitions',
      [{ repeat: 1001, do: ['login'] }],
      {
        'flow[0].repeat':
          '1001 is not a valid number of repetitions. For example, write 3, or 2-5 for a random number; at most 1000.',
      },
    ],
    [
      'a reversed range',
      [{ repeat: '5-2', do: ['login'] }],
      {
        'flow[0].repeat':
          'The range 5-2 ends before it starts. For example, write 3, or 2-5 for a random number; at most 1000.',
      },
    ],
    [
      'a block without steps',
      [{ repeat: 2, do: [] }],
      { 'flow[0].do': 'This list has no steps. Add the name of a step.' },
    ],
    [
      'choices without steps',
      ['login', { choose: [{ do: [] }] }],
      {
        'flow[1].choose':
          'None of the choices executes a step. For example, write choose: [{ weight: 3, do: [order] }, { weight: 1, do: [] }].',
      },
    ],
    [
      'an invalid weight',
      ['login', { choose: [{ weight: 0, do: ['login'] }] }],
      {
        'flow[1].choose[0].weight':
          '0 is not a valid weight. Write a number above 0, at most 1000000. A step with weight 3 is executed three times as often as one with weight 1.',
      },
    ],
    [
      'a condition that names no value',
      [{ if: 'role == 1', do: ['login'] }],
      {
        'flow[0].if':
          'A condition must start with the name of a value, such as step.NAME, but this one is "role == 1". For example, write: step.role == "admin"',
      },
    ],
    [
      'a transaction with the name of a step',
      [{ transaction: 'login', do: ['login', 'browse', 'order', 'pay'] }],
      {
        'flow[0].transaction':
          'There is already a step named "login". Give the transaction another name; the results use it.',
      },
    ],
    [
      'a transaction inside itself',
      [
        'login',
        {
          transaction: 'all',
          do: [
            { if: 'step.role exists', do: ['browse'], else: [{ transaction: 'all', do: ['browse'] }] },
            'order',
            'pay',
          ],
        },
      ],
      {
        'flow[1].do[0].else[0].transaction':
          'The transaction "all" is inside a transaction of the same name. Give the transaction another name; the results use it.',
      },
    ],
    [
      'a transaction without a name',
      [{ transaction: '', do: ['login'] }],
      { 'flow[0].transaction': 'The name of a transaction is empty. Write some text, or leave it out.' },
    ],
  ])('refuses %s', (_, flow, problems) => {
    expect(problemsOf(task(flow))).toEqual(problems)
  })

  it('refuses blocks that are nested too deep', () => {
    const nested = (levels: number): unknown => (levels === 0 ? 'login' : { repeat: 1, do: [nested(levels - 1)] })
    expect(problemsOf(task([nested(10), 'browse', 'order', 'pay']))).toEqual({})
    expect(Object.values(problemsOf(task([nested(11)])))).toEqual([
      'Blocks are nested more than 10 deep. Nest fewer blocks.',
    ])
  })

  it('limits the requests of an iteration, and refuses a flow that may send none', () => {
    const every = ['login', 'browse', 'order', 'pay']
    expect(problemsOf(task([{ repeat: 250, do: every }]))).toEqual({})
    expect(problemsOf(task([{ repeat: 251, do: every }]))['flow']).toMatch(
      /^One iteration can send 1,004 requests\. At most 1,000/,
    )
    expect(problemsOf(task([{ repeat: '0-2', do: every }]))['flow']).toMatch(
      /^An iteration can end without sending a request\./,
    )
  })

  it('refuses stepOrder, weights of steps, and a flow without steps', () => {
    const weighted = steps.map((step) => ({ ...step, weight: 2 }))
    const flow = ['login', 'browse', 'order', 'pay']
    expect(Object.keys(problemsOf(task(flow, { stepOrder: 'weighted' })))).toContain('stepOrder')
    expect(problemsOf(task(flow, { steps: weighted }))['steps[0].weight']).toMatch(
      /^A weight has no effect, because flow/,
    )
    expect(problemsOf(task(flow, { steps: undefined, request }))).toEqual({
      flow: 'The task has no steps for this flow. Add steps, or remove flow.',
    })
  })
})

describe('extracted values in a flow', () => {
  const MAYBE = /^"id" can be missing here, because not every path through the flow extracts it\./
  const at = 'steps[3].request.url'

  it.each<[string, unknown[]]>([
    ['in order', ['login', 'browse', 'order', 'pay']],
    ['after parallel steps', ['login', { parallel: ['browse', 'order'] }, 'pay']],
    ['after a block that is always executed', ['login', { repeat: '1-2', do: ['browse', 'order'] }, 'pay']],
    ['extracted in both ways', ['login', 'browse', { if: 'step.role exists', do: ['order'], else: ['order'] }, 'pay']],
    [
      'in the block that requires it',
      [
        'login',
        'browse',
        { choose: [{ do: ['order'] }, { do: [] }] },
        { if: 'step.id != "0"', do: ['browse'], else: ['pay'] },
      ],
    ],
  ])('can be used %s', (_, flow) => {
    expect(problemsOf(task(flow))).toEqual({})
  })

  it.each<[string, unknown[]]>([
    ['after a block that may be skipped', ['login', 'browse', { repeat: '0-2', do: ['order'] }, 'pay']],
    ['after a choice', ['login', 'browse', { choose: [{ do: ['order'] }, { do: ['browse'] }] }, 'pay']],
    [
      'at one of two places',
      [
        'login',
        'browse',
        { if: 'step.role == "a"', do: ['order', 'pay'], else: [{ repeat: 2, do: ['pay', 'order'] }] },
      ],
    ],
    [
      'where the condition allows a missing value',
      ['login', 'browse', { choose: [{ do: ['order'] }, { do: [] }] }, { if: 'step.id != "0"', do: ['pay'] }],
    ],
  ])('are refused %s', (_, flow) => {
    expect(problemsOf(task(flow))).toEqual({ [at]: expect.stringMatching(MAYBE) as string })
  })

  it('are refused before any step extracts them, also in conditions and in parallel', () => {
    expect(problemsOf(task(['login', 'browse', { parallel: ['order', 'pay'] }]))).toEqual({
      [at]: expect.stringMatching(/^No earlier step extracts "id"\./) as string,
    })
    expect(problemsOf(task([{ if: 'step.role exists', do: ['browse'] }, 'login', 'pay', 'order']))).toEqual({
      'flow[0].if': expect.stringMatching(/^No earlier step extracts "role"\./) as string,
      [at]: expect.stringMatching(/^No earlier step extracts "id"\./) as string,
    })
  })
})

describe('the longest iteration', () => {
  it('takes the longest path through the flow', () => {
    const parsed = parseTaskSpec(
      task(['login', { repeat: '2-5', do: ['browse'] }, { choose: [{ do: ['order', 'pay'] }, { do: ['login'] }] }], {
        transport: { timeout: '3s' },
      }),
    )
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
    expect(longestIterationMs(parsed.value)).toBe(8 * 3000 + 10_000)
  })
})

describe('a condition', () => {
  it.each([
    ['step.role=="admin"', 'step.role == "admin"'],
    ['step.count > 10', 'step.count > 10'],
    ['{{ step.next }} exists', 'step.next exists'],
    ['step.name NOT  matches "^a"', 'step.name not matches "^a"'],
    ['step.flag != true', 'step.flag != true'],
  ])('%s has the canonical form %s', (text, canonical) => {
    const parsed = parseCondition(text)
    expect(parsed.ok && formatCondition(parsed.condition)).toBe(canonical)
  })

  it.each([
    ['step.role', '"step.role" has no comparison.', 'For example, write: step.role == "admin"'],
    ['step.count > many', 'This comparison needs a number, not "many".', 'For example, write: step.count > 10'],
    [
      'step.a == null',
      'An extracted value is never null; a null in a response counts as missing.',
      'Write: step.a not exists',
    ],
    [
      'step.a..b == 1',
      'A condition must start with the name of a value, such as step.NAME, but this one is "step.a..b == 1".',
      'For example, write: step.role == "admin"',
    ],
  ])('%s is refused with an example', (text, message, hint) => {
    expect(parseCondition(text)).toMatchObject({ ok: false, problem: { message, hint } })
  })
})
