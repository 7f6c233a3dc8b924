import { inEnglish } from '../../../shared/in-english.ts'
import { describe, expect, it } from 'vitest'
import { delayPercentile, problemsOf } from '../../../../src/main/engine/measure/health.ts'
import type { SecondFigures, ThreadVitals } from '../../../../src/main/engine/measure/health.ts'

const HEALTHY: ThreadVitals = { windowMs: 1000, cpuPercent: 40, busyPercent: 50, loopLagMs: 0.5, latenessMs: 0.2 }

function kinds(vitals: Partial<ThreadVitals>, figures: Partial<SecondFigures> = {}): string[] {
  return problemsOf({
    threads: [HEALTHY, { ...HEALTHY, ...vitals }],
    medianResponseMs: 1,
    dropped: 0,
    errors: [],
    ...figures,
  }).map(({ kind }) => kind)
}

describe('problemsOf', () => {
  it('reports no problem when only the target is slow', () => {
    expect(
      kinds(
        {},
        {
          medianResponseMs: 30_000,
          dropped: 100_000,
          errors: [{ kind: 'timeout', status: 0, message: '', count: 5000 }],
        },
      ),
    ).toEqual([])
  })

  it('says whether threads or cores were the limit', () => {
    const thread = { windowMs: 1000, cpuPercent: 99, busyPercent: 100, loopLagMs: 0, latenessMs: 0 }
    const figures = { threads: [thread], medianResponseMs: 1, dropped: 0, errors: [] }
    const detailOf = (cores: number, idleCores: number, more = {}) =>
      problemsOf({ ...figures, cpu: { cores, idleCores, threads: 1, hasGrown: false, ...more } })[0].detail
    expect(detailOf(8, 6.7)).toContain('--threads 8')
    expect(detailOf(8, 3.2)).toContain('--threads 4')
    expect(detailOf(2, 0.9)).toContain('--threads 2')
    expect(detailOf(8, 0.2)).toBe('engine thread at 99 % of a core, and no core idle for another one')
    expect(detailOf(1, 0.6)).toContain('no core idle')
    expect(detailOf(2, 0, { threads: 2, hasGrown: true })).toContain('until threads were added; start with --threads 2')
    // The other thread has already ended.
    expect(detailOf(2, 1, { threads: 2 })).not.toContain('--threads')
  })

  it('reports an engine thread that uses more than 90 % of a core or is always busy', () => {
    expect(kinds({ cpuPercent: 91 })).toEqual(['cpu'])
    expect(kinds({ cpuPercent: 60, busyPercent: 99 })).toEqual(['cpu'])
    expect(kinds({ cpuPercent: 89, busyPercent: 95 })).toEqual([])
  })

  it('names code that was a large part of the work of the busiest thread', () => {
    const detailOf = (percent: number) => {
      const thread = { ...HEALTHY, cpuPercent: 95, busyPercent: 96, code: { percent, step: 'Sign' } }
      return problemsOf({ threads: [HEALTHY, thread], medianResponseMs: 1, dropped: 0, errors: [] })[0].detail
    }
    expect(detailOf(80)).toBe('engine thread at 95 % of a core; code took 80 % of its time, most of all that of "Sign"')
    expect(detailOf(10)).toBe('engine thread at 95 % of a core')
  })

  it('reports an event loop delay of more than 20 ms', () => {
    expect(kinds({ loopLagMs: 21 })).toEqual(['loop-lag'])
  })

  it('reports requests that are late by more than 5 ms and a tenth of the median response time', () => {
    expect(kinds({ latenessMs: 6 })).toEqual(['schedule-lag'])
    expect(kinds({ latenessMs: 6 }, { medianResponseMs: 100 })).toEqual([])
    expect(kinds({ latenessMs: 6 }, { medianResponseMs: null })).toEqual(['schedule-lag'])
  })

  it('blames other programs that use the CPU, unless the engine thread is overloaded itself', () => {
    const others = (vitals: Partial<ThreadVitals>, othersPercent: number | null) =>
      inEnglish(
        problemsOf({
          threads: [{ ...HEALTHY, ...vitals }],
          medianResponseMs: 1,
          dropped: 0,
          errors: [],
          othersPercent,
        }),
      )
    expect(others({ latenessMs: 12 }, 93)).toMatchObject([
      {
        kind: 'schedule-lag',
        detail: 'sent late by 12.0 ms (p99), while other programs used 93 % of the CPU',
        others: true,
      },
    ])
    expect(others({ latenessMs: 12 }, 20)).toMatchObject([
      { kind: 'schedule-lag', detail: 'sent late by 12.0 ms (p99)' },
    ])
    expect(others({ cpuPercent: 95 }, 60)).toMatchObject([{ kind: 'cpu', detail: 'engine thread at 95 % of a core' }])
    expect(others({}, 93)).toEqual([])
  })

  it('uses stricter limits when iterations were dropped', () => {
    expect(kinds({ cpuPercent: 85 })).toEqual([])
    expect(kinds({ cpuPercent: 85 }, { dropped: 1 })).toEqual(['cpu'])
    expect(kinds({ latenessMs: 6 }, { dropped: 1, medianResponseMs: 100 })).toEqual(['schedule-lag'])
  })

  it('reports when local ports or open files run out', () => {
    const errors = [
      { kind: 'ports-exhausted' as const, status: 0, message: 'EADDRNOTAVAIL', count: 3 },
      { kind: 'too-many-files' as const, status: 0, message: 'EMFILE', count: 2 },
    ]
    expect(inEnglish(problemsOf({ threads: [HEALTHY], medianResponseMs: 1, dropped: 0, errors }))).toMatchObject([
      { kind: 'ports', detail: 'no free local port' },
      { kind: 'sockets', detail: 'open file limit reached' },
    ])
  })

  it('ignores very short measurements', () => {
    expect(kinds({ cpuPercent: 100, windowMs: 80 })).toEqual([])
  })
})

describe('delayPercentile', () => {
  it('returns the delay that 1 % of all events at random times exceed', () => {
    expect(delayPercentile([], 1000)).toBe(0)
    expect(delayPercentile([9], 1000)).toBe(0)
    expect(delayPercentile([110], 1000)).toBeCloseTo(100)
    expect(delayPercentile([30, 30], 1000)).toBeCloseTo(25)
    expect(delayPercentile([30, 1], 1000)).toBeCloseTo(20)
  })

  it('agrees with simulated events', () => {
    const blocks = [40, 25, 25, 3, 3, 3]
    const delays = blocks
      .flatMap((block) => Array.from({ length: block * 100 }, (_, i) => (i + 0.5) / 100))
      .sort((a, b) => b - a)
    expect(delayPercentile(blocks, 1000)).toBeCloseTo(delays[0.01 * 1000 * 100]!, 1)
  })
})
