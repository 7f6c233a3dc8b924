import { posix } from 'node:path'
import { msg } from '../../../shared/messages/en/imports.ts'
import type { Foreign } from '../common/foreign.ts'
import { refusal, type ReadPart } from '../common/notes.ts'
import { readDocument } from '../common/read-document.ts'

/**
 * Joins a document that is spread over several files. Each file becomes an entry of `x-files` in the main document, and
 * the references are changed to point there. Only relative paths are followed, so a document cannot name a host.
 */

const MAX_FILES = 10_000
const MAX_CHARACTERS = 32 * 2 ** 20
const FILES = 'x-files'

interface Joined {
  root: Foreign
  /** The reason for each file that could not be read. References to such a file keep its path. */
  unreadable: Map<string, string>
}

interface Reference {
  holder: { $ref: string }
  /** The file with the reference, relative to the main document's folder. Empty for the main document itself. */
  file: string
}

/** Changes the references in place. Throws AppError `bad-input` if the files are too many or too large. */
export async function withOtherFiles(document: Foreign, read: ReadPart | undefined): Promise<Joined> {
  const unreadable = new Map<string, string>()
  if (read === undefined) return { root: document, unreadable }
  const files = new Map<string, unknown>()
  const references = referencesIn(document, '')
  let characters = 0
  const load = async (path: string): Promise<void> => {
    try {
      const text = await read(path)
      characters += text.length
      files.set(path, await readDocument(text, msg('import.openApi'), true))
      for (const reference of referencesIn(files.get(path), path)) references.push(reference)
    } catch (error) {
      unreadable.set(path, (error as Error).message.replace(/\.$/, ''))
    }
    if (files.size + unreadable.size > MAX_FILES || characters > MAX_CHARACTERS)
      throw refusal(msg('openapi.tooManyFiles', { most: MAX_FILES.toLocaleString('en') }), msg('file.exportLess'))
  }
  for (const { holder, file } of references) {
    const [written = '', pointer = ''] = holder.$ref.split('#')
    if (/^(?:[a-z][a-z\d+.-]*:|[/\\])/i.test(written) || (written === '' && file === '')) continue
    const path = written === '' ? file : posix.join(posix.dirname(file), written.replaceAll('\\', '/'))
    if (!files.has(path) && !unreadable.has(path)) await load(path)
    holder.$ref = files.has(path) ? `#/${FILES}/${asPointer(path)}${pointer}` : path
  }
  return { root: { ...document, [FILES]: Object.fromEntries(files) }, unreadable }
}

function asPointer(path: string): string {
  return path.replaceAll('~', '~0').replaceAll('/', '~1').replaceAll('%', '%25')
}

/** Lists each reference once, although aliases of YAML can put an object in several places. */
function referencesIn(document: unknown, file: string): Reference[] {
  const holders = new Set<{ $ref: string }>()
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    if (typeof (value as Foreign)['$ref'] === 'string') holders.add(value as { $ref: string })
    for (const inner of Object.values(value)) visit(inner)
  }
  visit(document)
  return [...holders].map((holder) => ({ holder, file }))
}
