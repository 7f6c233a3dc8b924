import type { Text } from '../../shared/messages/message.ts'
import { msg } from '../../shared/messages/en/data.ts'
import { isAbsolute } from 'node:path'
import type { z } from 'zod'
import type { CsvOptions } from '../../shared/csv.ts'
import { AppError, type Problem, problem } from '../../shared/errors.ts'
import { dataObject, MAX_CONTENT_CHARACTERS } from '../../shared/task/schema/data-schema.ts'
import { dataPath } from '../../shared/task/data/data-text.ts'
import { keepScanned, scanFile } from './scan-file.ts'
import { resolveWritten } from './written-path.ts'

/** A data entry of a task file, not validated yet. */
type RawData = Record<string, unknown>

/**
 * Reads the data files that a task names, on the machine where the task is created. The content of small files becomes
 * part of the task; for large files the task stores path, size and hash. Entries that already contain rows stay as they
 * are.
 * @param folder base of relative paths.
 * @param notes receives a note if a file was read in a way that its author may not expect.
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
    read[name] = isUnread(entry) ? await readEntry(name, entry, folder, room, problems, notes) : entry
    const content = (read[name] as RawData | null)?.['content']
    if (typeof content === 'string') room -= content.length
  }
  return read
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
  notes: Problem[],
): Promise<RawData> {
  // Invalid entries stay as they are; the parser of the task reports them.
  const { success, data: written } = dataObject.safeParse(raw)
  if (!success) return raw
  const format = written.jsonl === undefined ? 'csv' : 'jsonl'
  const path = resolveWritten(folder, written[format] ?? '')
  try {
    const { header: _, ...rest } = written
    const scanned = await scanFile(path, {
      ...rest,
      ...givenNames(written),
      format,
      maxContent: room,
      at: dataPath(name),
    })
    const { hash, bytes, encoding, delimiter, columns, rows, header, content } = scanned
    notes.push(...scanned.notes)
    const layout = { ...(delimiter === null ? {} : { delimiter }), ...(header === undefined ? {} : { header }) }
    if (content === null) keepScanned(path, { hash, encoding, ...layout }, scanned)
    return {
      ...rest,
      hash,
      bytes,
      encoding,
      columns,
      rows,
      ...layout,
      ...(content === null ? { [format]: path } : { content }),
    }
  } catch (error) {
    if (error instanceof AppError) problems.push(...error.problems)
    else
      problems.push(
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
