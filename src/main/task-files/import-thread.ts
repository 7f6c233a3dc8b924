import { parentPort, workerData } from 'node:worker_threads'
import type { TrialInput } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { refusal, type Line } from '../imports/common/notes.ts'
import { importText } from '../imports/import-text.ts'
import { TRIAL_MS, type ThreadAnswer } from '../imports/in-thread.ts'

/** Entry file of the thread that reads one file; see `imports/in-thread.ts`. */

async function answer(): Promise<ThreadAnswer> {
  try {
    const { path, triedHosts, ...input } = workerData as TrialInput
    const line = triedHosts && (await lineTo(triedHosts))
    if (path === undefined) return { ok: true, imported: await importText(input, undefined, { line }) }
    return { ok: true, imported: await (await import('./sources/imported.ts')).importWithFiles(input, path, line) }
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    return { ok: false, error: error.toJSON() }
  }
}

/** A trial sends only to the hosts that the API has admitted. */
async function lineTo(hosts: readonly string[]): Promise<Line> {
  const [{ lineToServer }, { reachedHosts }] = await Promise.all([
    import('./sources/import-source.ts'),
    import('../../shared/task/running/route.ts'),
  ])
  const end = new AbortController()
  const tooLong = refusal(msg('import.tooSlow', { most: TRIAL_MS / 1000 }), msg('chains.chooseFewer'))
  setTimeout(() => end.abort(tooLong), TRIAL_MS).unref()
  const line = lineToServer({ beginTrial: () => undefined, signal: end.signal })
  const send: Line['send'] = async (task) => {
    const other = reachedHosts(task).find(({ host }) => !hosts.includes(host))
    return other === undefined
      ? line.send(task)
      : { error: `${other.host} is not the server of the description`, kind: 'other' }
  }
  return { ...line, send }
}

parentPort?.postMessage(await answer())
