import { msg } from '../../shared/messages/en/data.ts'
import { type Text, english } from '../../shared/messages/message.ts'
import { AppError, problem } from '../../shared/errors.ts'
import { dataPath, HEAD_CHARACTERS } from '../../shared/task/data/data-text.ts'
import type { DataSpec } from '../../shared/task/task.ts'
import { parseCsv } from '../../shared/csv.ts'
import { RowScanner } from './row-scanner.ts'
import { RowIndex, type SharedRows } from './row-table.ts'
import { keepScanned, scanFile, scannedBefore, type ScannedFile } from './scan-file.ts'
import { uploadsOf } from '../../shared/task/data/uploads.ts'
import { verifyUploads } from './upload-files.ts'
import { maySkipRows, rowsPerIteration } from '../../shared/task/steps/loop-rows.ts'
import { jsonColumnsOf } from '../../shared/task/values/json-columns.ts'
import type { Workload, WorkloadData } from '../../shared/task/workload.ts'

/**
 * Prepares the data files of a task for reading rows by number, on the machine that sends the load. Throws AppError
 * `bad-input` for a data file or an upload that is missing or differs from the one the task was created with.
 */
export async function openData({
  data = {},
  ...task
}: Pick<Partial<Workload>, 'data' | 'request' | 'steps' | 'flow' | 'draw'>): Promise<SharedRows[]> {
  await verifyUploads(uploadsOf({ ...task, data }))
  const rows: SharedRows[] = []
  for (const [name, spec] of Object.entries(data)) {
    const opened = await openOne(name, spec)
    rows.push({
      ...opened,
      ...(spec.rowsPerUser === undefined ? orderOf(task, opened) : { stride: spec.rowsPerUser }),
      cast: spec.cast,
      jsonColumns: jsonColumnsOf({ ...task, data }, name),
    })
  }
  return rows
}

function orderOf(task: Pick<Workload, 'flow'>, { name, mode }: SharedRows): Pick<SharedRows, 'stride' | 'isOnDemand'> {
  return (mode ?? 'sequential') === 'sequential' && maySkipRows(task, name)
    ? { isOnDemand: true }
    : { stride: rowsPerIteration(task, name) }
}

async function openOne(name: string, spec: WorkloadData): Promise<SharedRows> {
  const { mode, rowOffset = 0, columns, rows, content, hash, delimiter = null } = spec
  const path = spec.csv ?? spec.jsonl ?? ''
  if (columns === undefined || rows === undefined || (content === undefined && hash === undefined))
    throw refused(name, msg('data.notRead', { path }), msg('data.useCommandLine'))
  const common = {
    name,
    mode,
    rowOffset,
    columns,
    rows,
    ...(spec.loose && { loose: spec.loose }),
    delimiter: spec.jsonl === undefined ? (delimiter ?? ',') : null,
  }
  if (content !== undefined) {
    const titles =
      common.delimiter === null ? [] : parseCsv(content.slice(0, HEAD_CHARACTERS), common.delimiter).rows[0]
    return { ...common, ...indexed(content, common.delimiter), titles, trim: true, encoding: 'utf-8', path: null }
  }
  const scanned = await scanKnown(name, path, spec)
  if (scanned.hash !== hash) throw refused(name, msg('data.fileChanged', { path }), msg('data.sameFile'))
  // A received file is named by its hash, so another process can only write the same bytes into it.
  const watched = path.endsWith(scanned.hash) ? {} : { changedAt: scanned.changedAt }
  const { encoding, titles, trim } = scanned
  return {
    ...common,
    rows: scanned.rows,
    ...scanned.index!.shared(),
    bytes: null,
    encoding,
    titles,
    trim,
    path,
    ...watched,
  }
}

async function scanKnown(name: string, path: string, spec: DataSpec): Promise<ScannedFile> {
  const { bytes, jsonl, delimiter, encoding, columns, header, loose, trim } = spec
  const { stat } = await import('node:fs/promises')
  const { size, mtimeMs } = await stat(path).catch((cause: unknown) => {
    throw missing(name, path, cause)
  })
  if (bytes !== undefined && size !== bytes)
    throw refused(
      name,
      msg('data.sizeChanged', { path, size: size.toLocaleString('en'), expected: bytes.toLocaleString('en') }),
      msg('data.sameFile'),
    )
  const before = scannedBefore(path, spec, { bytes: size, changedAt: mtimeMs })
  if (before !== undefined) return before
  const scanned = await scanFile(path, {
    format: jsonl === undefined ? 'csv' : 'jsonl',
    delimiter,
    encoding,
    ...(header === undefined ? {} : { columns, header }),
    loose,
    trim,
    file: path,
    isKnown: true,
    maxContent: -1,
    at: dataPath(name),
  })
  keepScanned(path, spec, scanned)
  return scanned
}

function indexed(
  content: string,
  delimiter: string | null,
): Pick<SharedRows, 'starts' | 'rowsPerBlock' | 'bytes' | 'rows'> {
  const text = Buffer.from(content, 'utf8')
  const bytes = new Uint8Array(new SharedArrayBuffer(text.length))
  bytes.set(text)
  const index = new RowIndex()
  let header = delimiter !== null
  const scanner = new RowScanner(
    ({ start }) => {
      if (!header) index.add(start)
      header = false
    },
    { delimiter, from: 0, encoding: 'utf-8' },
  )
  scanner.push(bytes)
  scanner.end()
  index.end(bytes.length)
  return { ...index.shared(), bytes, rows: index.rows }
}

function missing(name: string, path: string, cause: unknown): AppError {
  const code = (cause as NodeJS.ErrnoException).code
  return refused(
    name,
    code === 'ENOENT' ? msg('data.fileNotHere', { path }) : msg('file.unreadable', { path, reason: String(code) }),
    msg('data.sameFile'),
  )
}

function refused(name: string, message: Text, hint: Text): AppError {
  return new AppError('bad-input', `data.${name}: ${english(message)}`, {
    hint,
    problems: [problem(dataPath(name), message, hint)],
  })
}
