import { constants, open, type FileHandle } from 'node:fs/promises'
import { basename } from 'node:path'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { bytes, count } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Message } from '../../../shared/messages/message.ts'
import { parseBytes } from '../../../shared/quantity.ts'
import {
  addMissing,
  missingCount,
  OMISSIONS,
  type MissingLines,
  type NodeLines,
  type Omission,
} from '../../../shared/results/logged-lines.ts'
import { extensionOf } from '../../../shared/task/request/file-type.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import { headerOf, LOG_FORMATS, type LogFormatName } from '../../engine/measure/log/formats.ts'
import { declaredIn } from '../../engine/measure/log/k6-formats.ts'
import { fileOfBatch } from '../../engine/measure/log/log-batch.ts'
import type { LogSettings, LogTarget } from '../../engine/measure/log/request-log.ts'
import type { Engine } from '../../engine/run/plan.ts'
import { isLogFormat, loggingEngine } from './logging-engine.ts'
import { noLines, RequestLogFile, type LineCounts } from './request-log-file.ts'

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
  readonly files: readonly LogFile[]
  /** Set before the first line if the log can get lines of other nodes. Each line then names its node. */
  node: { id: string; name: string } | undefined
  /** Returns an engine whose runs are logged. */
  logging(engine: Engine, tasks: Pick<TaskStore, 'run'>): Engine
  target(of: Pick<LogSettings, 'run' | 'scenario' | 'stage'>): LogTarget
  /** Counts this node's lines of a run in each file, until {@link endCount}. */
  beginCount(runId: string): LineCounts[]
  endCount(runId: string): void
  showProgress(text: Message): void
  warnAtEnd(text: Message): void
  /** @param keepsOld if nothing was logged, an existing file stays as it is. */
  close(keepsOld: boolean): Promise<ClosedLog>
}

export interface LogFile extends Pick<RequestLogFile, 'begin' | 'write' | 'flushed' | 'isBusy' | 'closedBy'> {
  /** Without its folder. */
  name: string
  format: LogFormatName
  failedOnly: boolean
  /**
   * Adds the lines that are missing of a run on a cluster to those that are named at the end.
   * @param refused those of them that the file itself has left out, and so has counted.
   */
  addMissing(nodes: readonly NodeLines[], refused: readonly MissingLines[]): void
  close(keepsOld: boolean): Promise<ClosedLog>
}

export interface LogListener {
  /** The log begins to leave out lines. */
  warn?: (text: Message) => void
  /** The log waits for lines of other nodes. */
  progress?: (text: Message) => void
}

interface ClosedLog {
  /** One for each file. */
  written: Message[]
  warnings: Message[]
  hasFailed: boolean
}

const MAX_DECLARED = 10_000
const COMPRESSED = /\.gz$/i

/**
 * Throws AppError `bad-input` for a wrong option, or a file that cannot be written.
 * @param further more files.
 */
export async function openRequestLog(
  options: RequestLogOptions,
  listener: LogListener,
  further: readonly RequestLogOptions[] = [],
): Promise<NodeLog> {
  const files: LogFile[] = []
  try {
    for (const one of [options, ...further]) files.push(await openFile(one, listener, () => log.node !== undefined))
  } catch (error) {
    // No file has begun, so none asks for its header.
    for (const file of files) await file.close(true)
    throw error
  }
  const counted = new Map<string, LineCounts[]>()
  const atEnd: Message[] = []
  const target: NodeLog['target'] = (of) => {
    const [first, ...others] = files.map(({ format, failedOnly }) => ({ format, failedOnly, node: log.node?.name }))
    return {
      settings: { ...first!, further: others, ...of },
      write(batch: unknown) {
        // The lines may come from the process of a script, which can send anything.
        if (typeof batch !== 'string') return
        const { file, lines } = fileOfBatch(batch)
        files[file]?.write(lines, counted.get(of.run)?.[file])
      },
    }
  }
  const log: NodeLog = {
    files,
    node: undefined,
    target,
    logging: loggingEngine(target, () => files.forEach((file) => file.begin())),
    beginCount: (runId) => counted.set(runId, files.map(noLines)).get(runId)!,
    endCount: (runId) => void counted.delete(runId),
    showProgress: (text) => listener.progress?.(text),
    warnAtEnd: (text) => void atEnd.push(text),
    async close(keepsOld) {
      const closed = await Promise.all(files.map((file) => file.close(keepsOld)))
      return {
        written: closed.flatMap(({ written }) => written),
        warnings: [...closed.flatMap(({ warnings }) => warnings), ...atEnd],
        hasFailed: closed.some(({ hasFailed }) => hasFailed),
      }
    },
  }
  return log
}

async function openFile(options: RequestLogOptions, { warn }: LogListener, hasNodes: () => boolean): Promise<LogFile> {
  const { file: path, limit = '1GB' } = options
  const format = formatOf(options)
  const maxBytes = limit === null ? Infinity : parseBytes(limit)
  if (!maxBytes) throw new AppError('bad-input', msg('requestLog.limitInvalid', { limit: limit! }))
  const explain = (reason: Omission, error: Error | null): Message =>
    reason === 'write-error'
      ? msg('requestLog.unwritable', { path, reason: errorReason(error) })
      : reason === 'limit'
        ? msg('requestLog.limit', { limit: bytes(maxBytes) })
        : reason === 'slow-disk'
          ? msg('requestLog.slow')
          : msg('requestLog.incomplete', { reason: msg(`requestLog.cause.${reason}`) })
  const file = new RequestLogFile(await openForWriting(path), {
    header: () => headerOf(format, hasNodes()),
    maxBytes,
    compresses: COMPRESSED.test(path),
    onOmission: (reason, error) => warn?.(explain(reason, error)),
  })
  const declared = new Set<string>()
  const ofOthers = new OthersLines()
  return {
    name: basename(path),
    format,
    failedOnly: options.failedOnly === true,
    begin: () => file.begin(),
    flushed: () => file.flushed(),
    isBusy: () => file.isBusy(),
    closedBy: () => file.closedBy(),
    addMissing: (nodes, refused) => ofOthers.add(nodes, refused),
    write(lines, counts) {
      const metric = declaredIn(lines)
      if (metric === undefined) return file.write(lines, counts)
      if (!declared.has(metric)) file.write(lines)
      if (declared.size < MAX_DECLARED) declared.add(metric)
    },
    async close(keepsOld) {
      if (!keepsOld) file.begin()
      const { written, leftOut, error } = await file.close()
      const lines = count(written - declared.size)
      return {
        written: [msg(LOG_FORMATS[format].write ? 'requestLog.written' : 'requestLog.measured', { path, lines })],
        warnings: ofOthers.texts({ ...(error && { 'write-error': 0 }), ...leftOut }, (cause) => explain(cause, error)),
        hasFailed: error !== null,
      }
    },
  }
}

async function openForWriting(path: string): Promise<FileHandle> {
  if (path === '' || path === '-') throw new AppError('bad-input', msg('requestLog.noFile'))
  return open(path, constants.O_WRONLY | constants.O_CREAT).catch((error: unknown) => {
    throw new AppError('bad-input', msg('requestLog.unwritable', { path, reason: errorReason(error) }), {
      hint: msg('requestLog.chooseFile'),
    })
  })
}

/** The lines of other nodes that have never reached a file, over all runs. */
class OthersLines {
  readonly #missing: MissingLines = {}
  readonly #estimated = new Set<Omission>()

  add(nodes: readonly NodeLines[], refused: readonly MissingLines[]): void {
    for (const { missing, isExact } of nodes) {
      addMissing(this.#missing, missing)
      for (const cause of OMISSIONS) if (!isExact && cause in missing) this.#estimated.add(cause)
    }
    for (const lines of refused) addMissing(this.#missing, lines, -1)
  }

  /** One for each cause. @param leftOut by the file itself. */
  texts(leftOut: MissingLines, explain: (cause: Omission) => Message): Message[] {
    const all = { ...leftOut }
    addMissing(all, this.#missing)
    return OMISSIONS.filter((cause) => cause in all).map((cause) =>
      msg('requestLog.leftOut', {
        reason: explain(cause),
        lines: missingCount(all[cause] ?? 0, cause, !this.#estimated.has(cause)),
      }),
    )
  }
}

function formatOf({ file, format }: RequestLogOptions): LogFormatName {
  const names = Object.keys(LOG_FORMATS) as LogFormatName[]
  const extension = extensionOf(file.replace(COMPRESSED, ''))
  if (format === undefined) return names.find((name) => LOG_FORMATS[name].extensions.includes(extension)) ?? 'jsonl'
  if (isLogFormat(format)) return format
  throw new AppError('bad-input', msg('requestLog.formatInvalid', { format, formats: names.join(', ') }))
}
