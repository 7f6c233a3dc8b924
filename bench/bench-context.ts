import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Options } from './options.ts'
import type { Nginx } from './targets/nginx.ts'

/** Passed to every group of benchmarks. */
export interface Bench {
  options: Options
  /** Servers and clients run on different cores, so that they do not compete for CPU. */
  cores: { server: number; client: number }
  nginx: Nginx
  /** This checkout, and then the one of `--against`. */
  builds: [Build, ...Build[]]
  /** Temporary folder for the data of our runs and the files of contestants. */
  folder: string
  say: (line: string) => void
}

/** A built checkout of Stampede, and the Node that runs it. */
export interface Build {
  checkout: string
  /** Follows the name of a contestant in a row: empty for this checkout, otherwise like ` at 1a2b3c4`. */
  suffix: string
  /** Starts its command line, as users do. */
  command: string[]
  /** Each build has its own data, because a newer one may store what an older one cannot read. */
  dataFolder: string
}

/** Number of connections in every closed loop. */
export const CONNECTIONS = 50

const root = fileURLToPath(new URL('../', import.meta.url))

/** Path of a file in the repository. */
export function inRepository(...parts: string[]): string {
  return join(root, ...parts)
}
