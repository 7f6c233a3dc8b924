import { decodedIfValid } from '../../../shared/if-valid.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import { ImportNotes, refusal, type ImportOptions } from '../common/notes.ts'
import { withOtherFiles } from './other-files.ts'

/** An OpenAPI 3 or Swagger 2 document, together with the files that it refers to. */
export interface OpenApiDocument {
  root: Foreign
  /** Gets the references that cannot be resolved, as they are followed. */
  notes: ImportNotes
  /** The value that a `$ref` points to. Undefined if there is none, which is reported. */
  lookUp: (reference: string) => unknown
  /**
   * Resolves a `$ref`, also through a chain of references. One that cannot be resolved is reported and gives an empty
   * object.
   */
  follow: (value: unknown) => Foreign
}

const MAX_CHAIN = 50

/** Throws AppError `bad-input`. */
export async function openDocument(document: unknown, { readPart }: ImportOptions): Promise<OpenApiDocument> {
  const notes = new ImportNotes()
  const written = record(document)
  const isSwagger = written['swagger'] !== undefined
  const version = (text(written[isSwagger ? 'swagger' : 'openapi']) ?? '').slice(0, 20)
  if (isSwagger && !/^2(\.|$)/.test(version))
    throw refusal(msg('swagger.versionUnsupported', { version }), msg('swagger.useVersion'))
  if (!isSwagger && !/^3(\.\d|$)/.test(version))
    throw refusal(
      version === '' ? msg('openapi.invalid') : msg('openapi.versionUnsupported', { version }),
      msg('openapi.useVersion'),
    )
  const { root, unreadable } = await withOtherFiles(written, readPart)
  const whole = documentOf(root, unreadable, notes)
  return isSwagger ? documentOf(await upgraded(whole, version, notes), unreadable, notes) : whole
}

/** @param unreadable the reason for each file that could not be read. */
function documentOf(root: Foreign, unreadable: ReadonlyMap<string, string>, notes: ImportNotes): OpenApiDocument {
  const lookUp = (reference: string): unknown => {
    const [file = ''] = reference.split('#')
    const found = file === '' ? valueAt(root, reference) : undefined
    const why = unreadable.get(file)
    if (why !== undefined) notes.skip(file, 'unreadable', { why })
    else if (found === undefined) notes.skip(reference, file === '' ? 'dangling-ref' : 'external-ref')
    return found
  }
  const follow = (value: unknown): Foreign => {
    let at = record(value)
    for (let steps = 0; typeof at['$ref'] === 'string'; steps += 1) {
      if (steps === MAX_CHAIN) notes.skip(at['$ref'], 'dangling-ref')
      at = steps === MAX_CHAIN ? {} : record(lookUp(at['$ref']))
    }
    return at
  }
  return { root, notes, lookUp, follow }
}

/** Follows a JSON pointer (RFC 6901) such as `#/paths/~1orders/get`. It may lead through further references. */
function valueAt(root: Foreign, reference: string): unknown {
  const names = pointerParts(reference)
  let at: unknown = root
  for (let references = 0; names.length > 0 && at !== undefined;) {
    const inner = Array.isArray(at) ? list(at)[Number(names[0])] : member(at, names[0]!)
    const further = text(member(at, '$ref'))
    if (inner === undefined && further?.startsWith('#') === true && references++ < MAX_CHAIN) {
      names.unshift(...pointerParts(further))
      at = root
    } else {
      names.shift()
      at = inner
    }
  }
  return at
}

/** The parts of a JSON pointer. */
export function pointerParts(reference: string): string[] {
  return reference
    .split('/')
    .slice(1)
    .map((name) => percentDecoded(name).replaceAll('~1', '/').replaceAll('~0', '~'))
}

function percentDecoded(name: string): string {
  return decodedIfValid(name) ?? name
}

/** Converts Swagger 2 to OpenAPI 3. */
async function upgraded(document: OpenApiDocument, version: string, notes: ImportNotes): Promise<Foreign> {
  const { upgradeFromTwoToThree } = await import('@scalar/openapi-upgrader/2.0-to-3.0')
  try {
    const upgrade = record(upgradeFromTwoToThree({ ...document.root, swagger: '2.0', paths: writtenOut(document) }))
    notes.take('swagger', { version })
    return upgrade
  } catch {
    throw refusal(msg('swagger.unreadable', { version }), msg('swagger.convert'))
  }
}

/** The paths with referenced operations and parameters inlined, because the conversion cannot read other files. */
function writtenOut({ root, follow }: OpenApiDocument): Foreign {
  const withParameters = (holder: Foreign): Foreign =>
    holder['parameters'] === undefined
      ? { ...holder }
      : { ...holder, parameters: list(holder['parameters']).map((one) => ({ ...follow(one) })) }
  const paths = Object.entries(follow(root['paths'])).map(([path, item]) => {
    const entries = Object.entries(withParameters(follow(item))).map(([key, value]) => {
      const operation = Array.isArray(value) ? {} : follow(value)
      return [key, Object.keys(operation).length === 0 ? value : withParameters(operation)] as const
    })
    return [path, Object.fromEntries(entries)] as const
  })
  return Object.fromEntries(paths)
}
