import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { remarksOfParent } from '../../../../src/shared/results/scenarios/parent-verdict.ts'
import { absenceNotes } from '../../../../src/shared/results/verdict/absence-notes.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import { ThreadMerger } from '../../../../src/main/engine/threads/thread-merger.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sample, spec, times } from '../../samples.ts'
import { simulateUsers, step } from '../../../support/simulated-users.ts'

const NOTHING = { warnings: [], remarks: [] }

describe('users that run out before the others', () => {
  /** Each iteration takes a second. */
  async function notesOf(load: object, threads = 2, lastRow?: number) {
    const steps = [step('a', { thinkTime: '980ms' }), step('b')]
    const { addNode, finish, aggregate, seen } = await simulateUsers({ load, steps })
    const merger = new ThreadMerger('run', threads, () => 0)
    for (let i = 0; i < threads; i++)
      await addNode([{ from: i / threads, to: (i + 1) / threads }], {
        lastRow,
        emit: (second) => merger.add(i, second).forEach((one) => aggregate.add('a', one)),
      })
    finish()
    aggregate.end(seen.at(-1)!.at + 10)
    return absenceNotes(aggregate.figures)
  }

  it.each([
    ['iterations', 40, undefined],
    ['unique rows', 1000, 40],
  ])('give a warning if their %s end early in a ramp', async (_, iterations, lastRow) => {
    // They run from 10 to 30 s and from 30 to 50 s. The last iteration starts at 49 s: 19 of 60 s are missed.
    const text = expect.stringMatching(/about 3[12](\.\d+)?% lower than planned: 1 of the users sat idle for up to 19/)
    expect(await notesOf({ users: 2, iterations, ramp: '40s' }, 2, lastRow)).toMatchObject({
      warnings: [{ kind: 'users-idle', text }],
    })
  })

  it('give a remark if little is missed', async () => {
    expect(await notesOf({ users: 2, iterations: 40, ramp: '8s' })).toMatchObject({ warnings: [], remarks: [{}] })
  })

  it.each([
    [{ users: 2, iterations: 40, ramp: '40s' }, 1],
    [{ users: 2, iterationsPerUser: 20, ramp: '40s' }, 2],
    [{ users: 2, iterations: 3 }, 2],
    [{ users: 2, duration: '50s', ramp: '40s' }, 2],
  ])('are not found in %j on %i threads', async (load, threads) => {
    expect(await notesOf(load, threads)).toEqual(NOTHING)
  })
})

describe('users that start late', () => {
  function endingOf(seconds: number, atMs: number, more = {}) {
    const load = { connections: 10, duration: `${seconds}s`, ...more }
    const task = spec(load, ['p95<1s'])
    const aggregate = new RunAggregate(task, compileLoad(load))
    const points = Array.from({ length: seconds }, (_, second) => {
      const late = second === 0 && { absences: [{ cause: 'late-start', users: 5, atMs }] }
      aggregate.add('a', sample(second, { response: times(10, 4000) }, { activeUsers: 10, ...late }))
      return aggregate.closeSecond(second)
    })
    aggregate.end(seconds * 1000)
    const run = { id: 'R', taskId: 'T', taskName: 'shop', spec: task, startedAt: 0 }
    return summarize(aggregate, { version: '1', lane: 'http1', status: 'finished', nodes: [], events: [], points, run })
      .ending!
  }

  it('give a warning in a short run, although all were active at the end of each second', () => {
    const text = expect.stringMatching(/about 15(\.0+)?% lower than planned: 5 of the users started up to 900.ms late/)
    expect(endingOf(3, 900)).toMatchObject({
      outcome: 'passed-with-warnings',
      warnings: [{ kind: 'users-idle', text }],
    })
  })

  it('give a remark in a long run, also if it is a scenario', () => {
    const ending = endingOf(60, 900)
    expect(ending).toMatchObject({ outcome: 'passed', remarks: [{ text: expect.stringContaining('late') }] })
    expect(remarksOfParent({}, [{ name: 'buy', ...ending }])).toMatchObject([
      { text: expect.stringMatching(/buy.*late/) },
    ])
  })

  it('are not mentioned for a moment, or within the warm-up', () => {
    for (const { warnings, remarks = [] } of [endingOf(3, 100), endingOf(3, 900, { warmup: '1s' })])
      expect({ warnings, remarks }).toEqual(NOTHING)
  })
})
