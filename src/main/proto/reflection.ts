import { PREFIX_BYTES, writePrefix } from './grpc-prefix.ts'
import { readFields } from './schema.ts'
import { BYTES, WireWriter } from './wire.ts'

/**
 * The messages of gRPC server reflection (github.com/grpc/grpc, doc/server-reflection.md), which lets a client ask a
 * server for its services.
 */

/** Versions of the service, to be tried in this order. */
export const REFLECTION_METHODS = ['v1', 'v1alpha'].map(
  (version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
)

/** Field numbers of the kinds of request: a file by name, the file that contains a symbol, or the list of services. */
export const ASKED = { file: 3, symbol: 4, services: 7 } as const

/** Limits for the descriptors that are fetched from a server. */
export const MAX_DESCRIBED_FILES = 500
export const MAX_DESCRIBED_BYTES = 16 * 1024 * 1024

export interface ReflectionResponse {
  /** FileDescriptorProtos. */
  files: Buffer[]
  services: string[]
  /** The server's error message; null if there is none. */
  error: string | null
}

/** Encodes a reflection request, including the gRPC message prefix. */
export function reflectionRequest(asked: keyof typeof ASKED, text: string): Buffer {
  const writer = new WireWriter()
  writer.tag(ASKED[asked], BYTES)
  writer.text(text)
  return writePrefix(writer.finish(PREFIX_BYTES))
}

/** Throws WireError. */
export function readReflection(response: Buffer): ReflectionResponse {
  const read: ReflectionResponse = { files: [], services: [], error: null }
  readFields(response, {
    4: (reader) => readFields(reader.bytes(), { 1: (inner) => read.files.push(inner.bytes()) }),
    6: (reader) =>
      readFields(reader.bytes(), {
        1: (service) => readFields(service.bytes(), { 1: (name) => read.services.push(name.text()) }),
      }),
    7: (reader) => readFields(reader.bytes(), { 2: (inner) => (read.error = inner.text()) }),
  })
  return read
}

/**
 * Collects files and all their imports as a FileDescriptorSet. Returns null if they exceed the limits.
 * @param fetchFile returns what the server sends for the name of a file.
 */
export async function collectFiles(
  first: readonly Buffer[],
  fetchFile: (name: string) => Promise<readonly Buffer[]>,
): Promise<Buffer | null> {
  const files = new Map<string, Buffer>()
  const wanted = new Set<string>()
  const add = (descriptors: readonly Buffer[]): void => {
    for (const bytes of descriptors) {
      const { name, dependencies } = fileOf(bytes)
      files.set(name, bytes)
      for (const dependency of dependencies) wanted.add(dependency)
    }
  }
  add(first)
  for (const name of wanted) {
    if (files.has(name)) continue
    const bytes = [...files.values()].reduce((sum, { length }) => sum + length, 0)
    if (wanted.size > MAX_DESCRIBED_FILES || bytes > MAX_DESCRIBED_BYTES) return null
    add(await fetchFile(name))
  }
  const writer = new WireWriter()
  for (const bytes of files.values()) {
    writer.tag(1, BYTES)
    writer.raw(bytes)
  }
  return writer.finish()
}

function fileOf(bytes: Buffer): { name: string; dependencies: string[] } {
  let name = ''
  const dependencies: string[] = []
  try {
    readFields(bytes, { 1: (reader) => (name = reader.text()), 3: (reader) => dependencies.push(reader.text()) })
  } catch {
    // Invalid bytes are reported later, when the descriptor is read.
  }
  return { name, dependencies }
}
