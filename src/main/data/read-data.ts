import type { Text } from '../../shared/messages/message.ts'
import { msg } from '../../shared/messages/en/data.ts'
import { existsSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import type { z } from 'zod'
import type { CsvOptions } from '../../shared/csv.ts'
import { AppError, type Problem, problem } from '../../shared/errors.ts'
import { defined } from '../../shared/records.ts'
import { dataObject, looseProblems, MAX_CONTENT_CHARACTERS } from '../../shared/task/schema/parts/data-schema.ts'
import { dataPath } from '../../shared/task/data/data-text.ts'
import { hasMaskedRows, maskColumns } from '../../shared/task/secrets/secret-columns.ts'
import type { DataSpec } from '../../shared/task/task.ts'
import { baseNameOf } from '../../shared/task/data/uploads.ts'
import { keepScanned, scanFile } from './scan-file.ts'
import { resolveWritten } from './written-path.ts'

/** A data entry of a task file, not validated yet. */
type RawData = Record<string, unknown>

/**
 * Reads the data files that a task names, on the machine where the task is created. The content of small files becomes
 * part of the task; for large files the task stores path, size and hash. Entries that already contain rows stay as they
 * are, unless these are masked and their file is there.
 * @param folder base of relative paths.
 * @param notes receives a warning if such a file has other rows than the masked ones.
 */
export async function readData(
  data: Record<string, unknown>,
  folder: string,
  problems: Problem[],
  notes: Problem[] = [],
): Promise<Record<string, unknown>> {
  let room = MAX_CONTENT_CHARACTERS
  const read: Record<string, unknown> = {}
  for (const [name, entry] of Object.entries(data)) {
    const wanted = withFileForMasks(entry, folder)
    read[name] = isUnread(wanted) ? await readEntry(name, wanted, folder, room, problems) : entry
    if (wanted !== entry) notes.push(...otherRows(name, entry as DataSpec, read[name] as DataSpec))
    const content = (read[name] as RawData | null)?.['content']
    if (typeof content === 'string') room -= content.length
  }
  return read
}

/** The name of the file that can stand in for the masked rows of an exported task. It lies beside the task file. */
export function fileForMasks(entry: unknown): string | undefined {
  const { csv, jsonl = csv } = hasMaskedRows(entry) ? (entry as RawData) : {}
  return typeof jsonl === 'string' ? baseNameOf(jsonl) : undefined
}

function withFileForMasks(entry: unknown, folder: string): unknown {
  const file = fileForMasks(entry)
  if (file === undefined || !existsSync(join(folder, file))) return entry
  const { mode, reuse, trim, cast, secret, files, jsonl, encoding } = entry as RawData
  return defined({ [jsonl === undefined ? 'csv' : 'jsonl']: file, mode, reuse, trim, cast, secret, files, encoding })
}

function otherRows(name: string, masked: DataSpec, read: DataSpec): Problem[] {
  if (read.rows === undefined || maskColumns(read).content === masked.content) return []
  return [problem(dataPath(name), msg('data.otherRows', { path: fileForMasks(masked)! }))]
}

/** For a data file with secret columns that is not there; null for other entries. @param path where it should be. */
export function missingSecretFile(name: string, { csv, jsonl = csv, secret }: RawData, path: string): Problem | null {
  if (!Array.isArray(secret) || secret.length === 0 || existsSync(path)) return null
  const message = msg('data.secretFileMissing', { path: String(jsonl), columns: secret.join(', ') })
  return problem(dataPath(name), message, msg('data.supplyFile', { path, name }))
}

function isUnread(entry: unknown): entry is RawData {
  return (
    typeof entry === 'object' &&
    entry !== null &&
    !('content' in entry) &&
    ['csv', 'jsonl'].some((format) => typeof (entry as RawData)[format] === 'string')
  )
}

async function readEntry(
  name: string,
  raw: RawData,
  folder: string,
  room: number,
  problems: Problem[],
): Promise<RawData> {
  // Invalid entries stay as they are; the parser of the task reports them.
  const { success, data: written } = dataObject.safeParse(raw)
  if (!success || looseProblems(name, written).length > 0) return raw
  const format = written.jsonl === undefined ? 'csv' : 'jsonl'
  const path = resolveWritten(folder, written[format] ?? '')
  try {
    const { header: _, loose, trim, ...rest } = written
    const scanned = await scanFile(path, {
      ...rest,
      ...givenNames(written),
      loose,
      trim,
      format,
      file: written[format] ?? path,
      maxContent: room,
      at: dataPath(name),
    })
    const { hash, bytes, encoding, delimiter, columns, rows, header, content } = scanned
    const layout = defined<Partial<DataSpec>>({
      delimiter: delimiter ?? undefined,
      header,
      trim: content === null && format === 'csv' ? scanned.trim : undefined,
    })
    if (content === null) keepScanned(path, { hash, encoding, ...layout, ...(loose && { loose }) }, scanned)
    return {
      ...rest,
      hash,
      bytes,
      encoding,
      columns,
      rows,
      ...layout,
      ...(content === null ? { [format]: path, ...(loose && { loose }) } : { content }),
    }
  } catch (error) {
    if (error instanceof AppError) problems.push(...error.problems)
    else
      problems.push(
        missingSecretFile(name, raw, path) ??
          problem(
            dataPath(name),
            msg('file.unreadable', {
              path: isAbsolute(written[format] ?? '') ? path : (written[format] ?? path),
              reason: reasonOf(error),
            }),
            msg('data.relativePath', { path }),
          ),
      )
    return raw
  }
}

/**
 * Column names written by the user. Names found in the file earlier are not used, because the file may have changed.
 */
function givenNames({ columns, header, rows }: z.output<typeof dataObject>): CsvOptions {
  return rows === undefined || header !== undefined ? { columns, header } : { columns: undefined }
}

function reasonOf(error: unknown): Text {
  const { code } = error as NodeJS.ErrnoException
  if (code === 'ENOENT') return msg('file.notFound')
  return code === 'EACCES' ? msg('file.noPermission') : code === 'EISDIR' ? msg('file.isFolder') : String(code ?? error)
}
