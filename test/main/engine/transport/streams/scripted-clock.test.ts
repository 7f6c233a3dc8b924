import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Checks } from '../../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../../src/main/engine/measure/recorder.ts'
import { timeoutsOf, type Failure } from '../../../../../src/main/engine/transport/common/failure.ts'
import { EventSizes } from '../../../../../src/main/engine/transport/streams/model-events.ts'
import { StreamReader } from '../../../../../src/main/engine/transport/streams/stream-reader.ts'
import { RunPeriod } from '../../../../../src/main/node/run/run-period.ts'
import { english } from '../../../../../src/shared/messages/message.ts'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { mergeSeconds } from '../../../../../src/shared/results/scenarios/merged-second.ts'
import type { Sample } from '../../../../../src/shared/results/sample.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { sample, spec } from '../../../../shared/samples.ts'
import {
  evenly,
  eventsAt,
  measuredFigure,
  OPENING,
  SCRIPTS,
  TIMEOUT_MS,
  trueFigures,
} from '../../../../support/scripted-answers.ts'
import type { AnswerScript } from '../../../../support/scripted-answers.ts'

const TASK = spec({ connections: 8, duration: '3s' })
const SECONDS = [0, 1, 2]

/** Sends all requests at once, in turn from each node. Returns the samples of each second, and the failures. */
function play(scripts: readonly AnswerScript[], nodes = 1): { seconds: Sample[][]; failures: Failure[] } {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(TIMEOUT_MS)
  onTestFinished(() => clock.mockRestore())
  const options = { checks: new Checks([]), method: 'POST', url: '', warmupMs: 0, streams: true }
  const recorders = Array.from({ length: nodes }, () => new Recorder(options))
  const failures: Failure[] = []
  const sizes = new EventSizes()
  const events = scripts.flatMap((script, n): [atMs: number, happen: () => void][] => {
    const reader = new StreamReader(() => ({ mode: 'sse', expect: { answer: 'end' } }), recorders[n % nodes]!, sizes)
    const receive = (text: string, atMs: number): [number, () => void] => [
      atMs,
      () => reader.receive(Buffer.from(text), 0, text.length, atMs, true),
    ]
    const end = (): void => {
      const failure = script.end === 'silence' ? reader.expire(timeoutsOf(TIMEOUT_MS).wholeResponse) : reader.end()
      if (failure !== null) failures.push(failure)
    }
    reader.start(0, 0, n)
    if (script.textMs.length > 0) reader.head(200)
    return [
      ...(script.textMs.length > 0 ? [receive(OPENING, 5)] : []),
      ...script.textMs.map((atMs, index) => receive(eventsAt(script, index), atMs)),
      [script.end === 'silence' ? TIMEOUT_MS : script.textMs.at(-1)!, end],
    ]
  })
  const seconds = SECONDS.map((second) => {
    for (const [atMs, happen] of events) if (Math.floor(atMs / 1000) === second) happen()
    return recorders.map((recorder) => ({ ...sample(second), tally: recorder.drain().tally }))
  })
  return { seconds, failures }
}

/** Another master takes over in the middle of each second. */
function merged(seconds: readonly Sample[][]): RunAggregate {
  let aggregate = new RunAggregate(TASK, compileLoad(TASK.load))
  for (const [second, samples] of seconds.entries()) {
    for (const [node, one] of samples.entries()) {
      aggregate.add(String(node), one)
      aggregate = RunAggregate.restore(TASK, compileLoad(TASK.load), aggregate.serialize())
    }
    aggregate.closeSecond(second)
  }
  return aggregate
}

const scriptOf = (name: string): AnswerScript => SCRIPTS.find((one) => one.name === name)!
const streamOf = (...names: string[]) => merged(play(names.map(scriptOf)).seconds).figures.stream()

describe.for([1, 2])('on %i nodes', (nodes) => {
  test('each figure has its true value, to the three digits that are shown', () => {
    const { seconds, failures } = play(SCRIPTS, nodes)
    const stream = merged(seconds).figures.stream()
    const played = SCRIPTS.map((script) => ({
      ...script,
      script,
      ...(script.end === 'silence' && { timeoutMs: TIMEOUT_MS }),
    }))
    for (const [name, value] of Object.entries(trueFigures(played)))
      expect.soft(measuredFigure(stream, failures.length, name) / value, name).toBeCloseTo(1, 2)
    expect(stream).toMatchObject({ tokens: 160, tokenRate: 53.3, answerLength: { min: 20, mean: 32, max: 40 } })
  })

  test('each second has the tokens that arrived in it, also that of several scenarios', () => {
    const closed = merged(play(['plain', 'reasons first'].map(scriptOf), nodes).seconds).recentSeconds
    expect(closed.map(({ point }) => point.answers)).toEqual([
      {
        tokens: 64,
        promptTokens: 30,
        firstTextP50: 200,
        firstTextP95: 400,
        tokenGapP50: 20,
        tokenGapP95: 20,
        speedP50: 50,
      },
      {
        tokens: 16,
        promptTokens: 500,
        firstTextP50: null,
        firstTextP95: null,
        tokenGapP50: 25,
        tokenGapP95: 25,
        speedP50: 40,
      },
      undefined,
    ])
    const { point } = mergeSeconds(0, [closed[0], closed[1]], { hasTarget: false, measuredFromMs: 0 })
    expect(point).toMatchObject({ answers: { tokens: 80, tokenGapP95: 25 }, steps: [{ answers: { tokens: 64 } }, {}] })
  })
})

test('a level of a search has the tokens of answers that it cuts through', () => {
  const long = { ...scriptOf('plain'), textMs: evenly(0, 250, 10) }
  const load = { ...compileLoad(TASK.load), change: { atMs: 2000, users: 1, period: 1 } }
  const period = new RunPeriod(TASK, load, 0, merged([]).gauges)
  for (const [one] of play([long]).seconds) period.add('a', one!)
  period.closeSecond(2, 1)
  expect(period.aggregate.figures.stream()).toMatchObject({ tokens: 50, tokenRate: 50, answerLength: { max: 250 } })
})

test('the wait for the first token is no time between tokens', () => {
  expect(streamOf('plain')).toMatchObject({ gap: { max: 195 }, tokenGap: { max: 20 }, textGap: { max: 20 } })
})

test('an answer that ends while it reasons has the speed of its reasoning', () => {
  expect(streamOf('only reasons')).toMatchObject({ firstText: { max: 900 }, tokensPerSecond: { p5: 50 } })
})

describe('a wait that ends in a timeout counts with its length', () => {
  test('before the head', () => {
    expect(streamOf('plain', 'never begins')).toMatchObject({ firstChunk: { max: 2000 }, firstText: { max: 2000 } })
  })

  test('but as a first token only if a model answers', () => {
    expect(streamOf('never begins')).toEqual(expect.not.objectContaining({ firstText: expect.anything() }))
  })

  test('between tokens', () => {
    expect(streamOf('freezes')).toMatchObject({ gap: { max: 1690 }, textGap: { max: 1690 } })
  })

  test('in the speed, if earlier answers tell how many tokens an event has', () => {
    expect(streamOf('freezes')).not.toHaveProperty('tokenGap')
    expect(streamOf('freezes')).not.toHaveProperty('tokensPerSecond')
    expect(streamOf('plain', 'freezes')).toMatchObject({ tokenGap: { max: 438 } })
    expect(streamOf('bundles its tokens', 'freezes')).toMatchObject({ tokenGap: { max: 109 } })
  })

  test('after the role, and the error does not take the stream for an endless one', () => {
    const { seconds, failures } = play([scriptOf('plain'), { ...scriptOf('freezes'), textMs: [5000] }])
    expect(merged(seconds).figures.stream()).toMatchObject({ gap: { max: 2000 }, firstText: { max: 2000 } })
    expect(failures.map(({ message }) => english(message))).toEqual([expect.not.stringContaining('hold')])
  })
})
