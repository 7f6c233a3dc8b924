import { expect, test } from 'vitest'
import { createPlayer } from '../../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../../src/main/record/recorded-task.ts'
import { textOfFile } from '../../../../src/shared/imports/file-text.ts'
import { startSite } from '../../../support/site.ts'
import { Visitor } from '../../../support/visitor.ts'

type Sent = [data: string, opcode?: number]

const socket = (url: string, at: number, messages: Sent[]) => ({
  startedDateTime: new Date(at).toISOString(),
  _resourceType: 'websocket',
  request: { method: 'GET', url, headers: [] },
  response: { status: 101, headers: [], content: {} },
  _webSocketMessages: [
    ...messages.map(([data, opcode = 1]) => ({ type: 'send', time: at / 1000, opcode, data })),
    { type: 'receive', time: at / 1000, opcode: 1, data: 'news' },
  ],
})

test('names what the page has sent over a WebSocket after something was entered, without passwords', async () => {
  const site = await startSite(({ asked }) => (asked === 'GET /' ? { html: '<p>Chat' } : { json: {} }))
  const address = `${site.replace('http', 'ws')}/live`
  const visitor = new Visitor()
  await visitor.send('GET', site)
  visitor.entries.push(socket(address, visitor.now - 1, [['{"join":"lobby"}']]))
  visitor.type('user', 'ada')
  visitor.type('pass', 'ada-se', 'password')
  visitor.type('pass', 'ada-secret', 'password')
  const text = visitor.type('topic', 'The "old" mill')
  visitor.entries.push(
    socket(address, visitor.now, [
      ['2'],
      ['2probe'],
      ['{"type":"ping"}'],
      ['{"auth":"t0k3n"}'],
      ['{"subscribe":"status/#"}'],
      ['form=pass%3Dada-se'],
      ['{"pass":"ada-secret","token":"t0k3n"}'],
      ['{"read":1}'],
      ['{"read":2}'],
      ['AAEC', 2],
      [JSON.stringify({ topic: text })],
    ]),
    socket('ws://widgets.test/', visitor.now, [['{"seen":true}']]),
  )
  const recording = readRecording(visitor.har)
  const { socketMessages, spec } = taskOf(await correlateRecording(recording, { play: createPlayer() }))
  expect(spec.steps).toHaveLength(1)
  expect(socketMessages).toEqual([
    'form=pass%3D•••',
    '{"pass":"•••","token":"•••"}',
    '{"topic":"The \\"old\\" mill"}',
    '{"read":1}',
    'binary data',
  ])
})

test('names what Socket.IO has sent in requests', async () => {
  const site = await startSite(() => ({ json: {} }))
  const visitor = new Visitor()
  await visitor.send('GET', site)
  visitor.type('topic', 'Mill')
  const body = '2\x1e42["topics.post",{"title":"Mill"}]'
  await visitor.send('POST', `${site}/socket.io/?EIO=4&transport=polling&sid=1`, { body })
  expect(readRecording(visitor.har).socketMessages).toEqual(['42["topics.post",{"title":"Mill"}]'])
})

test('lists no messages if nothing was typed, except for a HAR file that does not record typing', async () => {
  const site = await startSite(() => ({ json: {} }))
  const visitor = new Visitor()
  await visitor.send('GET', site)
  visitor.entries.push(socket(`${site.replace('http', 'ws')}/live`, visitor.now, [['{"delete":7}']]))
  expect(readRecording(visitor.har).socketMessages).toEqual([])

  const written = JSON.stringify({ log: { entries: visitor.entries } })
  const read = await textOfFile(new Blob([written]), 'visit.har', 2 ** 20, { responses: true })
  expect(readRecording(JSON.parse(read)).socketMessages).toEqual(['{"delete":7}'])
})
