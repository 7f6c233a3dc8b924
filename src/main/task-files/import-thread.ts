import { parentPort, workerData } from 'node:worker_threads'
import type { ImportInput } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import { importText } from '../imports/import-text.ts'
import type { ThreadAnswer } from '../imports/in-thread.ts'

/** Entry file of the thread that reads one file; see `imports/in-thread.ts`. */

async function answer(): Promise<ThreadAnswer> {
  try {
    const { path, ...input } = workerData as ImportInput
    if (path === undefined) return { ok: true, imported: await importText(input) }
    return { ok: true, imported: await (await import('./sources/imported.ts')).importWithFiles(input, path) }
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    return { ok: false, error: error.toJSON() }
  }
}

parentPort?.postMessage(await answer())
