import { describe, expect, it } from 'vitest'
import { executedParts } from '../../../../src/shared/task/scenarios/scenario-parts.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { Task } from '../../../../src/shared/task/task.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'

const READS = { request: { url: 'http://shop.test/{{users.name}}' } }
const PLAIN = { request: { url: 'http://shop.test/' } }
const LOGIN = { ...READS, once: 'user' }
const RATE = { rate: 10, duration: '5s' }
const users = (connections: number): object => ({ connections, duration: '5s' })
const dataOf = (file: object): object => ({ users: { csv: 'users.csv', content: 'name\na\nb\nc\n', ...file } })

function parsed(file: object, task: object = {}): { mode: string | undefined; said: string[] } {
  const result = parseTaskSpec({ load: users(3), data: dataOf(file), steps: [LOGIN, READS], ...task })
  return {
    mode: result.ok ? result.value.data!['users']!.mode : 'refused',
    said: [...(result.ok ? [] : result.problems), ...result.warnings].map(({ message }) => message),
  }
}

describe('the mode of a data file', () => {
  it.each([
    ['user', 'a login reads it', {}],
    ['user', 'a login of a pool reads it', { load: { ...RATE, userPool: 3 } }],
    [
      'user',
      'a login reads it through draw',
      {
        draw: { who: '{{users.name}}' },
        steps: [{ once: 'user', request: { url: 'http://shop.test/{{draw.who}}' } }, PLAIN],
      },
    ],
    [undefined, 'only other steps read it', { steps: [{ ...PLAIN, once: 'user' }, READS] }],
  ])('is %s by default if %s', (mode, _, task) => {
    expect(parsed({}, task)).toEqual({ mode, said: [] })
  })

  it.each(['sequential', 'random', 'unique'])('stays %s as written, with a warning that it mixes accounts', (mode) => {
    expect(parsed({ mode }).mode).toBe(mode)
    expect(parsed({ mode }).said[0]).toContain('logs in with one row of users and then sends the values of other rows')
  })

  it('gets a warning if a ramp can give two logins the same row', () => {
    const steps = [LOGIN, PLAIN]
    expect(parsed({ mode: 'sequential' }, { steps }).said).toEqual([])
    expect(parsed({ mode: 'sequential' }, { steps, load: { ...users(3), ramp: '2s' } }).said[0]).toContain('same row')
  })

  it('does not shorten the run if only logins read unique rows', () => {
    const spec = requireTaskSpec({ load: users(3), data: dataOf({ mode: 'unique' }), steps: [LOGIN, PLAIN] })
    expect(taskLoad(spec).load).toMatchObject({ durationMs: 5000, requests: null })
  })

  it('cannot be user at a rate without a pool', () => {
    expect(parsed({ mode: 'user' }, { load: RATE, steps: [READS] })).toEqual({
      mode: 'refused',
      said: [expect.stringContaining('needs virtual users')],
    })
  })
})

describe('fewer rows than users', () => {
  const SHORT = 'users has rows for only 3 of 4 virtual users.'

  it.each([users(4), { stages: ['1s:4users', '1s:0users'] }, { ...RATE, userPool: 4 }])(
    'are refused for %j',
    (load) => {
      expect(parsed({ mode: 'user' }, { load })).toEqual({ mode: 'refused', said: [SHORT] })
    },
  )

  it('only get a warning if no mode is written, also when the task is read again', () => {
    const spec = requireTaskSpec({ load: users(4), data: dataOf({}), steps: [LOGIN, READS] })
    expect(parseTaskSpec(spec)).toMatchObject({
      value: spec,
      warnings: [{ message: `${SHORT} Several users share a row.` }],
    })
  })

  it('are counted over the scenarios, each of which gets other rows', () => {
    const task = (last: number): object => ({
      data: dataOf({ mode: 'user' }),
      scenarios: {
        a: { load: users(2), ...READS },
        b: { load: users(9), ...PLAIN },
        c: { load: users(last), ...READS },
      },
    })
    expect(() => requireTaskSpec(task(2))).toThrow(SHORT)
    const parts = executedParts({ id: 'task', runId: null, spec: requireTaskSpec(task(1)) } as Task)
    expect(parts.map((part) => part.task.spec.data!['users']!.rowOffset)).toEqual([0, undefined, 2])
  })
})
