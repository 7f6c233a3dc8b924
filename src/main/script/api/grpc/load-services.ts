import { posix } from 'node:path'
import { TranslatableError } from '../../../../shared/errors.ts'
import { messageOfField } from '../../../../shared/messages/message.ts'
import { decodeText } from '../../../../shared/text-encoding.ts'
import type { DescribeProto, ProtoSource } from '../../../proto/read-proto.ts'
import type { SharedState } from '../user/shared-state.ts'
import type { User } from '../user/virtual-user.ts'
import { Services } from './services.ts'

interface Loaded {
  /** FileDescriptorSets, keyed by the files that they were loaded from. */
  descriptors: Map<string, Buffer>
  /** Parsed services, keyed by the bytes of their descriptor. */
  services: Map<string, Services>
}

/** A cache per thread, because all of its users execute the same `load()`. */
const ofThread = new WeakMap<SharedState, Loaded>()

function loadedBy({ shared }: User): Loaded {
  const loaded = ofThread.get(shared) ?? { descriptors: new Map(), services: new Map() }
  ofThread.set(shared, loaded)
  return loaded
}

/** Returns the services in a FileDescriptorSet. */
export function servicesIn(user: User, descriptor: Buffer): Services {
  return loadedBy(user).services.getOrInsertComputed(descriptor.toString('latin1'), () => new Services(descriptor))
}

/**
 * Reads .proto files and their imports, and returns a FileDescriptorSet.
 * @param folders where the files are, relative to the script; by default beside it.
 */
export function loadProtos(
  user: User,
  describe: DescribeProto,
  folders: readonly string[],
  files: readonly string[],
): Buffer {
  return loadedBy(user).descriptors.getOrInsertComputed(JSON.stringify([folders, files]), () => {
    const sources = files.map((file) => find(user, folders, file))
    const read = describe(sources, (name) => findImport(user, folders, name), '')
    if (!read.ok) throw new TranslatableError(messageOfField(read.problem, 'message'))
    return Buffer.from(read.descriptor, 'base64')
  })
}

/** Reads a FileDescriptorSet that protoc has written. */
export function loadProtoset(user: User, file: string): Buffer {
  return loadedBy(user).descriptors.getOrInsertComputed(file, () => Buffer.from(user.readFile(file)))
}

function find(user: User, folders: readonly string[], name: string): ProtoSource {
  let problem: unknown
  for (const folder of folders.length === 0 ? ['.'] : folders) {
    const place = posix.join(folder.replace(/^file:\/\//, '').replaceAll('\\', '/'), name)
    try {
      return { place, name, text: decodeText(user.readFile(place), name) }
    } catch (error) {
      problem ??= error
    }
  }
  throw problem
}

function findImport(user: User, folders: readonly string[], name: string): ProtoSource | null {
  try {
    return find(user, folders, name)
  } catch {
    // A missing import is no error yet: it may be built into protoc, or not be needed.
    return null
  }
}
