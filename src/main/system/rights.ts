import { existsSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { codeCacheFolder } from './code-cache.ts'
import { ALLOW_NET } from './electron-41.ts'

/** Whoever controls an inspector can get around the other rights, so only `try --inspect` gives it. */
export const ALLOW_INSPECTOR = '--allow-inspector'

/**
 * Flags for `execArgv` of a thread within a restricted process. The thread may read the built program and the working
 * directory, but not start threads. Without these flags it could start threads with unlimited permissions.
 * @param readable further files, which the process must be allowed to read too.
 */
export function threadRights(entry: URL, readable: readonly string[] = []): string[] {
  return rights([...codeFolders(entry), ...readable])
}

/** The folders of the built program and of its compiled code. */
export function codeFolders(entry: URL): string[] {
  const cache = codeCacheFolder()
  return [programFolder(entry), ...(cache === undefined ? [] : [cache])]
}

/** What a process or thread may do besides reading its files. */
export interface FurtherRights {
  /** Whether it may load native addons. Never for untrusted code. */
  addons?: boolean
  /** Default: true. Node cannot limit it to certain hosts. */
  network?: boolean
}

/** Flags of Node for a process or thread that may only read the given files and folders. */
export function rights(readable: readonly string[], { addons = false, network = true }: FurtherRights = {}): string[] {
  // A restricted process may not follow links. Its threads get the paths under which they open their files.
  const isRestricted = process.permission !== undefined
  const paths = new Set(
    readable.flatMap((path) => [path, isRestricted || !existsSync(path) ? path : realpathSync(path)]),
  )
  return [
    '--permission',
    ...[...paths].map((path) => `--allow-fs-read=${path}`),
    addons ? '--allow-addons' : '--no-addons',
    ...(network ? ALLOW_NET : []),
    // Nobody reads Node's warnings about these flags, and a thread would open a stream to print them.
    '--no-warnings',
  ]
}

/**
 * The folder of the built program. This is the closest folder with a package.json, because Node reads that file for
 * each module. The packaged desktop app is inside an archive that only Electron can open, so there the folder that
 * contains the archive is returned.
 */
export function programFolder(entry: URL): string {
  const file = fileURLToPath(entry)
  const archive = /^.*?\.asar(?=[\\/])/.exec(file)?.[0]
  if (archive !== undefined) return dirname(archive)
  let folder = dirname(file)
  while (!existsSync(join(folder, 'package.json')) && dirname(folder) !== folder) folder = dirname(folder)
  return folder
}
