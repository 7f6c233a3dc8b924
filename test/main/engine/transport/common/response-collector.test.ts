import { describe, it, expect } from 'vitest'
import {
  ResponseCollector,
  MAX_COLLECTED_HEAD,
  CollectorPool,
} from '../../../../../src/main/engine/transport/common/response-collector.ts'

const add = (collector: ResponseCollector, text: string): void => collector.addBody(Buffer.from(text), 0, text.length)

describe('ResponseCollector', () => {
  it('joins the pieces of a body and cuts it at the limit', () => {
    const collector = new ResponseCollector(10)
    for (const piece of ['abc', 'defg', 'hijklm', 'n']) add(collector, piece)
    expect(collector.body.toString()).toBe('abcdefghij')
  })

  it('uses no more memory than its limit', () => {
    const collector = new ResponseCollector(100_000)
    for (let i = 0; i < 30; i++) add(collector, 'x'.repeat(7_001))
    expect(collector.body.length).toBe(100_000)
    expect(collector.body.buffer.byteLength).toBe(100_000)
  })

  it('cuts a head at 64 KiB', () => {
    const collector = new ResponseCollector(0)
    const line = Buffer.from(`X: ${'y'.repeat(40_000)}\r\n`)
    collector.addHeadLines(line, 0, line.length)
    collector.addHeadLines(line, 0, line.length)
    expect(collector.head.length).toBe(MAX_COLLECTED_HEAD)
  })

  it('is empty when the pool returns it again', () => {
    const pool = new CollectorPool(10)
    const collector = pool.acquire()
    add(collector, 'abc')
    pool.release(collector)
    expect(pool.acquire()).toBe(collector)
    expect([collector.head.length, collector.body.length]).toEqual([0, 0])
  })
})
