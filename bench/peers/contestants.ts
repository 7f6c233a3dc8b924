import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CONNECTIONS, inRepository, type Bench, type Build } from '../bench-context.ts'
import { ourCommand } from '../our-cli.ts'
import { findProgram } from './programs.ts'

/** What all contestants of a table do: send as many requests as possible over 50 keep-alive connections. */
export interface ClosedLoop {
  url: string
  seconds: number
  /** 1 KB POST instead of GET. */
  post: boolean
}

export interface Contestant {
  name: string
  argv(loop: ClosedLoop): string[]
  env?: NodeJS.ProcessEnv
  /** Reads the number of completed and failed requests from the output, if it can be checked. */
  parse?: (stdout: string) => ReportedRequests
}

export interface ReportedRequests {
  done: number
  failed: number
  /** The first error, if the tool names it. */
  reason?: string | undefined
}

export function ours(bench: Bench, build: Build = bench.builds[0]): Contestant {
  return {
    name: `stampede${build.suffix}`,
    argv: (loop) => ourCommand(bench, loop.url, ourFlags(bench, loop), build),
    parse: (stdout) => {
      const { ledger } = JSON.parse(stdout) as { ledger: { completed: number; failed: number } }
      return { done: ledger.completed, failed: ledger.failed }
    },
  }
}

export function ourFlags(bench: Bench, { seconds, post }: Omit<ClosedLoop, 'url'>): string[] {
  return [
    '-c',
    String(CONNECTIONS),
    '-d',
    `${seconds}s`,
    '--threads',
    '1',
    ...(post ? ['-X', 'POST', '--data-file', bodyFile(bench), '-H', 'content-type: text/plain'] : []),
  ]
}

export function wrk(bench: Bench): Contestant {
  return {
    name: 'wrk',
    argv: ({ url, seconds, post }) => [
      'wrk',
      '-t1',
      `-c${CONNECTIONS}`,
      `-d${seconds}s`,
      ...(post ? ['-s', wrkScript(bench)] : []),
      url,
    ],
    parse: parseWrk,
  }
}

/** @param text output of wrk. `done` is NaN if it contains no count. */
export function parseWrk(text: string): ReportedRequests {
  const bad = /Non-2xx or 3xx responses: (\d+)/.exec(text)?.[1] ?? 0
  const sockets = /Socket errors: connect (\d+), read (\d+), write (\d+), timeout (\d+)/.exec(text)?.slice(1) ?? []
  return {
    done: Number(/(\d+) requests in/.exec(text)?.[1] ?? NaN),
    failed: Number(bad) + sockets.reduce((sum, count) => sum + Number(count), 0),
  }
}

export function autocannon(bench: Bench, script: string): Contestant {
  return {
    name: 'autocannon',
    argv: ({ url, seconds, post }) => [
      process.execPath,
      script,
      '-j',
      '-n',
      '-c',
      String(CONNECTIONS),
      '-d',
      String(seconds),
      ...(post ? ['-m', 'POST', '-i', bodyFile(bench)] : []),
      url,
    ],
    parse: (stdout) => {
      const result = JSON.parse(stdout.slice(stdout.indexOf('{'))) as { '2xx': number; non2xx: number; errors: number }
      return { done: result['2xx'], failed: result.non2xx + result.errors }
    },
  }
}

/** Tools that are measured whenever they are installed, besides wrk and autocannon. */
export function namedPeers(): Contestant[] {
  const users = String(CONNECTIONS)
  return [
    present('go-stress-testing', findProgram('go-stress-testing', 'GST'), (program, { url, seconds }) => [
      program,
      '-c',
      users,
      '-n',
      '100000000',
      '-timeout',
      String(seconds),
      '-k',
      '-m',
      users,
      '-cpuNumber',
      '1',
      '-u',
      url,
    ]),
  ].flatMap((found) => found ?? [])
}

/** Installed tools that only `--peers` measures. */
export function otherPeers(): Contestant[] {
  const users = String(CONNECTIONS)
  return [
    present('ab', findProgram('ab', 'AB'), (program, { url, seconds }) => [
      program,
      '-q',
      '-k',
      '-c',
      users,
      '-t',
      String(seconds),
      '-n',
      '3000000',
      `${url}/`,
    ]),
    present('h2load --h1', findProgram('h2load', 'H2LOAD'), (program, { url, seconds }) => [
      program,
      '--h1',
      '-t1',
      '-c',
      users,
      '-D',
      String(seconds),
      url,
    ]),
    present('bombardier', process.env['BOMBARDIER'] ?? null, (program, { url, seconds }) => [
      program,
      '-c',
      users,
      '-d',
      `${seconds}s`,
      '-p',
      'r',
      '-o',
      'j',
      url,
    ]),
    present('hey', findProgram('hey', 'HEY'), (program, { url, seconds }) => [
      program,
      '-z',
      `${seconds}s`,
      '-c',
      users,
      url,
    ]),
    present('vegeta', findProgram('vegeta', 'VEGETA'), (program, { url, seconds }) => [
      'sh',
      '-c',
      `echo "GET ${url}" | ${program} attack -http2=false -rate=0 -workers=${users} -max-workers=${users} -connections=${users} -duration=${seconds}s | ${program} report`,
    ]),
    present('siege', findProgram('siege', 'SIEGE'), (program, { url, seconds }) => [
      program,
      '-R',
      inRepository('bench', 'peers', 'siegerc'),
      '-b',
      '-c',
      users,
      '-t',
      `${seconds}S`,
      url,
    ]),
  ].flatMap((found) => found ?? [])
}

function present(
  name: string,
  program: string | null,
  argv: (program: string, loop: ClosedLoop) => string[],
): Contestant | null {
  return program === null ? null : { name, argv: (loop) => argv(program, loop) }
}

function bodyFile({ folder }: Bench): string {
  const path = join(folder, 'post-1k.txt')
  writeFileSync(path, 'x'.repeat(1024))
  return path
}

function wrkScript({ folder }: Bench): string {
  const path = join(folder, 'post.lua')
  writeFileSync(
    path,
    `wrk.method = "POST"\nwrk.body = "${'x'.repeat(1024)}"\nwrk.headers["Content-Type"] = "text/plain"\n`,
  )
  return path
}
