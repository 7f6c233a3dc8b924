import { constants, open } from 'node:fs/promises'
import { AppError, reasonOf } from '../../shared/errors.ts'
import { bytes, count } from '../../shared/format.ts'
import { msg } from '../../shared/messages/en/store.ts'
import type { Message } from '../../shared/messages/message.ts'
import { parseBytes } from '../../shared/quantity.ts'
import { extensionOf } from '../../shared/task/request/file-type.ts'
import { wholeOf } from '../../shared/task/scenarios/scenario-parts.ts'
import type { TaskStore } from '../backend/task-store.ts'
import { LOG_FORMATS, type LogFormatName } from '../engine/measure/log/formats.ts'
import type { LogSettings, LogTarget } from '../engine/measure/log/request-log.ts'
import type { Engine, EnginePlan } from '../engine/plan.ts'
import { RequestLogFile, type Omission } from './request-log-file.ts'

/** Set by whoever starts the process. A task or another node cannot set any of it. */
export interface RequestLogOptions {
  file: string
  format?: string | undefined
  failedOnly?: boolean | undefined
  limit?: string | undefined
}

/** The request log of a node, for all its runs. */
export interface NodeLog {
  /** Returns an engine whose runs are logged. */
  logging(engine: Engine, tasks: Pick<TaskStore, 'run'>): Engine
  target(of: Pick<LogSettings, 'run' | 'scenario' | 'stage'>): LogTarget
  /** @param keepsOld if nothing was logged, an existing file stays as it is. */
  close(keepsOld: boolean): Promise<{ written: Message; warnings: Message[]; hasFailed: boolean }>
}

const COMPRESSED = /\.gz$/i

/**
 * Throws AppError `bad-input` for a wrong option, or a file that cannot be written.
 * @param warn is told when the log begins to leave out lines.
 */
export async function openRequestLog(options: RequestLogOptions, warn: (text: Message) => void): Promise<NodeLog> {
  const { file: path, failedOnly = false, limit = '1GB' } = options
  const format = formatOf(options)
  const maxBytes = parseBytes(limit)
  if (!maxBytes) throw new AppError('bad-input', msg('requestLog.limitInvalid', { limit }))
  if (path === '' || path === '-') throw new AppError('bad-input', msg('requestLog.noFile'))
  const handle = await open(path, constants.O_WRONLY | constants.O_CREAT).catch((error: unknown) => {
    throw new AppError('bad-input', msg('requestLog.unwritable', { path, reason: reasonOf(error) }), {
      hint: msg('requestLog.chooseFile'),
    })
  })
  const explain = (reason: Omission, error: Error | null): Message =>
    reason === 'failed'
      ? msg('requestLog.unwritable', { path, reason: reasonOf(error) })
      : reason === 'limit'
        ? msg('requestLog.limit', { limit: bytes(maxBytes) })
        : msg('requestLog.slow')
  const file = new RequestLogFile(handle, {
    header: LOG_FORMATS[format].header,
    maxBytes,
    compresses: COMPRESSED.test(path),
    onOmission: (reason, error) => warn(explain(reason, error)),
  })
  // The lines may come from the process of a script, which can send anything.
  const write = (lines: unknown): void => void (typeof lines === 'string' && file.write(lines))
  const target: NodeLog['target'] = (of) => ({ settings: { format, failedOnly, ...of }, write })
  return {
    target,
    logging: (engine, tasks) => ({
      async prepare(plan, onNote, signal) {
        const run = await engine.prepare({ ...plan, requestLog: target(await runOf(plan, tasks)) }, onNote, signal)
        file.begin()
        return run
      },
    }),
    async close(keepsOld) {
      if (!keepsOld) file.begin()
      const { written, leftOut, error } = await file.close()
      const warnings = (Object.keys(leftOut) as Omission[])
        .filter((reason) => leftOut[reason] > 0 || (reason === 'failed' && error !== null))
        .map((reason) => msg('requestLog.leftOut', { reason: explain(reason, error), lines: count(leftOut[reason]) }))
      return {
        written: msg('requestLog.written', { path, lines: count(written) }),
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
