import * as fc from 'fast-check'
import { describe, it, expect } from 'vitest'
import { EventParser } from '../../../../../src/main/engine/transport/streams/event-parser.ts'

function eventsOf(text: string, cuts: number[] = []): string[] {
  const events: string[] = []
  const parser = new EventParser((data) => (events.push(data), false))
  const bytes = Buffer.from(text, 'utf8')
  const places = [0, ...[...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].sort((a, b) => a - b), bytes.length]
  for (let i = 1; i < places.length; i++) parser.push(bytes, places[i - 1]!, places[i]!)
  return events
}

/** Applies the algorithm of the standard to the whole text at once. */
function expectedOf(text: string): string[] {
  const events: string[] = []
  let data: string[] = []
  const lines = text.replace(/^\ufeff/, '').split(/\r\n|\r|\n/)
  for (const line of lines.slice(0, -1)) {
    if (line === '') {
      if (data.length > 0) events.push(data.join('\n'))
      data = []
    }
    const [, name, value = ''] = /^([^:]*)(?::( ?[^]*))?$/.exec(line) ?? []
    if (name === 'data') data.push(value.replace(/^ /, ''))
  }
  return events
}

describe('EventParser', () => {
  it.each<[string, string[]]>([
    ['data: a\n\n', ['a']],
    ['data:a\r\n\r\ndata:  b\r\r', ['a', ' b']],
    ['data: a\ndata\ndata: b\n\n', ['a\n\nb']],
    [': comment\n\nid: 1\nevent: x\n\n', []],
    ['\ufeffdata: a\n\n', ['a']],
    ['database: a\ndat: b\ndata x: c\n\n', []],
    ['data: a\n', []],
    ['data\n\n', ['']],
    ['data: [DONE]\n\nrest', ['[DONE]']],
  ])('reads the events of %j', (text, events) => expect(eventsOf(text)).toEqual(events))

  it('reads the events that the standard defines, wherever the text is split', async () => {
    const text = fc
      .array(
        fc.constantFrom('data', 'data:', 'data: ', ':', ' ', 'a', 'ü', '\n', '\r', '\r\n', '\n\n', 'id: 1', 'dat'),
        { maxLength: 30 },
      )
      .map((parts) => parts.join(''))
    await fc.assert(
      fc.property(text, fc.array(fc.nat(200), { maxLength: 6 }), (stream, cuts) => {
        // A CR at the very end completes the line, even if an LF may follow.
        expect(eventsOf(stream, cuts)).toEqual(expectedOf(stream))
      }),
      { numRuns: 600 },
    )
  })

  it('keeps at most 1 MiB of data per event', () => {
    expect(eventsOf(`data: ${'x'.repeat(2_000_000)}\n\n`)[0]).toHaveLength(1_048_576)
  })

  it('reads no events after the one that was expected', () => {
    const events: string[] = []
    const parser = new EventParser((data) => events.push(data) === 2)
    parser.push(Buffer.from('data: a\n\ndata: b\n\ndata: c\n\n'), 0, 27)
    expect(events).toEqual(['a', 'b'])
  })
})
