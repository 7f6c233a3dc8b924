import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Build } from './builds.ts'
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

/** Number of connections in every closed loop. */
export const CONNECTIONS = 50

const root = fileURLToPath(new URL('../', import.meta.url))

/** Path of a file in the repository. */
export function inRepository(...parts: string[]): string {
  return join(root, ...parts)
}
