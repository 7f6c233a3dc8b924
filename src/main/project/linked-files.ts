import { isAbsolute, join, posix } from 'node:path'
import { fileNameOf } from '../../shared/file-name.ts'
import { isSame } from '../../shared/plain-input.ts'
import { ofEach } from '../../shared/records.ts'
import { mapScripts, scriptsIn, textOfCode, unreadFileOf } from '../../shared/task/code-parts.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import { hasMaskedRows, hasSecretColumns } from '../../shared/task/secrets/secret-columns.ts'
import type { DataSpec, TaskSpec } from '../../shared/task/task.ts'
import { PROTOSET } from '../proto/read-proto.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import type { Fields } from '../task-files/sources/task-source.ts'
import type { Changes } from './changes.ts'
import { readInside } from './folder-files.ts'
import { encodedLike, encodedRows } from './file-encoding.ts'
import { pathFrom, withRequestFiles, type OpenedFile } from './read-file.ts'
import type { BodyEdit } from './shared-bodies.ts'
import { objectsInList, only, without, withoutRepeats } from './task-parts.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { isRowPath } from '../../shared/task/data/uploads.ts'
import { mapRequests, requestsOf } from '../../shared/task/parts.ts'

/** A parsed task contains the contents of files. In a task file, their paths stand in their places. */

/** Fields that were read from a file, and the written fields that name it. */
interface Link {
  read: Fields
  written: Fields
  /** What follows from the name of the file. It is written once the content stands in the task. */
  implied?: Fields
}

const KINDS = [
  { written: ['bodyFile'], read: ['body', 'bodyBase64', 'upload'] },
  { written: ['proto', 'protoPath', 'descriptor'], read: ['proto', 'descriptor'] },
  { written: ['file'], read: ['base64', 'upload'] },
  { written: ['upload'], read: ['upload'] },
]
/** The fields of a data file that do not depend on its content. */
const USAGE = ['mode', 'reuse', 'cast', 'secret', 'files']

export class LinkedFiles {
  readonly #changes: Changes
  readonly #path: string
  readonly #file: OpenedFile | null
  /** The written fields of the data that this save has put into files, by content. */
  readonly #saved = new Map<string, Fields>()
  readonly #links: Link[] = []

  /** @param file what the task at `path` was made from, in the same folder; null for a new task. */
  static async of(changes: Changes, path: string, file: OpenedFile | null): Promise<LinkedFiles> {
    const linked = new LinkedFiles(changes, path, file)
    if (file === null) return linked
    const holders = (task: Fields): Fields[] =>
      requestsOf(task).flatMap((one) => [one, ...objectsInList(one['multipart'])])
    const read = holders(await withRequestFiles(changes.root, file))
    for (const [i, written] of holders(file.written).entries())
      for (const kind of KINDS.filter((one) => one.written[0]! in written && !isRowPath(written[one.written[0]!])))
        linked.#links.push({
          read: only(read[i]!, ...kind.read),
          written: only(written, ...kind.written),
          implied: without(only(read[i]!, 'filename', 'contentType'), ...Object.keys(written)),
        })
    return linked
  }

  private constructor(changes: Changes, path: string, file: OpenedFile | null) {
    this.#changes = changes
    this.#path = path
    this.#file = file
  }

  /** The files of requests that this task still has, but with another content. */
  filesLeftBy(after: TaskSpec): string[] {
    const linksOf = (request: Fields): Link[] =>
      this.#links.filter(({ read }) =>
        [request, ...objectsInList(request['multipart'])].some((one) => isSame(only(one, ...Object.keys(read)), read)),
      )
    const [former, left] = [new Map<string, Link[]>(), [] as Link[]]
    mapRequests(withoutRepeats(this.#file?.spec ?? {}), (request, place) => {
      former.set(place, linksOf(request))
      return request
    })
    const remaining = requestsOf(withoutRepeats(after)).flatMap(linksOf)
    mapRequests(withoutRepeats(after), (request, place) => {
      left.push(...(former.get(place) ?? []).filter((link) => !remaining.includes(link)))
      return request
    })
    const names = left.map(({ written }) => written['bodyFile'] ?? written['proto'] ?? written['file'])
    return names
      .filter((name) => typeof name === 'string')
      .map((name) => pathFrom(this.#changes.root, this.#path, name))
  }

  /** Writes edited bodies to the files that they came from. @param mustStay the body then goes into the task. */
  async saveBodies(before: TaskSpec, after: TaskSpec, mustStay: (edit: BodyEdit) => Promise<boolean>): Promise<void> {
    const { root } = this.#changes
    const bodies = bodiesByPlace(before)
    const remaining = requestsOf(after).map(({ body }) => body)
    for (const [place, body] of bodiesByPlace(after)) {
      const former = bodies.get(place)
      const link = this.#links.find(({ read }) => read['body'] === former)
      // A file that another step still sends stays as it is.
      if (former === undefined || link === undefined || remaining.includes(former)) continue
      const path = pathFrom(root, this.#path, String(link.written['bodyFile']))
      const bytes = readInside(root, path)
      if (bytes?.toString() !== former || (await mustStay({ path, former, body }))) continue
      this.#changes.replace(path, encodedLike(bytes, body))
      this.#links.push({ read: { body }, written: link.written })
      remaining.push(former)
    }
  }

  /** Writes edited code to its file. If the task uses that file with different texts, the file stays as it is. */
  saveCode(after: TaskSpec): void {
    const { root } = this.#changes
    const linked = scriptsIn(this.#file?.written ?? {}).flatMap(({ code }) => unreadFileOf(code) ?? [])
    for (const file of new Set(linked)) {
      const uses = scriptsIn(after).filter(({ code }) => objectFields(code)['file'] === file)
      const [text, ...others] = new Set(uses.map(({ code }) => textOfCode(code)))
      if (text === undefined || others.length > 0 || text === this.textOf(file)) continue
      const path = pathFrom(root, this.#path, file)
      this.#changes.replace(path, encodedLike(readInside(root, path), text))
    }
  }

  /** Code that differs from its file stays in the task, without the name of a file that does not run. */
  #code(code: unknown): unknown {
    const { file } = objectFields(code)
    if (typeof file !== 'string') return code
    const text = textOfCode(code)
    return text === undefined || text === this.textOf(file) ? { file } : text
  }

  /** The code in a file of the folder, after this save. */
  textOf(file: string): string | undefined {
    const { root } = this.#changes
    const path = pathFrom(root, this.#path, file)
    if (!isReallyWithin(join(root, path), root)) return undefined
    const bytes = readInside(root, path)
    return (this.#changes.pending(path) ?? (bytes === null ? undefined : decodeText(bytes, path)))?.replace(
      /\r\n?/g,
      '\n',
    )
  }

  /** The task with paths. Edited rows go into their file, and new data into a file beside the task. */
  withPaths(spec: TaskSpec): Fields {
    const withCode = mapScripts(spec, (code) => this.#code(code))
    const named = mapRequests(withCode, (request) => ({
      ...this.#named(request, 'bodyFile'),
      ...('multipart' in request && {
        multipart: objectsInList(request['multipart']).map((part) => this.#named(part, 'file')),
      }),
    }))
    const task = mapRequests(named, (request) => this.#withProtoset(request, named))
    return spec.data === undefined ? task : { ...task, data: ofEach(spec.data, (one, name) => this.#data(one, name)) }
  }

  /** The editor has only the descriptor of chosen .proto files. When it would be repeated, it goes into a file. */
  #withProtoset(request: Fields, named: Fields): Fields {
    const { descriptor, proto } = request
    if (typeof descriptor !== 'string') return request
    const uses = (task: object): number =>
      requestsOf(withoutRepeats(task)).filter((one) => one['descriptor'] === descriptor).length
    if (uses(named) <= Math.max(1, uses(this.#file?.written ?? {}))) return request
    const stem = fileNameOf(typeof proto === 'string' ? posix.parse(proto.split(',')[0]!).name : 'service')
    const wanted = posix.join(posix.dirname(this.#path), stem + PROTOSET)
    const path = this.#changes.add(wanted, Buffer.from(descriptor, 'base64'))
    return { ...without(request, 'descriptor'), proto: posix.basename(path) }
  }

  /** @param field names a file here: in a request, or in a part of its form. */
  #named(fields: Fields, field: 'bodyFile' | 'file'): Fields {
    const other = field === 'file' ? 'bodyFile' : 'file'
    const link = this.#links.find(
      ({ read, written }) => !(other in written) && isSame(only(fields, ...Object.keys(read)), read),
    )
    if (link !== undefined) {
      const implied = Object.entries(link.implied ?? {}).flatMap(([name, value]) =>
        fields[name] === value ? name : [],
      )
      return { ...without(fields, ...Object.keys(link.read), ...implied), ...link.written }
    }
    const { path } = objectFields(fields['upload'])
    if (typeof path !== 'string' || !isAbsolute(path)) return fields
    const inFolder = pathFrom(this.#changes.root, this.#path, path)
    return { ...without(fields, 'upload'), [field]: posix.relative(posix.dirname(this.#path), inFolder) }
  }

  #data(data: DataSpec, name: string): Fields {
    const known = this.#file?.spec.data ?? {}
    const rowsOf = (one: DataSpec): unknown => one.content ?? one.hash
    // The editor leaves a file unread to have it read in another encoding.
    const isUnread = rowsOf(data) === undefined
    const isAlike = (one: DataSpec): boolean =>
      isUnread ? (one.csv ?? one.jsonl) === (data.csv ?? data.jsonl) : rowsOf(one) === rowsOf(data)
    const same = [name, ...Object.keys(known)].find((one) => one in known && isAlike(known[one]!))
    if (same !== undefined)
      return {
        ...without(objectFields(objectFields(this.#file?.written['data'])[same]), ...USAGE),
        ...only(data, ...USAGE, ...(isUnread ? ['encoding'] : [])),
      }
    if (data.content === undefined)
      return without(data, 'rows', 'bytes', 'hash', data.rows && !('header' in data) ? 'columns' : '')
    const written = this.#saved.get(data.content) ?? this.#saveRows(data, name, data.content)
    this.#saved.set(data.content, written)
    return { ...written, ...only(data, ...USAGE) }
  }

  #saveRows(data: DataSpec, name: string, content: string): Fields {
    const changes = this.#changes
    const format = data.jsonl === undefined ? 'csv' : 'jsonl'
    const former = this.#file?.path === this.#path ? this.#file.spec.data?.[name] : undefined
    const written = without(objectFields(objectFields(this.#file?.written['data'])[name]), ...USAGE)
    // The masks of an exported task are never replaced by the secrets.
    if (
      former !== undefined &&
      canReplace(former, data) &&
      !hasMaskedRows(objectFields(this.#file?.written['data'])[name])
    ) {
      if ('content' in written) return { [format]: written[format], content, ...only(written, 'delimiter') }
      const path = pathFrom(changes.root, this.#path, String(written[format]))
      // Other tasks may read the file with the same `columns` or `encoding`, so the new content must fit them.
      const stated = 'encoding' in written ? former.encoding : undefined
      const bytes = 'columns' in written ? null : encodedRows(readInside(changes.root, path), content, stated)
      if (bytes !== null) {
        changes.replace(path, bytes)
        return written
      }
    }
    const wanted = changes.freePath(posix.join(posix.dirname(this.#path), `${stemOf(data)}.${format}`))
    const path = changes.add(wanted, Buffer.from(content), hasSecretColumns(data))
    return { [format]: posix.basename(path), ...only(data, 'delimiter') }
  }
}

function bodiesByPlace(task: TaskSpec): Map<string, string> {
  const bodies = new Map<string, string>()
  mapRequests(withoutRepeats(task), (request, place) => {
    if (typeof request['body'] === 'string') bodies.set(place, request['body'])
    return request
  })
  return bodies
}

/** Whether these are the edited rows of the same file. Passwords are never added to a file that had none. */
export function canReplace(former: DataSpec, data: DataSpec): boolean {
  // The editor does not know the number that its file got.
  const isSameFile = [stemOf(former), stemOf(former).replace(/-\d+$/, '')].includes(stemOf(data))
  return isSameFile && former.delimiter === data.delimiter && (hasSecretColumns(former) || !hasSecretColumns(data))
}

export function stemOf({ csv, jsonl }: DataSpec): string {
  return fileNameOf(posix.parse((csv ?? jsonl ?? '').replaceAll('\\', '/')).name)
}
