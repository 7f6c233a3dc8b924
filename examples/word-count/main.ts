/**
 * Counts the words of many files on many machines. See README.md.
 *
 *   node main.ts node     --redis URL [--name N]   starts a node that counts and may be master
 *   node main.ts sentinel --redis URL              starts a sentinel, which watches the master
 *   node main.ts count    --redis URL FILE…        submits a job, and waits for its result
 */
import { randomUUID } from 'node:crypto'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { AppError, openBackend, startNode, startSentinel, type Backend } from 'stampede'
import { registerWordCount, WORD_COUNT, type Payload, type Result } from './drivers.ts'

const {
  values,
  positionals: [role = '', ...files],
} = parseArgs({
  allowPositionals: true,
  options: {
    redis: { type: 'string' },
    name: { type: 'string' },
    namespace: { type: 'string', default: 'word-count' },
    slow: { type: 'string', default: '0' },
  },
})

try {
  await main()
} catch (error) {
  if (!(error instanceof AppError)) throw error
  console.error([error.message, error.hint].filter(Boolean).join(' '))
  process.exitCode = 1
}

async function main(): Promise<void> {
  const act = { node, sentinel, count }[role]
  if (act === undefined)
    throw new AppError('bad-input', 'Write node, sentinel or count as the first word, as shown in README.md.')
  await act(
    await openBackend({
      redis: {
        address: values.redis ?? 'redis://127.0.0.1:6379',
        namespace: values.namespace,
        secret: process.env['STAMPEDE_SECRET'] ?? '',
      },
    }),
  )
}

function node(backend: Backend): void {
  registerWordCount(Number(values.slow))
  const started = startNode({
    backend,
    drivers: { master: WORD_COUNT, work: WORD_COUNT },
    identity: values.name === undefined ? {} : { name: values.name },
    onNotice: ({ text }) => console.error(typeof text === 'string' ? text : text.text),
  })
  console.log(`${started.info.name} joined`)
  stay(started, backend)
}

function sentinel(backend: Backend): void {
  stay(startSentinel({ backend, configured: 3 }), backend)
}

function count(backend: Backend): Promise<void> {
  return countFiles(backend.cluster).finally(() => backend.close())
}

async function countFiles(cluster: Backend['cluster']): Promise<void> {
  const id = randomUUID()
  const payload: Payload = { files: files.map((file) => resolve(file)) }
  await cluster.jobs.submit({ id, kind: WORD_COUNT, pieces: files.length, payload })
  console.log(JSON.stringify(await resultOf(cluster, id)))
  await cluster.jobs.forget(id)
}

async function resultOf(cluster: Backend['cluster'], id: string): Promise<Result> {
  for (let printed = -1; ;) {
    // The job goes on while Redis does not answer, so this only asks again.
    const found = await cluster.jobs.result(id).catch(() => null)
    if (found !== null) return found.value as Result
    const { done = 0 } = (await cluster.jobs.all().catch(() => [])).find((job) => job.id === id) ?? {}
    if (done > printed) console.error(`${(printed = done)} of ${files.length} files`)
    await new Promise((resolve) => setTimeout(resolve, 300))
  }
}

/** Runs until Ctrl-C, then hands over the work and exits. */
function stay(member: { close(): Promise<void> }, backend: Backend): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(
      signal,
      () =>
        void member
          .close()
          .then(() => backend.close())
          .then(() => process.exit(0)),
    )
}
