import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import type { ScriptHost } from '../../script/host.ts'
import { connectToParent } from '../../system/parent-link.ts'
import { threadRights } from '../../system/rights.ts'
import { createThreadEngine, machineOf } from '../run/thread-engine.ts'
import type { Engine, EnginePlan, EngineRun } from '../run/plan.ts'
import { clockLead } from './process-messages.ts'
import type { ProcessCommand, ProcessInput, ProcessReport, ScriptCommand, ScriptReport } from './process-messages.ts'
import { maskLog } from '../measure/mask-log.ts'
import { scrubberOf as scrubberOfTask, scrubberOfScript, type Scrub } from '../request/scrubber.ts'
import { prepareThread } from '../script/prepare-thread.ts'
import { ThreadSupply } from '../threads/thread-supply.ts'
import { askForFineClock } from '../threads/ticker-clock.ts'
import { useAwakeClock } from '../../system/awake-clock.ts'
import { useLocalIps } from '../../system/local-ips.ts'
import { usePrivateHostsOfNode } from '../../system/private-hosts.ts'
import { shareRunningSteps } from '../../system/running-step.ts'
import { CommonParts } from '../threads/common-parts.ts'
import { SharedThreads, UNSHARED_THREADS } from '../threads/shared-threads.ts'
import { threadHeapMb, USER_WITH_CODE_MB } from '../threads/thread-heaps.ts'
import { initialThreads } from '../run/thread-count.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { OfRun } from '../threads/thread-messages.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { CompiledScript } from '../../script/compile/compiled-script.ts'
import { compiledOf, rememberCompiled } from '../../script/load/compiled-scripts.ts'
import type { CompiledMessage } from './share-compiled.ts'
import { pipedLog } from '../script/piped-log.ts'
import { httpDebugOf } from '../try/http-debug.ts'
import type { OnceCommand, OnceReport } from '../try/once-messages.ts'
import { ProcessValues } from '../shared-values/process-values.ts'
import { SharedStore } from '../shared-values/shared-store.ts'

/**
 * Entry point of the process for tasks with a script or code. The process executes either the scenarios of one run,
 * controlled by `node-engine.ts`, or parts of a script or steps with code outside of a run.
 */

const MEMORY_CHECK_MS = 250
const SHARING_MS = 100
/** An iteration's objects live until its last response; with a small young generation, V8 would promote them all. */
const YOUNG_GENERATION_MB = 32
/** Limits error messages, because a script can throw text of any length and the node sends it with each heartbeat. */
const MAX_ERROR_CHARS = 2000

useLocalIps(process.env['STAMPEDE_LOCAL_IPS'])
usePrivateHostsOfNode()
shareRunningSteps()

const node = connectToParent<
  (ProcessReport & OfRun) | ScriptReport | OnceReport | CompiledMessage,
  (ProcessCommand & OfRun) | ScriptCommand | OnceCommand | CompiledMessage
>()
const runs = new Map<OfRun['run'], EngineRun>()
const spreadRuns = new Set<OfRun['run']>()
const commonParts = new CommonParts()
let compiledByNode: CompiledScript | undefined
let compiling: Promise<void> | undefined
let engine: Engine | undefined
let sharedValues: ProcessValues | undefined
let memoryWatch: NodeJS.Timeout | undefined
/** Difference between the monotonic clocks of this process and the node, ms. */
let clockDifference = 0
let siblingsPercent = 0
let isPreparedForStages = false
let hasTraces: (() => boolean) | undefined
/** Removes the secrets of the script from its errors. */
let scrub: Scrub = (text) => text

async function executeRun(plan: EnginePlan, given: ProcessInput, index: OfRun['run']): Promise<void> {
  const send = (report: ProcessReport): void => node.send({ ...report, run: index })
  try {
    const { script } = plan.spec
    memoryWatch ??= limitMemory(given.memoryMb)
    if (script !== undefined) await (compiling ??= compile(script))
    engine ??= engineOf(given, plan)
    if (given.requestLog !== undefined)
      plan.requestLog = { settings: given.requestLog, write: (lines) => send({ type: 'requests', lines }) }
    plan.onUsers = (users) => send({ type: 'users', users })
    plan.onQueueRequests = (thread, requests) => send({ type: 'queue', thread, requests })
    const run = await engine.prepare(plan, (note) => send({ type: 'note', note }))
    runs.set(index, run)
    if (plan.isSpread) spreadRuns.add(index)
    send({ type: 'ready', lane: run.lane, threads: run.threads })
    for await (const sample of run.samples()) {
      // The node needs all values for the teardown before it gets the last sample.
      sharedValues?.sendChanges()
      send({ type: 'sample', sample })
    }
  } catch (error) {
    scrub = plan.spec.script === undefined ? scrubberOfTask(plan.spec) : scrubberOfScript(plan.spec.script)
    fail(error, index)
  }
}

/** See `share-compiled.ts`. */
async function compile(script: ScriptSpec): Promise<void> {
  if (compiledByNode !== undefined) rememberCompiled(script, compiledByNode)
  else node.send({ type: 'compiled', compiled: await compiledOf(script) })
}

/** @param first the run, or the first of its scenarios. */
function engineOf(given: ProcessInput, first: EnginePlan): Engine {
  clockDifference = clockLead() - given.clockLead
  // It lasts until the process ends. The ticker threads cannot ask for it, because they may not load addons.
  askForFineClock(given.clockAddon)
  const entries = { thread: new URL(given.thread), ticker: new URL(given.ticker) }
  const cores = Math.ceil(given.cores)
  const threads = Math.max(
    initialThreads(first, given.cores),
    parentOfPart(first.runId) === null ? 1 : Math.min(cores, UNSHARED_THREADS),
  )
  const supply = new ThreadSupply(entries, {
    execArgv: threadRights(entries.thread, given.readable),
    heapMb: threadHeapMb(given.heapsMb, threads),
    youngMb: YOUNG_GENERATION_MB,
    userMb: USER_WITH_CODE_MB,
  })
  return createThreadEngine(
    new SharedThreads(supply, cores),
    async () => given.allowedHosts,
    () => machineOf(given.cores, () => siblingsPercent),
  )
}

function shareValues(): ProcessValues {
  const values = new ProcessValues(SharedStore.ofProcess(), (changes) => node.send({ type: 'shared', changes }))
  setInterval(() => values.sendChanges(), SHARING_MS).unref()
  return values
}

function sendRequests(lines: string): void {
  node.send({ type: 'requests', lines })
}

/** Limits the memory of the whole process, because the heap limit does not cover buffers such as bodies. */
function limitMemory(maxMb: number): NodeJS.Timeout {
  return setInterval(() => {
    if (usedBytes() > maxMb * 2 ** 20) fail(new AppError('internal', msg('process.tooMuchMemory', { most: maxMb })))
  }, MEMORY_CHECK_MS).unref()
}

function usedBytes(): number {
  try {
    return process.memoryUsage.rss()
  } catch {
    // On Linux, rss() reads a file, so it fails when no file descriptor is left. Use the peak memory instead.
    return process.resourceUsage().maxRSS * 1024
  }
}

async function executeSteps(command: OnceCommand): Promise<void> {
  scrub = scrubberOfTask(command.call.spec)
  limitMemory(command.memoryMb)
  // Both are entry files, which lie in one folder in the build as in the source.
  const thread = new URL(import.meta.url.endsWith('.ts') ? '../engine-thread.ts' : 'engine.js', import.meta.url)
  await (await import('../try/watched-thread.ts')).onceInThread(command, thread, (report) => node.send(report))
}

async function executeScript(command: ScriptCommand): Promise<void> {
  scrub = scrubberOf(command)
  const log = pipedLog(scrub, (level, text) => node.send({ type: 'log', level, text: maskLog(text) }))
  if (command.type === 'read') {
    const { readGivenScript } = await import('../../script/load/given-script.ts')
    prepareThread()
    return node.send({ type: 'read', ...(await readGivenScript(command.script)) })
  }
  const { callScript, inspectScript } = await import('../script/call-script.ts')
  if (command.type === 'inspect') {
    prepareThread(command.folders.readable)
    return node.send({ type: 'inspected', ...(await inspectScript(command, log)) })
  }
  await (compiling ??= compile(command.spec.script))
  const isClean = await prepareStage(command.spec.script, command.isFollowed === true)
  if (command.type === 'generate') {
    const { generatedArrays } = await import('../../script/load/generated-arrays.ts')
    const sharedArrays = await generatedArrays(command.spec)
    return node.send({ type: 'generated', sharedArrays, isReusable: isClean() })
  }
  const wrap = command.isWatched ? await watcher() : await httpDebugOf(command.spec.script)
  const end = await callScript(command, log, sendRequests, wrap, () => node.send({ type: 'calling' }))
  // A function that has failed may have been interrupted anywhere.
  node.send({ type: 'called', end, isReusable: (end?.abort ?? end?.error ?? null) === null && isClean() })
}

/** Returns a function that tells whether the process can execute the stage that follows. */
async function prepareStage(script: ScriptSpec, isFollowed: boolean): Promise<() => boolean> {
  if (!isPreparedForStages) {
    isPreparedForStages = true
    prepareThread()
    useAwakeClock()
  }
  if (!isFollowed) return () => false
  hasTraces ??= await (await import('../../script/load/shared-traces.ts')).watchTraces(script)
  return () => !hasTraces!()
}

async function watcher(): Promise<(host: ScriptHost) => ScriptHost> {
  const { watchedHost } = await import('../try/watched-host.ts')
  return (host) => watchedHost(host, (event) => node.send({ type: 'seen', event }))
}

function scrubberOf(command: ScriptCommand): Scrub {
  if (command.type === 'inspect') return scrubberOfScript(command)
  return scrubberOfScript(command.type === 'read' ? command.script : command.spec.script)
}

function execute(command: Exclude<ProcessCommand, { type: 'plan' }> & OfRun): void {
  const run = runs.get(command.run)
  switch (command.type) {
    case 'begin':
      if (sharedValues !== undefined) SharedStore.ofProcess().begin(spreadRuns.has(command.run))
      return run?.begin(command.startAt + clockDifference, command.fromMs)
    case 'lease':
      return run?.extendLease(command.untilMs + clockDifference)
    case 'profile':
      return run?.setProfile(command.profile, command.growth)
    case 'userLimit':
      return run?.limitUsers?.(command.perSecond)
    case 'share':
      return run?.setShare(command.share, command.fromMs, command.progress)
    case 'stop':
      return run?.stop(command.atMs, command.graceMs)
    case 'taken':
      return run?.answerTakers?.(command.thread, command.answers)
    case 'shared':
      return (sharedValues ??= shareValues()).receive(command.changes)
    case 'kill':
      return void run?.kill()
    case 'siblings':
      siblingsPercent = command.cpuPercent
  }
}

/** Without `run`, all runs of the process fail. */
function fail(error: unknown, run?: number): void {
  const known = error instanceof AppError ? error : new AppError('cannot-start', errorReason(error))
  node.send({ type: 'failed', run, error: known.mapMessages((text) => scrub(text).slice(0, MAX_ERROR_CHARS)).toJSON() })
}

function isForScript(command: ProcessCommand | ScriptCommand): command is ScriptCommand {
  return ['inspect', 'read', 'generate', 'call'].includes(command.type)
}

node.onMessage((command) => {
  if (command.type === 'compiled') compiledByNode = command.compiled
  else if (command.type === 'plan') void executeRun(commonParts.putBack(command.plan), command.given, command.run)
  else if (command.type === 'once') executeSteps(command).catch(fail)
  else if (isForScript(command)) executeScript(command).catch(fail)
  else execute(command)
})
