import { createProgram, type ProgramInput } from '../../../../src/main/script/api/program.ts'
import type { CompiledScript } from '../../../../src/main/script/compile/compiled-script.ts'
import type { ScriptHost, ScriptReply, ScriptRequest } from '../../../../src/main/script/host.ts'

type Answer = (request: ScriptRequest) => Partial<Omit<ScriptReply, 'body'>> & { body?: string | Uint8Array | null }

const TIMINGS = {
  blocked: 0,
  lookingUp: 0,
  connecting: 0,
  tlsHandshaking: 0,
  sending: 1,
  waiting: 2,
  receiving: 3,
  duration: 6,
}

/** Answers requests as the test says, and lists what the script did. */
export class ScriptedHost implements ScriptHost {
  readonly requests: ScriptRequest[] = []
  readonly events: string[] = []
  readonly #answer: Answer

  constructor(answer: Answer = () => ({})) {
    this.#answer = answer
  }

  async send(request: ScriptRequest): Promise<ScriptReply> {
    this.requests.push(request)
    this.events.push(`${request.method} ${request.url}`)
    await Promise.resolve()
    const { body = 'hello', ...reply } = this.#answer(request)
    return {
      status: 200,
      statusText: 'OK',
      headers: [],
      protocol: 'HTTP/1.1',
      error: null,
      timings: TIMINGS,
      remoteAddress: '127.0.0.1',
      remotePort: 80,
      body: typeof body === 'string' ? Buffer.from(body) : body,
      ...reply,
    }
  }

  async pause(ms: number): Promise<void> {
    this.events.push(`pause ${ms}`)
    await Promise.resolve()
    this.events.push('end of pause')
  }

  check(name: string, passed: boolean): void {
    this.events.push(`check ${name}: ${passed}`)
  }

  record({ name, type }: { name: string; type: string }, value: number): void {
    this.events.push(`${type} ${name}: ${value}`)
  }

  enter(group: string): void {
    this.events.push(`enter ${group}`)
  }

  leave(): void {
    this.events.push('leave')
  }

  log(level: string, text: string, source?: string): void {
    if (source !== 'stacktrace') this.events.push(`${level}: ${text}`)
  }
}

/**
 * Wraps code as the compiler would return it. The code must be a CommonJS module that already contains its `await`s.
 */
export function compiled(code: string, file = 'tests/shop.js'): CompiledScript {
  const specifiers = [...new Set([...code.matchAll(/require\('(.+?)'\)/g)].map(([, specifier]) => specifier!))]
  const dependencies = specifiers.map((specifier, i) => ({ specifier, builtIn: specifier, index: i + 1 }))
  return { modules: [{ file, code: `"use strict"; {${code}\n}`, isAsync: false, dependencies }] }
}

const INPUT: ProgramInput = {
  env: {},
  options: {},
  readFile: (path) => {
    throw new Error(`There is no file ${path}.`)
  },
}

export function programOf(code: string, input: Partial<ProgramInput> = {}) {
  const imports = `const http = require('k6/http'), { check, group, sleep, fail, randomSeed } = require('k6');`
  return createProgram(compiled(imports + code), { ...INPUT, ...input })
}

/** Executes the body of the default function once. Returns what it returned, and how the iteration ended. */
export async function execute(body: string, host = new ScriptedHost(), input: Partial<ProgramInput> = {}) {
  const program = await programOf(`exports.default = async () => {${body}\n}`, input)
  const { value, ...end } = await program.call('default', host)
  return { value, end, host }
}
