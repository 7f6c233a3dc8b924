import { constants, open } from 'node:fs/promises'
import { decorated } from '../../shared/decorated.ts'
import { AppError, errorReason } from '../../shared/errors.ts'
import { bytes, count } from '../../shared/format.ts'
import { msg } from '../../shared/messages/en/store.ts'
import type { Message } from '../../shared/messages/message.ts'
import { parseBytes } from '../../shared/quantity.ts'
import { plannedUserCount } from '../../shared/task/load/load.ts'
import { extensionOf } from '../../shared/task/request/file-type.ts'
import { wholeOf } from '../../shared/task/scenarios/scenario-parts.ts'
import { scenarioOptions } from '../../shared/task/script.ts'
import type { TaskStore } from '../backend/task-store.ts'
import { LOG_FORMATS, type LogFormatName } from '../engine/measure/log/formats.ts'
import { RequestLog, type LogSettings, type LogTarget } from '../engine/measure/log/request-log.ts'
import type { Engine, EnginePlan, EngineRun } from '../engine/plan.ts'
import { RequestLogFile, type Omission } from './request-log-file.ts'
import { declaredIn } from '../engine/measure/log/k6-formats.ts'
import { builtInValues } from '../engine/measure/log/k6-measurements.ts'
import { fileOfBatch } from '../engine/measure/log/log-batch.ts'

/** Set by whoever starts the process. A task or another node cannot set any of it. */
export interface RequestLogOptions {
  file: string
  format?: string | undefined
  failedOnly?: boolean | undefined
  /** Null: no limit. */
  limit?: string | null | undefined
}

/** The request log of a node, for all its runs. */
export interface NodeLog {
  /** Returns an engine whose runs are logged. */
  logging(engine: Engine, tasks: Pick<TaskStore, 'run'>): Engine
  target(of: Pick<LogSettings, 'run' | 'scenario' | 'stage'>): LogTarget
  /** @param keepsOld if nothing was logged, an existing file stays as it is. */
  close(keepsOld: boolean): Promise<ClosedLog>
}

interface ClosedLog {
  /** One for each file. */
  written: Message[]
  warnings: Message[]
  hasFailed: boolean
}

interface OpenFile extends Pick<NodeLog, 'close'>, Pick<RequestLogFile, 'begin' | 'write'> {
  format: LogFormatName
}

const MAX_DECLARED = 10_000
const COMPRESSED = /\.gz$/i

/**
 * Throws AppError `bad-input` for a wrong option, or a file that cannot be written.
 * @param warn is told when the log begins to leave out lines.
 * @param further more files, which get all requests.
 */
export async function openRequestLog(
  options: RequestLogOptions,
  warn: (text: Message) => void,
  further: readonly RequestLogOptions[] = [],
): Promise<NodeLog> {
  const files: OpenFile[] = []
  try {
    for (const one of [options, ...further]) files.push(await openFile(one, warn))
  } catch (error) {
    for (const file of files) await file.close(true)
    throw error
  }
  const write = (batch: unknown): void => {
    // The lines may come from the process of a script, which can send anything.
    if (typeof batch !== 'string') return
    const { file, lines } = fileOfBatch(batch)
    files[file]?.write(lines)
  }
  const [format, ...others] = files.map((file) => file.format)
  const settings = {
    format: format!,
    failedOnly: options.failedOnly === true,
    ...(others.length > 0 && { further: others }),
  }
  const target: NodeLog['target'] = (of) => ({ settings: { ...settings, ...of }, write })
  const users = new LoggedUsers()
  return {
    target,
    logging: (engine, tasks) => ({
      async prepare(plan, ...rest) {
        const requestLog = target(await runOf(plan, tasks))
        const run = await engine.prepare({ ...plan, requestLog }, ...rest)
        for (const file of files) file.begin()
        return users.watch(run, plan, requestLog)
      },
    }),
    async close(keepsOld) {
      const closed = await Promise.all(files.map((file) => file.close(keepsOld)))
      return {
        written: closed.flatMap(({ written }) => written),
        warnings: closed.flatMap(({ warnings }) => warnings),
        hasFailed: closed.some(({ hasFailed }) => hasFailed),
      }
    },
  }
}

async function openFile(options: RequestLogOptions, warn: (text: Message) => void): Promise<OpenFile> {
  const { file: path, limit = '1GB' } = options
  const format = formatOf(options)
  const maxBytes = limit === null ? Infinity : parseBytes(limit)
  if (!maxBytes) throw new AppError('bad-input', msg('requestLog.limitInvalid', { limit: limit! }))
  if (path === '' || path === '-') throw new AppError('bad-input', msg('requestLog.noFile'))
  const handle = await open(path, constants.O_WRONLY | constants.O_CREAT).catch((error: unknown) => {
    throw new AppError('bad-input', msg('requestLog.unwritable', { path, reason: errorReason(error) }), {
      hint: msg('requestLog.chooseFile'),
    })
  })
  const explain = (reason: Omission, error: Error | null): Message =>
    reason === 'failed'
      ? msg('requestLog.unwritable', { path, reason: errorReason(error) })
      : reason === 'limit'
        ? msg('requestLog.limit', { limit: bytes(maxBytes) })
        : msg('requestLog.slow')
  const file = new RequestLogFile(handle, {
    header: LOG_FORMATS[format].header,
    maxBytes,
    compresses: COMPRESSED.test(path),
    onOmission: (reason, error) => warn(explain(reason, error)),
  })
  const declared = new Set<string>()
  return {
    format,
    begin: () => file.begin(),
    write(lines) {
      const metric = declaredIn(lines)
      if (metric === undefined || !declared.has(metric)) file.write(lines)
      if (metric !== undefined && declared.size < MAX_DECLARED) declared.add(metric)
    },
    async close(keepsOld) {
      if (!keepsOld) file.begin()
      const { written, leftOut, error } = await file.close()
      const warnings = (Object.keys(leftOut) as Omission[])
        .filter((reason) => leftOut[reason] > 0 || (reason === 'failed' && error !== null))
        .map((reason) => msg('requestLog.leftOut', { reason: explain(reason, error), lines: count(leftOut[reason]) }))
      return {
        written: [
          msg(LOG_FORMATS[format].write ? 'requestLog.written' : 'requestLog.measured', {
            path,
            lines: count(written - declared.size),
          }),
        ],
        warnings,
        hasFailed: error !== null,
      }
    },
  }
}

function formatOf({ file, format }: RequestLogOptions): LogFormatName {
  const names = Object.keys(LOG_FORMATS) as LogFormatName[]
  const extension = extensionOf(file.replace(COMPRESSED, ''))
  if (format === undefined) return names.find((name) => LOG_FORMATS[name].extensions.includes(extension)) ?? 'jsonl'
  if (names.includes(format as LogFormatName)) return format as LogFormatName
  throw new AppError('bad-input', msg('requestLog.formatInvalid', { format, formats: names.join(', ') }))
}

/** A node executes a scenario as an ordinary task. Only the whole run has its name. */
async function runOf(
  { runId, spec }: EnginePlan,
  tasks: Pick<TaskStore, 'run'>,
): Promise<Pick<LogSettings, 'run' | 'scenario'>> {
  const whole = wholeOf(runId)
  if (whole === null) return { run: runId, scenario: spec.script?.scenario ?? null }
  const run = await tasks.run(whole.id).catch(() => null)
  return { run: whole.id, scenario: Object.keys(run?.spec.scenarios ?? {})[whole.index] ?? spec.name }
}

interface Users {
  active: number
  most: number
}

/** Logs k6's metrics `vus`, `vus_max` and `dropped_iterations`, which no single thread or scenario knows. */
class LoggedUsers {
  /** Of the runs that are sending. The first one logs the sum. */
  readonly #running = new Set<Users>()

  watch(run: EngineRun, plan: EnginePlan, target: LogTarget): EngineRun {
    const log = new RequestLog(target, (text) => text)
    return log.hasMeasurements ? decorated(run, { samples: () => this.#samples(run, plan, log) }) : run
  }

  async *#samples(
    run: EngineRun,
    { spec, load, share }: EnginePlan,
    log: RequestLog,
  ): ReturnType<EngineRun['samples']> {
    const options = spec.script === undefined ? {} : scenarioOptions(spec.script)
    const planned = load.model === 'closed' ? plannedUserCount(load) : Number(options['preAllocatedVUs'] ?? 0)
    const own = { active: 0, most: Math.round(planned * share.reduce((sum, { from, to }) => sum + to - from, 0)) }
    const tags = Object.fromEntries(Object.entries(spec.tags).filter(([name]) => !(name in Object(options['tags']))))
    log.thresholds = spec.script?.options?.['thresholds']
    try {
      for await (const sample of run.samples()) {
        const now = performance.now()
        own.active = sample.activeUsers ?? sample.inFlight + sample.queued
        own.most = Math.max(own.most, own.active)
        const all = [...this.#running.add(own)]
        const sum = (name: keyof Users): number => all.reduce((total, users) => total + users[name], 0)
        if (all[0] === own && !sample.last)
          log.measured(builtInValues({ vus: sum('active'), vus_max: sum('most') }), tags, now)
        const { dropped } = sample.tally
        const scenario = log.settings.scenario ?? 'default'
        if (dropped > 0) log.measured(builtInValues({ dropped_iterations: dropped }), { ...spec.tags, scenario }, now)
        log.flush()
        yield sample
      }
    } finally {
      this.#running.delete(own)
    }
  }
}
