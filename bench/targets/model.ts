import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { evenly, eventsAt, OPENING, SCRIPTS, trueFigures } from '../../test/support/scripted-answers.ts'
import type { AnswerScript, PlayedAnswer } from '../../test/support/scripted-answers.ts'

/**
 * A language model with a script for the time of every token. It prints its port. `/mixed` plays all scripts in turn, and
 * `/steady` makes 50 tokens per second. `/truth` has the figures since its last call, from the instants of the writes,
 * so they stay true if this process is late. It writes HTTP by itself, to need less CPU than its client.
 */
const STEADY: AnswerScript = { ...SCRIPTS[0]!, textMs: evenly(200, 250, 20) }
const HEAD = 'HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n'
const WRITES = new Map([STEADY, ...SCRIPTS].map((script) => [script, writesOf(script)]))

interface Playing extends PlayedAnswer {
  socket: Socket
  askedAt: number
}

let played: Playing[] = []
/** By the whole ms at which their next text is due. */
const due = new Map<number, Playing[]>()
let nextMs = Math.floor(performance.now())

function chunk(text: string): string {
  return `${text.length.toString(16)}\r\n${text}\r\n`
}

function writesOf(script: AnswerScript): Buffer[] {
  const last = script.end === 'silence' ? -1 : script.textMs.length - 1
  return script.textMs.map((_, i) => Buffer.from(chunk(eventsAt(script, i)) + (i === last ? chunk('') : '')))
}

function plan(answer: Playing): void {
  const ms = answer.script.textMs[answer.textMs.length]
  if (ms !== undefined) due.getOrInsertComputed(Math.max(Math.ceil(answer.askedAt + ms), nextMs), () => []).push(answer)
}

/** One ms in each turn, so that new requests are read in between. */
function writeDue(): void {
  while (nextMs <= performance.now()) {
    const answers = due.get(nextMs)
    due.delete(nextMs++)
    if (answers === undefined) continue
    for (const answer of answers) {
      if (answer.socket.destroyed) continue
      const index = answer.textMs.push(performance.now() - answer.askedAt) - 1
      answer.socket.write(WRITES.get(answer.script)![index]!)
      plan(answer)
    }
    return void setImmediate(writeDue)
  }
  setTimeout(writeDue, 1)
}

function play(socket: Socket, script: AnswerScript): void {
  const answer: Playing = { script, textMs: [], socket, askedAt: performance.now() }
  played.push(answer)
  if (script.textMs.length > 0) socket.write(HEAD + chunk(OPENING))
  if (script.end === 'silence') socket.once('close', () => (answer.timeoutMs = performance.now() - answer.askedAt))
  plan(answer)
}

const server = createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => socket.destroy())
  // The requests are small enough to arrive whole.
  socket.on('data', (bytes: Buffer) => {
    const path = bytes.toString('latin1').split(' ', 2)[1]
    if (path !== '/truth') return play(socket, path === '/steady' ? STEADY : SCRIPTS[played.length % SCRIPTS.length]!)
    socket.end(`HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n${JSON.stringify(trueFigures(played))}`)
    played = []
  })
})
await once(server.listen({ port: 0, host: '127.0.0.1', backlog: 4096 }), 'listening')
writeDue()
console.log((server.address() as AddressInfo).port)
