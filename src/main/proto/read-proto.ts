import { msg } from '../../shared/messages/en/engine.ts'
import type { Text } from '../../shared/messages/message.ts'
import { problem, AppError } from '../../shared/errors.ts'
import { readFileSync } from 'node:fs'
import { resolve, basename, dirname } from 'node:path'
import type protobuf from 'protobufjs'
import type { Problem } from '../../shared/errors.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import { KIND } from './schema.ts'
import { WireWriter, VARINT, BYTES } from './wire.ts'

/** Limits for the .proto files of one task. Even a whole repository has only a few hundred such files. */
const MAX_FILES = 1000
const MAX_BYTES = 32 * 1024 * 1024

/** The extension of a compiled FileDescriptorSet, as `protoc --descriptor_set_out` writes it and grpcurl reads it. */
export const PROTOSET = '.protoset'

export type ReadProto = { ok: true; descriptor: string } | { ok: false; problem: Problem }

/** A .proto file to be parsed. `place` distinguishes files with the same name. */
export interface ProtoSource {
  place: string
  name: string
  text: string
}

/** Finds an imported file; null: not found. */
type Find = (name: string, importer: ProtoSource) => ProtoSource | null

/** Converts .proto files to a descriptor. @param cure the hint to show if an imported file is missing. */
export type DescribeProto = (sources: readonly ProtoSource[], find: Find, cure: Text) => ReadProto

/**
 * Reads a .proto file and its imports, and returns a FileDescriptorSet as base64, which becomes part of the task.
 * Imports are searched beside the first file, beside the importing file, and in `folders`; those that come with protoc
 * are built in. A missing import is an error only if one of its types is used, because many only define options.
 */
export async function readProto(
  path: string,
  folders: readonly string[] = [],
  mayImport: (path: string) => boolean = () => true,
): Promise<ReadProto> {
  const first = resolve(path)
  const describe = await loadDescribeProto()
  try {
    if (first.endsWith(PROTOSET)) return { ok: true, descriptor: readFileSync(first).toString('base64') }
    const source = { place: first, name: basename(path), text: decodeText(readFileSync(first), path) }
    return describe(
      [source],
      (name, importer) =>
        fileIn(
          [dirname(first), dirname(importer.place), ...folders].filter((folder) => mayImport(resolve(folder, name))),
          name,
        ),
      msg('proto.importFolders'),
    )
  } catch (error) {
    if (error instanceof AppError) return { ok: false, problem: error.problems[0]! }
    return refuse(reasonOf(error, path), msg('hint.checkPath'))
  }
}

const beingRead = new Map<string, Promise<ReadProto>>()

/** Like {@link readProto}. Steps are read at the same time, and those with the same file share the work. */
export function readProtoOnce(path: string, folders: readonly string[]): Promise<ReadProto> {
  const key = JSON.stringify([path, folders])
  const read = beingRead.get(key) ?? readProto(path, folders).finally(() => beingRead.delete(key))
  beingRead.set(key, read)
  return read
}

/**
 * Like {@link readProto}, but takes the files' contents, in any order. Imports are matched by the end of their paths.
 */
export async function readProtoTexts(files: readonly { name: string; text: string }[]): Promise<ReadProto> {
  const sources = files.map(({ name, text }) => ({ place: name, name, text }))
  const describe = await loadDescribeProto()
  return describe(
    sources,
    (name) =>
      sources.find(
        (source) => name === source.name || name.endsWith(`/${source.name}`) || source.name.endsWith(`/${name}`),
      ) ?? null,
    msg('proto.chooseImports'),
  )
}

/** Loads protobufjs, which only .proto files need. */
export async function loadDescribeProto(): Promise<DescribeProto> {
  const { default: library } = await import('protobufjs')
  // Files that define options import descriptor.proto, which protobufjs does not load by itself.
  const { default: descriptor } = await import('./options-descriptor.ts')
  library.common('google/protobuf/descriptor.proto', descriptor)
  return (sources, find, cure) => describe(library, sources, find, cure)
}

function describe(library: Protobuf, sources: readonly ProtoSource[], find: Find, cure: Text): ReadProto {
  const root = new library.Root()
  const missing: string[] = []
  const done = new Set<string>()
  const known = new Set<string>()
  const waiting = [...sources]
  let bytes = 0
  try {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      if (done.has(next.place)) continue
      done.add(next.place)
      bytes += next.text.length
      if (done.size > MAX_FILES || bytes > MAX_BYTES)
        return refuse(msg('proto.tooManyFiles', { name: next.name, most: MAX_FILES }), msg('proto.oneService'))
      const { imports = [], weakImports = [] } = parse(library, next, root)
      for (const name of [...imports, ...weakImports]) {
        if (known.has(name)) continue
        known.add(name)
        const found = find(name, next)
        if (found !== null) waiting.push(found)
        else if (!addCommon(library, name, root)) missing.push(name)
      }
    }
    root.resolveAll()
    return { ok: true, descriptor: writeDescriptor(root, library).toString('base64') }
  } catch (error) {
    if (missing.length === 0) return refuse(sentence(error), msg('proto.checkFile'))
    const files = missing.slice(0, 5).join(', ')
    return refuse(
      msg('text.sentences', { first: sentence(error), second: msg('proto.importsMissing', { files }) }),
      cure,
    )
  }
}

function parse(library: Protobuf, { text, name }: ProtoSource, root: protobuf.Root): protobuf.IParserResult {
  try {
    return library.parse(text, root, { keepCase: true })
  } catch (error) {
    throw new Error(`${name}: ${(error as Error).message}`, { cause: error })
  }
}

/** Adds a file that comes with protoc. Returns false if it is not one of them. */
function addCommon(library: Protobuf, name: string, root: protobuf.Root): boolean {
  const known = library.common.get(name)
  if (known !== null) root.addJSON(known.nested ?? {})
  return known !== null
}

function fileIn(folders: readonly string[], name: string): ProtoSource | null {
  for (const folder of folders) {
    const place = resolve(folder, name)
    try {
      return { place, name, text: decodeText(readFileSync(place), name) }
    } catch (error) {
      // A file that is missing may be in the next folder.
      if (error instanceof AppError) throw error
    }
  }
  return null
}

function reasonOf(error: unknown, path: string): Text {
  const { code } = error as NodeJS.ErrnoException
  if (code === 'ENOENT') return msg('file.missing', { path })
  if (code !== undefined)
    return msg('file.unreadable', {
      path,
      reason: code === 'EACCES' ? msg('file.noPermission') : code === 'EISDIR' ? msg('file.isFolder') : code,
    })
  return sentence(error)
}

function sentence(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error)
  return /[.!]$/.test(message) ? message : `${message}.`
}

function refuse(message: Text, hint: Text): ReadProto {
  return { ok: false, problem: problem('request.proto', message, hint) }
}

/**
 * The type of protobufjs. The library is passed as an argument, so that it is loaded only when .proto files are read.
 */
type Protobuf = typeof protobuf

const REPEATED = 3
const OPTIONAL = 1
const REQUIRED = 2

/**
 * Converts parsed .proto files to a FileDescriptorSet: one file per package, all names fully qualified. All references
 * must be resolved.
 */
function writeDescriptor(root: protobuf.Root, library: Protobuf): Buffer {
  const writer = new WireWriter()
  new DescriptorWriter(writer, library).files(root)
  return writer.finish()
}

class DescriptorWriter {
  readonly #to: WireWriter
  readonly #library: Protobuf

  constructor(to: WireWriter, library: Protobuf) {
    this.#to = to
    this.#library = library
  }

  files(namespace: protobuf.NamespaceBase): void {
    const { Type, Enum, Service, Namespace } = this.#library
    const nested = namespace.nestedArray
    const name = namespace.fullName.replace(/^\./, '')
    this.#inner(1, () => {
      this.#text(1, `${name === '' ? 'root' : name.replaceAll('.', '/')}.proto`)
      if (name !== '') this.#text(2, name)
      for (const one of nested) if (one instanceof Type) this.#inner(4, () => this.#message(one))
      for (const one of nested) if (one instanceof Enum) this.#inner(5, () => this.#enum(one))
      for (const one of nested) if (one instanceof Service) this.#inner(6, () => this.#service(one))
      this.#text(12, 'proto3')
    })
    for (const one of nested)
      if (one instanceof Namespace && !(one instanceof Type) && !(one instanceof Service)) this.files(one)
  }

  #message(type: protobuf.Type): void {
    const { Type, Enum, MapField } = this.#library
    this.#text(1, type.name)
    for (const field of type.fieldsArray) this.#inner(2, () => this.#field(field, type))
    for (const field of type.fieldsArray)
      if ((field as object) instanceof MapField) this.#inner(3, () => this.#entry(field as object as protobuf.MapField))
    for (const one of type.nestedArray) if (one instanceof Type) this.#inner(3, () => this.#message(one))
    for (const one of type.nestedArray) if (one instanceof Enum) this.#inner(4, () => this.#enum(one))
    for (const oneof of type.oneofsArray) this.#inner(8, () => this.#text(1, oneof.name))
  }

  #field(field: protobuf.Field, type: protobuf.Type): void {
    this.#text(1, field.name)
    this.#number(3, field.id)
    this.#number(4, field.repeated || field.map ? REPEATED : field.required ? REQUIRED : OPTIONAL)
    if (field.map) this.#typed(KIND.message, `${type.fullName}.${entryName(field)}`)
    else this.#typed(kindOf(field), field.resolvedType?.fullName ?? '')
    if (field.repeated && !field.packed) this.#inner(8, () => this.#number(2, 0))
    if (field.partOf !== null) this.#number(9, type.oneofsArray.indexOf(field.partOf))
    const jsonName: unknown = field.options?.['json_name']
    if (typeof jsonName === 'string') this.#text(10, jsonName)
    // Field 17, `proto3_optional`, marks presence. It is set in proto2, and in proto3 for "optional" fields.
    if (!field.repeated && !field.map && field.hasPresence) this.#number(17, 1)
  }

  #entry(field: protobuf.MapField): void {
    this.#text(1, entryName(field))
    this.#inner(2, () => {
      this.#text(1, 'key')
      this.#number(3, 1)
      this.#number(4, OPTIONAL)
      this.#typed(KIND[field.keyType as keyof typeof KIND], '')
    })
    this.#inner(2, () => {
      this.#text(1, 'value')
      this.#number(3, 2)
      this.#number(4, OPTIONAL)
      this.#typed(kindOf(field), field.resolvedType?.fullName ?? '')
    })
    this.#inner(7, () => this.#number(7, 1))
  }

  #typed(kind: number, typeName: string): void {
    this.#number(5, kind)
    if (typeName !== '') this.#text(6, typeName)
  }

  #enum(type: protobuf.Enum): void {
    this.#text(1, type.name)
    for (const [name, number] of Object.entries(type.values))
      this.#inner(2, () => {
        this.#text(1, name)
        this.#to.tag(2, VARINT)
        this.#to.varint64(BigInt(number))
      })
  }

  #service(service: protobuf.Service): void {
    this.#text(1, service.name)
    for (const method of service.methodsArray)
      this.#inner(2, () => {
        this.#text(1, method.name)
        this.#text(2, method.resolvedRequestType?.fullName ?? method.requestType)
        this.#text(3, method.resolvedResponseType?.fullName ?? method.responseType)
        if (method.requestStream) this.#number(5, 1)
        if (method.responseStream) this.#number(6, 1)
      })
  }

  #inner(number: number, write: () => void): void {
    this.#to.tag(number, BYTES)
    const begin = this.#to.open()
    write()
    this.#to.close(begin)
  }

  #text(number: number, value: string): void {
    this.#to.tag(number, BYTES)
    this.#to.text(value)
  }

  #number(number: number, value: number): void {
    this.#to.tag(number, VARINT)
    this.#to.varint(value)
  }
}

/** Names the entry type of a map as protoc does, so it cannot clash with another: `item_count` → `ItemCountEntry`. */
function entryName({ name }: { name: string }): string {
  return `${name.replace(/(?:^|_+)(.?)/g, (_, letter: string) => letter.toUpperCase())}Entry`
}

function kindOf(field: Pick<protobuf.Field, 'type' | 'resolvedType'> & { delimited?: boolean }): number {
  if (field.resolvedType !== null)
    return 'values' in field.resolvedType ? KIND.enum : field.delimited === true ? KIND.group : KIND.message
  return KIND[field.type as keyof typeof KIND]
}
