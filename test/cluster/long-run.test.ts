import { expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { Envelopes, Vault } from '../../src/main/backend/redis/envelopes/envelopes.ts'
import { journalUpdate, type RunJournals } from '../../src/main/backend/redis/cluster/journal.ts'
import { textOfState } from '../../src/shared/changes/edition.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { Histogram } from '../../src/shared/results/histogram.ts'
import type { Sample, StepTally } from '../../src/shared/results/sample.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import { specOf } from '../contract/fixtures.ts'
import { randomOf } from '../main/node/virtual-time.ts'
import { withFleet } from './simulate.ts'

const [RATE, MINUTES, STEPS] = [40, 5, 20]

/** What a commit writes to Redis of a run's state and view, and how large that state is, in characters. */
interface Commit {
  second: number
  written: number
  whole: () => number
}

/** Gives each iteration one request of a random step, with a random time. */
function withTimes(sample: Sample, random: () => number): Sample {
  const times = Array.from({ length: STEPS }, () => new Histogram('sparse'))
  const all = new Histogram('sparse')
  for (let i = 0; i < sample.tally.completed; i++) {
    const us = 5000 * Math.exp(4 * random())
    for (const histogram of [all, times[Math.floor(random() * STEPS)]!]) histogram.record(us)
  }
  const steps = times.map((step): StepTally => ({
    requests: step.count,
    failed: 0,
    response: step.encode(),
    service: step.encode(),
  }))
  return { ...sample, tally: { ...sample.tally, steps, response: all.encode(), service: all.encode() } }
}

function weighed(state: ClusterState, commits: Commit[]): ClusterState {
  const vault = new Vault(new Envelopes('secret', 'test'), () => undefined)
  const journals = new Map<string, RunJournals>()
  const random = randomOf(5)
  return decorated(state, {
    report: (batch) =>
      state.report({
        ...batch,
        entries: batch.entries.map((one) => ({ ...one, sample: withTimes(one.sample, random) })),
      }),
    commitAggregate: (lease, commit) => {
      const { runId, state: saved, view } = commit
      if (typeof saved === 'string') throw new Error('the master has committed a state as text')
      const update = journalUpdate(vault, { runId, state: saved, view }, journals.get(runId))
      journals.set(runId, update.journals)
      const written = update.fields.flat().join('').length
      const second = (journals.get('run')?.lastView.value.elapsedMs ?? 0) / 1000
      commits.push({ second, written, whole: () => textOfState(saved).length })
      return state.commitAggregate(lease, commit)
    },
  })
}

const { request } = specOf()
const steps = Array.from({ length: STEPS }, (_, i) => ({ name: `step ${i}`, request }))
const loadOf = (rate: number): TaskSpec['load'] => ({ ...specOf().load, rate, duration: `${MINUTES}m` })
const scenario = { load: loadOf(RATE / 2), steps }

test.each([
  ['20 steps', specOf({ load: loadOf(RATE), steps })],
  ['two scenarios', specOf({ load: loadOf(RATE), scenarios: { browse: scenario, buy: scenario } })],
])(
  'what the master saves of a run with %s does not grow with its results, and the next master has all of them',
  (_, spec) => {
    const commits: Commit[] = []
    return withFleet(1, { state: (state) => weighed(state, commits) }, async (fleet) => {
      for (const id of ['a', 'b']) fleet.node(id)
      await fleet.pass(3000)
      const { tasks } = fleet.redis
      await tasks.change((await tasks.create(spec)).id, { type: 'start', runId: 'run' })
      await fleet.pass(MINUTES * 60_000 - 30_000)
      fleet.kill(fleet.master!)
      await fleet.pass(60_000)

      const inMinute = (minute: number): Commit[] => commits.filter(({ second }) => Math.ceil(second / 60) === minute)
      const written = (minute: number): number => inMinute(minute).reduce((sum, commit) => sum + commit.written, 0)
      const whole = (minute: number): number =>
        Math.max(
          ...inMinute(minute)
            .slice(-3)
            .map((commit) => commit.whole()),
        )
      const largest = (minute: number): number => Math.max(...inMinute(minute).map((commit) => commit.written))
      expect(whole(4)).toBeGreaterThan(1.5 * whole(1))
      expect(written(4)).toBeLessThan(1.1 * written(1))
      expect(largest(4)).toBeLessThan(whole(4) / 5)

      const summary = (await tasks.summary('run'))!
      const accepted = [...fleet.invariants.accepted.values()].flatMap((samples) => [...samples.values()])
      const started = accepted.reduce((sum, sample) => sum + sample.started, 0)
      const counted = (summary.scenarios ?? [summary]).flatMap((one) => one.steps.map(({ requests }) => requests))
      expect(started).toBeGreaterThan(0.98 * RATE * MINUTES * 60)
      expect([summary.ledger.started, counted.reduce((sum, count) => sum + count)]).toEqual([started, started])
      expect(summary.events.filter(({ kind }) => kind === 'master-changed')).toHaveLength(1)
      expect(fleet.invariants.broken).toEqual([])
    })
  },
  240_000,
)
