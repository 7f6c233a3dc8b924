import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { SCRIPTS, TIMEOUT_MS } from '../../test/support/scripted-answers.ts'
import type { Bench } from '../bench-context.ts'
import { noProbe, type Probe } from '../measure.ts'
import { runProgram } from '../our-cli.ts'
import { treeCpu } from '../proc.ts'
import { plainRow, type Row } from '../row.ts'
import { end, startOn } from '../started.ts'
import { startRedisOn } from '../targets/redis.ts'
import { startModel, type ComparedFigure, type Model } from '../targets/start-model.ts'

const STREAM = ['-X', 'POST', '--stream', 'sse']
/** As long as an answer of `/steady`, so that as many begin in each second. */
const RAMP_SECONDS = 5

/** The figures of language models beside their true values, on one thread and on two workers. */
export async function answers(bench: Bench): Promise<Row[]> {
  const rounds = bench.options.quick ? 2 : 10
  const load = ['--users', String(SCRIPTS.length), '--iterations', String(rounds * SCRIPTS.length)]
  const flags = [...STREAM, ...load, '--timeout', `${TIMEOUT_MS}ms`, '--threads', '1', '--threshold', 'errors<50%']
  bench.say('answers:')
  return withModel(bench, async (model) => {
    const rowsOf = async (where: string, more: string[], nodes: number): Promise<Row[]> => {
      const run = { url: `${model.url}/mixed`, flags: [...flags, ...more], seconds: 60 }
      const { summary } = await runProgram(bench, run, [model.pid], noProbe)
      if (summary.nodes.filter(({ started }) => started > 0).length !== nodes)
        throw new Error(`it did not run on ${where}`)
      return (await model.compare(summary)).map((figure) => figureRow(where, figure))
    }
    return [
      ...(await rowsOf('one thread', ['--local'], 1)),
      ...(await withTwoWorkers(bench, (joining) =>
        rowsOf('two workers', [...joining, '--workers', '2', '--no-local-load'], 2),
      )),
    ]
  })
}

/** What many streams of 50 tokens per second cost on one core, and how exact their times stay. */
export async function tokens(bench: Bench): Promise<Row[]> {
  const { quick } = bench.options
  const [users, seconds] = [quick ? 100 : 2000, bench.options.seconds ?? (quick ? 10 : 30)]
  const load = ['--users', String(users), '--ramp', `${RAMP_SECONDS}s`, '-d', `${seconds}s`]
  const where = `${users.toLocaleString('en')} streams`
  bench.say('tokens:')
  return withModel(bench, async (model) => {
    const [from, to] = [RAMP_SECONDS + 2, seconds - 1]
    const run = {
      url: `${model.url}/steady`,
      flags: [...STREAM, ...load, '--timeout', '60s', '--local'],
      seconds: 2 * seconds,
    }
    const { summary, probed, peakMb } = await runProgram(bench, run, [model.pid], cpuEachSecond)
    // The looks count from the launch, and the points from the start of the load.
    const offset = Math.round((Date.parse(summary.run.startedAt) - probed.launchedAt) / 1000)
    const cores = (probed.cpuSeconds[offset + to]! - probed.cpuSeconds[offset + from]!) / (to - from)
    const rate =
      summary.points.slice(from, to).reduce((all, point) => all + (point.answers?.tokens ?? 0), 0) / (to - from)
    return [
      plainRow(`${where}: tokens per second`, '', [rate], `from second ${from} to ${to}`),
      plainRow(`${where}: CPU`, '% of a core', [100 * cores]),
      plainRow(`${where}: CPU per token`, 'µs', [(1e6 * cores) / rate]),
      plainRow(`${where}: peak RSS`, 'MB', [peakMb]),
      ...(await model.compare(summary)).map((figure) => figureRow(where, figure)),
    ]
  })
}

/** The CPU time so far, at each whole second after the launch. */
const cpuEachSecond: Probe<{ launchedAt: number; cpuSeconds: number[] }> = async (pid, launchedAt, signal) => {
  const cpuSeconds = [0]
  try {
    for (;;) {
      await sleep(Math.max(0, launchedAt + 1000 * cpuSeconds.length - Date.now()), undefined, { signal })
      cpuSeconds.push(treeCpu(pid))
    }
  } catch {
    // The program has ended.
    return { launchedAt, cpuSeconds }
  }
}

function figureRow(where: string, { name, measured, truth }: ComparedFigure): Row {
  const unit = /^(firstText|tokenGap|textGap)\./.test(name) ? 'ms' : ''
  const error = measured === truth ? 0 : (100 * (measured - truth)) / truth
  return plainRow(
    `${where}: ${name}`,
    unit,
    [measured],
    `true: ${Number(truth.toFixed(2))}, error: ${error.toFixed(1)} %`,
  )
}

async function withModel(bench: Bench, use: (model: Model) => Promise<Row[]>): Promise<Row[]> {
  const model = await startModel(bench.cores.server)
  try {
    return await use(model)
  } finally {
    await model.stop()
  }
}

/** @param use gets the flags with which a command joins the cluster. */
async function withTwoWorkers(bench: Bench, use: (joining: string[]) => Promise<Row[]>): Promise<Row[]> {
  const redis = await startRedisOn(bench.cores.server, bench.folder)
  const joining = ['--redis', redis.url, '--strategy', 'even']
  const workers = ['w1', 'w2'].map((name) =>
    startOn(
      bench.cores.client,
      [...bench.builds[0].command, 'worker', ...joining, '--data-dir', join(bench.folder, name)],
      { stdio: 'ignore', env: { ...process.env, STAMPEDE_NODE_NAME: name } },
    ),
  )
  try {
    return await use(joining)
  } finally {
    await Promise.all(workers.map((worker) => end(worker)))
    await redis.stop()
  }
}
