import { describe, expect, it } from 'vitest'
import { ThreadDemand } from '../../../../src/main/engine/threads/thread-demand.ts'

/** The threads to add after each second. A second is the CPU use of its threads, %. */
function added(seconds: number[][], more = {}, room = 8): number[] {
  const demand = new ThreadDemand()
  return seconds.map((percents) => {
    const threads = percents.map((cpuPercent) => ({ cpuPercent, windowMs: 1000 }))
    return demand.next({ threads, iterations: null, idleCores: 6, ...more }, room)
  })
}

describe('ThreadDemand', () => {
  it('adds a thread after two busy seconds in a row, or after one saturated second', () => {
    expect(added([[59], [65], [40], [65], [65]])).toEqual([0, 0, 0, 0, 1])
    expect(added([[95]])).toEqual([1])
  })

  it('adds none while another thread has room', () => {
    expect(added([1, 2, 3].map(() => [95, 10]))).toEqual([0, 0, 0])
  })

  it('adds none without an idle core, or without room', () => {
    expect(added([[99], [99]], { idleCores: 0.3 })).toEqual([0, 0])
    expect(added([[99], [99]], {}, 0)).toEqual([0, 0])
  })

  it('adds at once what the backlog of a rate needs, as far as cores are idle', () => {
    const iterations = { planned: 1000, completed: 400 }
    expect(added([[100]], { iterations })).toEqual([4])
    expect(added([[100]], { iterations, idleCores: 2 })).toEqual([2])
  })

  it('takes no backlog of a slow target for a lack of threads', () => {
    expect(added([[20], [20]], { iterations: { planned: 1000, completed: 10 } })).toEqual([0, 0])
  })

  it('does not judge by a small part of a second', () => {
    expect(added([[100]], { threads: [{ cpuPercent: 100, windowMs: 20 }] })).toEqual([0])
  })
})
