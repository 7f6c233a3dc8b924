import { EventEmitter } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import { ThreadCoordinator } from '../../../../src/main/engine/run/thread-coordinator.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { compileLoad, withRate } from '../../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

class FakeThread extends EventEmitter {
  readonly commands: string[] = []
  postMessage = ({ type }: { type: string }): number => this.commands.push(type)
  terminate = async (): Promise<void> => {}
}

/** A run whose only thread is so far behind that two more have been started. */
function growingRun() {
  const spec = requireTaskSpec({ load: { rate: 100, duration: '10h' }, request: { url: 'http://127.0.0.1/' } })
  const load = compileLoad(spec.load)
  const threads: FakeThread[] = []
  const supply = { provide: () => ({ worker: threads[threads.push(new FakeThread()) - 1], ticker: null }) }
  const plan = { runId: 'run', spec, load, share: WHOLE, threads: 0, seed: 1 }
  const machine = { cores: 3, hostCores: () => 64, othersCpu: () => 0 }
  const run = new ThreadCoordinator(
    plan,
    { choice: { lane: 'http1' } },
    { data: [], allowedHosts: [] },
    null,
    supply,
    machine,
  )
  onTestFinished(() => run.kill())
  run.begin(0)
  const drained = new Recorder({ checks: new Checks([]), method: 'GET', url: 'http://a/', warmupMs: 0 }).drain()
  const vitals = { windowMs: 1000, cpuPercent: 100, busyPercent: 100, loopLagMs: 0, latenessMs: 0 }
  const second = { ...drained, tally: { ...drained.tally, planned: 100 }, second: 0, vitals, last: false }
  threads[0]!.emit('message', { type: 'second', second })
  expect(threads).toHaveLength(3)
  return { run, load, threads }
}

async function report(thread: FakeThread, message: object): Promise<void> {
  thread.emit('message', message)
  await setImmediate()
}

const [kept, given] = [0, 0.5].map((from) => ({ share: [{ from, to: from + 0.5 }] }))
const HANDOVER = {
  type: 'handover',
  handover: { kept, given, fromMs: 1150, progress: [], counted: [], shareFromMs: 0, sleptMs: 0 },
}

describe('a run that adds threads', () => {
  it('passes a change of the rate on at once, and to the new threads before they begin', async () => {
    const { run, load, threads } = growingRun()
    for (const thread of threads.slice(1)) await report(thread, { type: 'ready' })
    run.setProfile(withRate(load.profile, 1050, 10))
    expect(threads[0]!.commands.slice(-2)).toEqual(['handOver', 'profile'])
    await report(threads[0]!, HANDOVER)
    expect(threads[1]!.commands).toEqual(['plan', 'profile', 'takeOver'])
  })

  it('gives no load to a thread that has failed while it waited for another', async () => {
    const { run, threads } = growingRun()
    await report(threads[1]!, { type: 'ready' })
    threads[1]!.emit('exit')
    await report(threads[2]!, { type: 'ready' })
    await report(threads[0]!, HANDOVER)
    expect(threads.map(({ commands }) => commands.at(-1))).toEqual(['limits', 'plan', 'takeOver'])
    expect(run.threads).toBe(2)
  })
})
