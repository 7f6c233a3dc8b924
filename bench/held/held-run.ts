import { setTimeout as sleep } from 'node:timers/promises'
import type { Bench } from '../bench-context.ts'
import { treeMemory, withOrphans } from '../k6/process-tree.ts'
import { checkRequests } from '../k6/runs.ts'
import { measure, type Probe } from '../measure.ts'
import { treeCpu } from '../proc.ts'
import { startFeed, type Feed, type FeedCounts } from '../targets/start-feed.ts'
import type { HeldLoad, Holder } from './holders.ts'

/** The state of all processes of a tool, and of its server. */
interface Look extends FeedCounts {
  mb: number
  cpuSeconds: number
}

export interface HeldRun {
  /** From launch to exit. */
  cpuSeconds: number
  /** After each tenth of the time, from the second on. */
  looks: Look[]
}

/** The load lasts this much longer, so that the last look finds all connections open. */
const MARGIN_SECONDS = 5
/** k6 prepares all VUs before its load begins. */
const SPARE_SECONDS = 300

/** Throws unless the server has had exactly these connections all the time, and its messages have arrived. */
export async function heldRun(bench: Bench, holder: Holder, connections: number, minutes: number): Promise<HeldRun> {
  const tenth = minutes * 6
  const load: HeldLoad = { connections, rampSeconds: tenth, seconds: minutes * 60 + MARGIN_SECONDS }
  const name = `${holder.name}, ${connections}`
  const feed = await startFeed(bench.cores.server)
  try {
    const { argv, received } = holder.command(bench, name.replace(/\W+/g, '-'), feed, load)
    const { code, stdout, stderr, cpuSeconds, probed } = await measure({
      argv: withOrphans(argv),
      core: bench.cores.client,
      servers: [feed.pid],
      limitSeconds: load.seconds + SPARE_SECONDS,
      probe: looksAt(feed, tenth, ({ open, mb }) => bench.say(`  ${name}: ${open} open, ${Math.round(mb)} MB`)),
    })
    if (code !== 0) throw new Error(`${name} ended with ${code}: ${stderr.slice(-300)}`)
    const { opened, sent } = await feed.counts()
    if (opened !== connections || probed.length < 9 || probed.some(({ open }) => open !== connections))
      throw new Error(`${name}: ${opened} were opened, and ${probed.map(({ open }) => open).join(', ')} were open`)
    checkRequests(name, { done: received(stdout), failed: 0 }, sent)
    return { cpuSeconds, looks: probed }
  } finally {
    await feed.stop()
  }
}

/** The time counts from the first connection. */
function looksAt(feed: Feed, tenthSeconds: number, show: (look: Look) => void): Probe<Look[]> {
  return async (pid, _launchedAt, signal) => {
    const pause = (ms: number): Promise<void> => sleep(Math.max(ms, 0), undefined, { signal }).catch(() => undefined)
    while (!signal.aborted && (await feed.counts()).opened === 0) await pause(100)
    const first = performance.now()
    const looks: Look[] = []
    for (let tenths = 2; tenths <= 10; tenths++) {
      await pause(first + tenths * tenthSeconds * 1000 - performance.now())
      if (signal.aborted) break
      const look = { cpuSeconds: treeCpu(pid), ...(await feed.counts()), mb: (await treeMemory(pid)).mb }
      looks.push(look)
      show(look)
    }
    return looks
  }
}
