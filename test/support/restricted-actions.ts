import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { compileFunction } from 'node:vm'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'
import { prepareForForeignCode } from '../../src/main/system/foreign-code.ts'
import { connectToParent } from '../../src/main/system/parent-link.ts'
import { threadRights } from '../../src/main/system/rights.ts'

/** What a script may try. It runs in a restricted process, in its main thread or in a thread with the same rights. */
export interface Action {
  what: 'read' | 'write' | 'run' | 'addon' | 'variable' | 'thread' | 'connect' | 'evaluate' | 'exhaust memory' | 'throw'
  with: string
  inThread?: boolean
}

export interface Outcome {
  result?: string
  /** Code of the error. */
  refused?: string
}

const actions: Record<Action['what'], (value: string) => string | Promise<string>> = {
  read: (path) => readFileSync(path, 'utf8'),
  write: (path) => (writeFileSync(path, 'changed'), 'written'),
  run: (program) => execFileSync(program, ['--version'], { encoding: 'utf8' }),
  addon: (path) => (process.dlopen({ exports: {} }, path), 'loaded'),
  variable: (name) => process.env[name] ?? 'unset',
  thread: (code) => (new Worker(code, { eval: true }), 'started'),
  connect: (port) =>
    new Promise((resolve, reject) => {
      const socket = connect(Number(port), '127.0.0.1')
      socket.once('data', (text) => resolve(String(text))).once('error', reject)
    }),
  evaluate: (code) => {
    prepareForForeignCode()
    const call = (callback: (value: string) => unknown, value: string): unknown => callback(value)
    return compileFunction(code, ['call'])(call) as string | Promise<string>
  },
  'exhaust memory': () => {
    const held: object[] = []
    for (;;) held.push({ held: held.length })
  },
  throw: (message) => {
    setImmediate(() => {
      throw new TypeError(message)
    })
    return 'thrown'
  },
}

async function attempt({ what, with: value }: Action): Promise<Outcome> {
  try {
    return { result: String(await actions[what](value)) }
  } catch (error) {
    return { refused: (error as NodeJS.ErrnoException).code ?? String(error) }
  }
}

if (isMainThread) {
  const parent = connectToParent<Outcome, Action>()
  const entry = new URL(import.meta.url)
  parent.onMessage((action) => {
    if (action.inThread !== true) return void attempt(action).then(parent.send)
    const worker = new Worker(entry, { execArgv: threadRights(entry) })
    worker.once('message', (outcome: Outcome) => parent.send(outcome))
    worker.postMessage(action)
  })
} else {
  parentPort!.once(
    'message',
    (action: Action) => void attempt(action).then((outcome) => parentPort!.postMessage(outcome)),
  )
}
