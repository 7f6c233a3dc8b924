import { enableCompileCache } from 'node:module'
import { fileURLToPath } from 'node:url'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'
import { CachedFile } from '../../src/main/system/code-cache.ts'
import { connectToParent } from '../../src/main/system/parent-link.ts'
import { restrictedProcess } from '../../src/main/system/restricted-process.ts'
import { threadRights } from '../../src/main/system/rights.ts'

/**
 * A program that fills the code cache of `part.cjs`, which lies beside it. It then prints whether its restricted processes
 * and their threads accept that cache, and the heap limit of a process in MB.
 */

const entry = new URL(import.meta.url)
const path = fileURLToPath(new URL('part.cjs', entry))
const load = (): CachedFile => new CachedFile(path, `${path}.cache`)

async function ask(question: string, options: object): Promise<unknown> {
  const child = restrictedProcess({ entry, ...options })
  child.send(question)
  const answer = await Promise.race([new Promise((resolve) => child.onMessage(resolve)), child.ended])
  child.kill()
  return answer
}

if (!isMainThread) parentPort!.postMessage(load().isFromCache)
else if (process.permission !== undefined) {
  const parent = connectToParent()
  parent.onMessage((question) => {
    if (question === 'process') parent.send(load().isFromCache)
    else if (question === 'heap')
      parent.send(process.getBuiltinModule('v8').getHeapStatistics().heap_size_limit / 2 ** 20)
    else new Worker(entry, { execArgv: threadRights(entry) }).on('message', (answer) => parent.send(answer))
  })
} else {
  enableCompileCache()
  const first = load()
  first.run()
  const answers = {
    first: first.isFromCache,
    stage: await ask('process', {}),
    run: await ask('process', { threads: true }),
    thread: await ask('thread', { threads: true }),
    heapMb: await ask('heap', { heapMb: 100 }),
  }
  process.stdout.write(JSON.stringify(answers))
}
