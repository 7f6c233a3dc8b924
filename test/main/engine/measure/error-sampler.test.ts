import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import { scrubberFor } from '../../../../src/main/engine/request/scrubber.ts'
import { CollectorPool } from '../../../../src/main/engine/transport/common/response-collector.ts'
import { ErrorGroups, withSamples } from '../../../../src/shared/results/counting/totals/error-groups.ts'
import { errorAnswers, errorTable } from '../../../../src/shared/tables/response-tables.ts'
import { tableReader } from '../../../../src/shared/tables/table.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'

const reader = tableReader('en', 'short', ({ message }) => message)

/** Each list has the bodies of the 500s of one second. The threads take turns. */
function run(seconds: (string | Buffer)[][], { threads = 1, secrets = [], warmupMs = 0, head = '' } = {}) {
  const checks = new Checks(checksOf({ checks: [] }))
  const options = { checks, method: 'GET', url: 'http://a.example/', warmupMs, scrub: scrubberFor(() => secrets) }
  const recorders = Array.from({ length: threads }, () => new Recorder(options))
  const pool = new CollectorPool(checks.maxBodyBytes)
  const groups = new ErrorGroups()
  let read = 0
  for (const recorder of recorders) recorder.begin(0)
  const tallies = seconds.map((bodies, second) => {
    for (const [i, text] of bodies.entries()) {
      const [recorder, at, bytes] = [recorders[i % threads], (second + i / bodies.length) * 1000, Buffer.from(text)]
      recorder.sent(at, at, 0)
      const collector = recorder.wantsContent(500) ? pool.acquire(true, 500) : null
      collector?.addBody(bytes, 0, bytes.length)
      const lines = collector && Buffer.from(`HTTP/1.1 500 X\r\n${head}`)
      recorder.done(at, at, at, at, 500, bytes.length, lines, collector?.body ?? null, 0)
      if (collector === null) continue
      read++
      pool.release(collector)
    }
    return recorders.flatMap((recorder) => {
      const { tally, errorSamples } = recorder.drain()
      groups.add(tally.errors, second * 1000)
      groups.keep(errorSamples)
      return tally.errors
    })
  })
  return { errors: groups.list(), tallies, read }
}

function answersOf([group]) {
  const { shown, others } = errorAnswers(group, reader.words)
  return [...shown.map(({ sample, times }) => [sample.body, times]), ...(others ? [['others', others]] : [])]
}

const times = (count: number, body) => Array.from({ length: count }, () => body)
/** A different word for each number, without digits. */
const word = (n: number) => [...String(n)].map((digit) => 'bcdfghjklm'[digit]).join('')

describe('the answers of a group of errors', () => {
  const late = [times(14, 'db migration lock'), [], times(20, 'out of stock'), times(23, 'out of stock')]

  it.each([1, 3])('are counted, also one that begins late, on %i threads', (threads) => {
    expect(answersOf(run(late, { threads }).errors)).toEqual([
      ['out of stock', '43'],
      ['db migration lock', '14'],
    ])
  })

  it('of a time range are only those that it had', () => {
    const { errors, tallies } = run(late)
    const range = new ErrorGroups()
    range.add(tallies[3], 3000)
    const zoomed = withSamples({ fromMs: 3000, toMs: 4000, errors: range.list() }, errors)
    expect(answersOf(zoomed)).toEqual([['out of stock', '23']])
  })

  it('are rows in the terminal and in Markdown, if there are several', () => {
    const rows = (seconds) => errorTable(run(seconds), reader).rows.map((row) => row.map(({ text }) => text))
    expect(rows(late).slice(1)).toEqual([
      ['↳ out of stock', '43', '00:02'],
      ['↳ db migration lock', '14', '00:00'],
    ])
    expect(rows([['a', 'a']])).toHaveLength(1)
    const long = ['locked', 'no stock'].map(
      (message, i) =>
        `{"time":"2027-01-0${i + 1}T20:38:30Z","status":500,"error":"Server Error","message":"${message}"}`,
    )
    expect(
      rows([long])
        .map(([text]) => text)
        .slice(1),
    ).toEqual(['↳ …","message":"locked"}', '↳ …","message":"no stock"}'])
  })

  it.each([
    ['{"error":"no order 7","took":"12ms"}', '{"error":"no order 81234","took":"1.5s"}', 1],
    ['at 2027-01-08T20:38:30.120Z', 'at 2027-01-09T01:02:03Z', 1],
    ['trace 0b1e7c52-9a1f-4d6e-8c3b-5f2a9d7e4c10', 'trace fedcbabc-1a1f-4d6e-bcde-aaaaaaaaaaaa', 1],
    ['{"requestId":"xKqPzRtw"}', '{"requestId":"a8Bc3dEf"}', 1],
    ['<html><input value="aaa">Locked', '<html><input value="bbb">Locked', 1],
    ['{"trace":"xKqPzRtw","user":"ada@a.example"}', '{"trace":"LmNoPqRs","user":"bob@b.example"}', 1],
    ['{"code":1001}', '{"code":1002}', 2],
    ['{"error":"\\u5e93\\u5b58"}', '{"error":"\\u8d85\\u65f6"}', 2],
    ['NullPointerException at line 3', 'IllegalStateException at line 3', 2],
  ])('%s and %s are %i', (one, other, count) => {
    expect(run([[one, other]]).errors[0].samples).toHaveLength(count)
  })

  it('say nothing about a secret, not even by their keys', () => {
    const results = ['opensesame', 'letmeinnow'].map((secret) => run([[`bad ${secret}`]], { secrets: [secret] }).errors)
    expect(answersOf(results[0])).toEqual([['bad •••', '1']])
    expect(results[0]).toEqual(results[1])
  })

  it('have a sample after a warm-up that had them too', () => {
    expect(answersOf(run([['busy'], ['busy']], { warmupMs: 1000 }).errors)).toEqual([['busy', '1']])
  })

  it('are estimated from a part of the responses if very many fail', () => {
    const second = (share: number) => Array.from({ length: 20_000 }, (_, i) => ((i * 0.618) % 1 < share ? 'a' : 'b'))
    const { errors, read } = run([second(1), second(0.25), second(0.25)])
    expect(read).toBeLessThan(2100)
    expect(errors[0]).toMatchObject({ count: 60_000, isEstimated: true })
    const counts = Object.values(errors[0].answers)
    expect(counts[0] + counts[1]).toBe(60_000)
    expect(Math.abs(counts[0] - 30_000)).toBeLessThan(3000)
    expect(answersOf(errors)[0][1]).toMatch(/^about /)
  })

  it('are exact at a low rate, and the frequent ones have the samples, although many come only once', () => {
    const seconds = Array.from({ length: 10 }, (_, second) => [
      ...Array.from({ length: 3 }, (_one, i) => `rare ${word(second * 3 + i)}`),
      ...Array.from({ length: second < 4 ? 0 : 10 }, (_one, i) => `often ${word(i)}`),
    ])
    const often = Array.from({ length: 10 }, (_, i) => [`often ${word(i)}`, '6'])
    expect(answersOf(run(seconds).errors)).toEqual([...often, ['others', '30']])
  })

  it('stay few if every body differs, and still show a frequent one that begins late', () => {
    const seconds = Array.from({ length: 200 }, (_, second) =>
      Array.from({ length: 30 }, (_one, i) => (second >= 180 && i % 3 === 0 ? 'full' : word(second * 30 + i))),
    )
    const { errors } = run(seconds)
    expect(Object.keys(errors[0].answers).length).toBeLessThanOrEqual(60)
    expect(errors[0].samples.length).toBeLessThanOrEqual(10)
    expect(answersOf(errors)[0]).toEqual(['full', 'about 200'])
  })
})

describe('the body of a sample', () => {
  const shown = (body, options?) => errorAnswers(run([[body]], options).errors[0], reader.words).shown[0]
  const page = `<!DOCTYPE html><style>${'p{color:red}'.repeat(700)}</style><h1>Upstream</h1><p>is down for opensesame`

  it.each([
    ['plain', page, ''],
    ['compressed', gzipSync(page), 'Content-Encoding: gzip\r\n'],
  ])('has the message of a %s page that begins with 8 kB of CSS', (_, body, head) => {
    expect(shown(body, { head, secrets: ['opensesame'] })).toMatchObject({
      sample: { body: 'Upstream is down for •••' },
      cut: 'Only the text of this page is shown.',
    })
  })

  it('says where it is cut, and only then', () => {
    expect(shown('x '.repeat(5000)).cut).toBe('Cut after 4,096 characters.')
    expect(shown('x '.repeat(2000)).cut).toBe('')
  })

  it('has no part of a secret at which it is cut', () => {
    expect(shown(`${' '.repeat(4090)}opensesame`, { secrets: ['opensesame'] }).sample.body).not.toContain('open')
  })
})
