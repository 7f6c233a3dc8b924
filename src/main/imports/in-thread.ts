import { msg } from '../../shared/messages/en/imports.ts'
import { Worker } from 'node:worker_threads'
import type { Imported, TrialInput } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import { refusal } from './common/notes.ts'

/**
 * Runs an import in a separate thread. Files may come from anyone, so time and memory are limited, and the heartbeats
 * of this node continue meanwhile.
 */

export type ThreadAnswer = { ok: true; imported: Imported } | { ok: false; error: ReturnType<AppError['toJSON']> }

const LIMIT_MS = 60_000
/** A trial ends by itself after this time, so that it can delete its records. */
export const TRIAL_MS = 600_000
const MAX_MEMORY_MIB = 1024

/** Throws AppError `bad-input`. @param entry the entry file of the thread. */
export async function importInThread(
  entry: URL,
  input: TrialInput,
  limitMs = input.triedHosts ? TRIAL_MS + 2 * LIMIT_MS : LIMIT_MS,
): Promise<Imported> {
  const worker = new Worker(entry, { workerData: input, resourceLimits: { maxOldGenerationSizeMb: MAX_MEMORY_MIB } })
  let timer: NodeJS.Timeout | undefined
  try {
    const answer = await Promise.race([
      answerOf(worker),
      new Promise<never>((_, reject) => {
        timer = setTimeout(
          () => reject(refusal(msg('import.tooSlow', { most: limitMs / 1000 }), msg('file.exportLess'))),
          limitMs,
        )
      }),
    ])
    if (answer.ok) return answer.imported
    throw AppError.from(answer.error)
  } finally {
    clearTimeout(timer)
    await worker.terminate()
  }
}

function answerOf(worker: Worker): Promise<ThreadAnswer> {
  return new Promise((resolve, reject) => {
    worker.once('message', resolve)
    worker.once('error', (error: NodeJS.ErrnoException) =>
      reject(
        error.code === 'ERR_WORKER_OUT_OF_MEMORY'
          ? refusal(msg('import.tooMuchMemory', { most: MAX_MEMORY_MIB }), msg('file.exportLess'))
          : error,
      ),
    )
    worker.once('exit', (code) => reject(new Error(`the thread that reads an import ended with ${code}`)))
  })
}
